package weave.tools.workload;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.Identity;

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
    public static BridgeInventory read(HostState host, String bridge) {
        Map<String, List<Cidr>> addresses = new LinkedHashMap<>();
        Map<String, Integer> ports = new HashMap<>();
        addresses.put(AddressPool.EXPOSE, new BridgeAddresses(host, bridge).list());
        HostSnapshot now = host.snapshot();
        for (AttachedContainers.Attached one : new AttachedContainers(bridge).list()) {
            String alias = now.link(one.port()).map(Link::alias).orElse("");
            String name = alias.isEmpty() ? Identity.shown(one.ident()) : alias;
            String holder = name + " at port " + one.port();
            addresses.put(holder, one.addresses());
            ports.put(holder, one.port());
        }
        return new BridgeInventory(addresses, ports);
    }

    /**
     * Reports each holder once, when its port disappears. That releases the holders that no service
     * has filed, such as pods after the state was lost.
     */
    public void watch(PortReconciler reconciler, Consumer<String> gone) {
        Set<String> holders = ConcurrentHashMap.newKeySet();
        holders.addAll(ports.keySet());
        reconciler.watch(
                () -> holders,
                (now, holder) -> now.link(ports.get(holder)),
                holder -> {
                    holders.remove(holder);
                    gone.accept(holder);
                });
    }

    /** The IPv4 addresses that each holder occupies, also by having only the IPv6 twin. */
    public Map<String, List<Cidr>> inRing(AddressTwins twins) {
        Map<String, List<Cidr>> occupied = new LinkedHashMap<>();
        addresses.forEach((holder, all) -> occupied.put(holder, twins.inRing(all)));
        return occupied;
    }
}
