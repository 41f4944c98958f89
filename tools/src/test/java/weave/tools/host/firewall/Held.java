package weave.tools.host.firewall;

import java.util.Comparator;
import java.util.Map;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.AddressRoles;

/** Decides by a verdict's addresses as the endpoint programs do. */
record Held(Map<AddressPrefix, AddressRoles> table) {
    Held(FilterVerdict verdict) {
        this(verdict.heldAddresses());
    }

    boolean direct(String client, String server) {
        return (roles(client).asClient() & roles(server).asServer()) != 0;
    }

    boolean translated(String client, String frontend, String backend) {
        return direct(client, backend)
                || (roles(client).asClient() & roles(frontend).asFrontend()) != 0;
    }

    private AddressRoles roles(String text) {
        AddressPrefix address = AddressPrefix.parse(text).orElseThrow();
        return table.keySet().stream()
                .filter(prefix -> prefix.matches(address.high(), address.low()))
                .max(Comparator.comparingInt(AddressPrefix::length))
                .map(table::get)
                .orElse(new AddressRoles(0, 0, 0));
    }
}
