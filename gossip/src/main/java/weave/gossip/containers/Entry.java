package weave.gossip.containers;

import java.util.List;
import java.util.Map;
import weave.gossip.ipam.Cidr;

/**
 * What everybody may know of a container.
 *
 * @param ident its id: the same as long as it lives
 * @param namespace what separates containers of the same name; empty for those of Docker's
 * @param name empty if it has none
 * @param addresses IPv4 or IPv6, without the lengths of their subnets
 * @param bindings details of the addresses; older peers send none
 */
public record Entry(
        String ident,
        String namespace,
        String name,
        Map<String, String> labels,
        List<String> addresses,
        List<Binding> bindings) {
    public Entry {
        labels = Map.copyOf(labels);
        addresses = List.copyOf(addresses);
        bindings = List.copyOf(bindings);
    }

    /** An entry without bindings. */
    public Entry(
            String ident,
            String namespace,
            String name,
            Map<String, String> labels,
            List<String> addresses) {
        this(ident, namespace, name, labels, addresses, List.of());
    }

    /**
     * An address with the prefix length of its subnet, and the interface that has it.
     *
     * @param mac 48 bits; 0 if unknown
     */
    public record Binding(long mac, Cidr address) {}
}
