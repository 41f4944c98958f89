package weave.tools.workload;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;

/**
 * Somebody who has a port of the switch, however that came about.
 *
 * @param port its index on the host
 * @param ident under what its addresses go
 * @param who what a runtime calls it, like {@code default/web-1}; empty if it has not said
 */
public record PluggedIn(int port, String ident, String who, List<Cidr> addresses) {
    /**
     * Looks who that is now, in all network namespaces.
     *
     * @param bridge whose ports are looked at
     * @throws weave.linux.LinuxException if the kernel refuses to tell
     */
    public static List<PluggedIn> all(String bridge) {
        try (Links links = new Links()) {
            Map<Integer, String> names =
                    links.all().stream().collect(Collectors.toMap(Link::index, Link::alias));
            return new AttachedContainers(bridge)
                    .list().stream()
                            .map(one ->
                                    new PluggedIn(
                                            one.port(),
                                            one.ident(),
                                            names.getOrDefault(one.port(), ""),
                                            one.addresses()))
                            .toList();
        }
    }
}
