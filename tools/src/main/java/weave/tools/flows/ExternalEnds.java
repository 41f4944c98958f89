package weave.tools.flows;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.tools.flows.model.FlowEnd;

/** Describes addresses that belong to no workload or host. */
final class ExternalEnds {
    private static final List<AddressPrefix> MULTICAST =
            ranges("224.0.0.0/4", "255.255.255.255/32", "ff00::/8");
    private static final List<AddressPrefix> PRIVATE =
            ranges(
                    "0.0.0.0/8",
                    "10.0.0.0/8",
                    "100.64.0.0/10",
                    "127.0.0.0/8",
                    "169.254.0.0/16",
                    "172.16.0.0/12",
                    "192.168.0.0/16",
                    "fc00::/7",
                    "fe80::/10");

    private ExternalEnds() {}

    private static List<AddressPrefix> ranges(String... cidrs) {
        return Stream.of(cidrs).map(cidr -> AddressPrefix.parse(cidr).orElseThrow()).toList();
    }

    static FlowEnd of(AddressPrefix address) {
        String text = address.toString();
        return new FlowEnd(
                FlowEnd.Kind.EXTERNAL,
                "",
                scope(address),
                "",
                text,
                "",
                List.of(text),
                Map.of(),
                List.of());
    }

    static boolean isMulticast(AddressPrefix address) {
        return MULTICAST.stream().anyMatch(range -> range.contains(address));
    }

    private static String scope(AddressPrefix address) {
        if (isMulticast(address)) {
            return "multicast";
        }
        return PRIVATE.stream().anyMatch(range -> range.contains(address)) ? "private" : "public";
    }
}
