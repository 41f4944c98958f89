package weave.tools.policy;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.tools.workload.RuntimeContainer;

/**
 * Somebody on this host who has a port of the switch.
 *
 * @param port its index
 * @param ident whom addresses are handed out to
 * @param who what a runtime calls it, like {@code default/web-1}; empty if it has not said
 * @param docker what Docker told of it, if it has been asked
 */
public record Tenant(
        int port,
        String ident,
        String who,
        List<AddressPrefix> addresses,
        Optional<RuntimeContainer> docker) {
    /** One of whom Docker has not been asked. */
    public Tenant(int port, String ident, String who, List<AddressPrefix> addresses) {
        this(port, ident, who, addresses, Optional.empty());
    }

    /** The same, called so unless a runtime has said something else. */
    Tenant orCalled(String name) {
        return who.isEmpty() ? new Tenant(port, ident, name, addresses, docker) : this;
    }

    /** The same with further addresses. */
    Tenant with(Collection<AddressPrefix> others) {
        Set<AddressPrefix> all = new LinkedHashSet<>(others);
        all.addAll(addresses);
        return new Tenant(port, ident, who, List.copyOf(all), docker);
    }

    /** The same without some of its addresses. */
    Tenant without(Collection<AddressPrefix> lost) {
        List<AddressPrefix> left = addresses.stream().filter(one -> !lost.contains(one)).toList();
        return new Tenant(port, ident, who, left, docker);
    }
}
