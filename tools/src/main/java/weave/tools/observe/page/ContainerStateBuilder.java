package weave.tools.observe.page;

import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.Nameserver;
import weave.gossip.ipam.Cidr;
import weave.tools.observe.trace.PodLocator;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.Workload;

/**
 * Builds the {@code container/} values: the workloads of all hosts, with their DNS names. For hosts
 * that announce no workloads, such as Weave Net peers, it lists the containers that have DNS names.
 */
final class ContainerStateBuilder {
    private final Map<String, Object> state;

    /** The DNS records of the containers that have not been added yet. */
    private final Map<Owner, Records> records = new HashMap<>();

    private record Owner(PeerName host, String id) {}

    private record Records(Set<String> names, Set<String> addresses) {}

    private ContainerStateBuilder(Map<String, Object> state) {
        this.state = state;
    }

    /**
     * @param lost the last known workloads of lost hosts
     */
    static void addTo(Map<String, Object> state, DaemonSnapshot snapshot, List<Workload> lost) {
        ContainerStateBuilder builder = new ContainerStateBuilder(state);
        PeerName self = snapshot.own().name();
        DaemonSnapshot.Inventory inventory = snapshot.inventory();
        inventory.names().forEach(builder::index);
        if (!inventory.exposed().isEmpty()) {
            builder.put(new Owner(self, AddressPool.EXPOSE), texts(inventory.exposed()));
        }
        PodLocator pods = new PodLocator(snapshot.addresses());
        for (Workload workload :
                Stream.concat(inventory.workloads().get().stream(), lost.stream()).toList()) {
            if (!workload.addresses().isEmpty()) {
                pods.hostOf(workload).ifPresent(host -> builder.put(host, workload, self));
            }
        }
        Map.copyOf(builder.records)
                .forEach((owner, rest) -> builder.put(owner, List.copyOf(rest.addresses())));
    }

    private void index(NameEntry entry) {
        if (entry.isLive()
                && entry.data().isAddress()
                && !entry.containerId().equals(Nameserver.EXTERNAL)) {
            Records owned =
                    records.computeIfAbsent(
                            new Owner(entry.origin(), entry.containerId()),
                            _ -> new Records(new TreeSet<>(), new LinkedHashSet<>()));
            owned.names().add(entry.hostname());
            owned.addresses().add(entry.data().text());
        }
    }

    /** The released key of a remote pod is its {@code namespace/name}. */
    private void put(PeerName host, Workload workload, PeerName self) {
        boolean isRemotePod = workload.isPod() && !host.equals(self);
        state.putIfAbsent(
                key(host, isRemotePod ? workload.displayName() : workload.id()),
                new PageJson.Container(
                        workload.isPod() ? workload.name() : workload.displayName(),
                        workload.namespace(),
                        texts(workload.addresses()),
                        takeNames(new Owner(host, workload.id())),
                        false));
    }

    /** Adds a host's exposed addresses, or a container that is known only from DNS. */
    private void put(Owner owner, List<String> addresses) {
        boolean isHost = owner.id().equals(AddressPool.EXPOSE);
        String name = isHost ? "" : Identity.shown(owner.id());
        state.put(
                key(owner.host(), owner.id()),
                new PageJson.Container(name, "", addresses, takeNames(owner), isHost));
    }

    private List<String> takeNames(Owner owner) {
        Records owned = records.remove(owner);
        return owned == null ? List.of() : List.copyOf(owned.names());
    }

    private static String key(PeerName host, String id) {
        return "container/" + host + "/" + id;
    }

    private static List<String> texts(List<Cidr> addresses) {
        return addresses.stream().map(cidr -> NetUtil.toAddressString(cidr.address())).toList();
    }
}
