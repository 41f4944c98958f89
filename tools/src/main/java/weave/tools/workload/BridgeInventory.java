package weave.tools.workload;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;

/**
 * The addresses on a bridge and behind its ports at one moment, read from the kernel.
 *
 * @param addresses by holder: the bridge's under {@link AddressPool#EXPOSE}
 * @param ports the index of each holder's port
 */
public record BridgeInventory(Map<String, List<Cidr>> addresses, Map<String, Integer> ports) {
    /** Of a daemon that leaves the host alone. */
    public static final BridgeInventory EMPTY = new BridgeInventory(Map.of(), Map.of());

    /**
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static BridgeInventory read(String bridge) {
        Map<String, List<Cidr>> addresses = new LinkedHashMap<>();
        Map<String, Integer> ports = new HashMap<>();
        addresses.put(AddressPool.EXPOSE, new BridgeAddresses(bridge).list());
        Map<Integer, String> aliases = new HashMap<>();
        try (Links links = new Links()) {
            links.all().forEach(link -> aliases.put(link.index(), link.alias()));
        }
        for (AttachedContainers.Attached one : new AttachedContainers(bridge).list()) {
            String alias = aliases.getOrDefault(one.port(), "");
            String name = alias.isEmpty() ? Identity.shown(one.ident()) : alias;
            String holder = name + " at port " + one.port();
            addresses.put(holder, one.addresses());
            ports.put(holder, one.port());
        }
        return new BridgeInventory(addresses, ports);
    }

    /**
     * The holders among these whose ports no longer exist.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public List<String> gone(Set<String> holders) {
        try (Links links = new Links()) {
            Set<Integer> left = links.all().stream().map(Link::index).collect(Collectors.toSet());
            return holders.stream().filter(holder -> !left.contains(ports.get(holder))).toList();
        }
    }

    /** The IPv4 addresses that each holder occupies, also by having only the IPv6 twin. */
    public Map<String, List<Cidr>> inRing(AddressTwins twins) {
        Map<String, List<Cidr>> occupied = new LinkedHashMap<>();
        addresses.forEach((holder, all) -> occupied.put(holder, twins.inRing(all)));
        return occupied;
    }
}
