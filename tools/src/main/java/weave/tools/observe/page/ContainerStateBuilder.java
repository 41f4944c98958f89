package weave.tools.observe.page;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.gossip.containers.Entry;
import weave.gossip.dns.NameEntry;
import weave.tools.workload.AddressPool;
import weave.tools.workload.Identity;

/**
 * The containers of all hosts, with their names. Hosts that announce none, like those of Weave Net,
 * have those that are in the DNS.
 */
final class ContainerStateBuilder {
    /** Under this the DNS has names of what is not in the network. */
    private static final String OUTSIDE = "weave:extern";

    /** What has names, by host and ident. */
    private final Map<Owner, Named> named = new HashMap<>();

    /** The addresses of those that are told of. */
    private final Set<String> addressed = new HashSet<>();

    private final Map<String, Object> state;

    private record Owner(PeerName host, String ident) {}

    private record Named(Set<String> names, Set<String> addresses) {}

    private ContainerStateBuilder(Map<String, Object> state) {
        this.state = state;
    }

    /**
     * @param known with stock
     */
    static void addTo(Map<String, Object> state, DaemonSnapshot known) {
        ContainerStateBuilder containers = new ContainerStateBuilder(state);
        PeerName self = known.own().name();
        DaemonSnapshot.Inventory stock = known.inventory().orElseThrow();
        stock.names().forEach(containers::note);
        Map<String, Entry> announced = new HashMap<>();
        stock.containers()
                .getOrDefault(self, List.of())
                .forEach(entry -> announced.put(entry.ident(), entry));
        Set<String> here = new HashSet<>();
        for (DaemonSnapshot.Resident resident : stock.here()) {
            here.add(resident.ident());
            containers.put(self, resident, announced.get(resident.ident()));
        }
        stock.containers()
                .forEach((host, entries) -> {
                    for (Entry entry : entries) {
                        if (!host.equals(self) || !here.contains(entry.ident())) {
                            containers.put(host, entry);
                        }
                    }
                });
        containers.putRest();
        if (!stock.cluster().isEmpty()) {
            containers.putPods(stock.cluster(), new PodLocator(known.addresses()));
        }
    }

    /** A cluster tells of all its pods, those that hosts have announced too. */
    private void putPods(Collection<Workload> cluster, PodLocator pods) {
        for (Workload pod : cluster) {
            List<String> its = pod.addresses().stream().map(AddressPrefix::toString).toList();
            if (Collections.disjoint(addressed, its)) {
                pods.hostOf(pod)
                        .ifPresent(host ->
                                put(host, pod.fullName(), pod.name(), pod.namespace(), its, false));
            }
        }
    }

    private void note(NameEntry entry) {
        if (entry.isLive() && entry.data().isAddress() && !entry.containerId().equals(OUTSIDE)) {
            Named its =
                    named.computeIfAbsent(
                            new Owner(entry.origin(), entry.containerId()),
                            _ -> new Named(new LinkedHashSet<>(), new LinkedHashSet<>()));
            its.names().add(entry.hostname());
            its.addresses().add(entry.data().text());
        }
    }

    /**
     * @param announced what others hear of it, which may have been found out later; or {@code null}
     */
    private void put(PeerName host, DaemonSnapshot.Resident resident, Entry announced) {
        boolean isKnownLater = resident.who().isEmpty() && announced != null;
        String who = isKnownLater ? announced.name() : resident.who();
        int slash = who.indexOf('/');
        put(
                host,
                resident.ident(),
                who.substring(slash + 1),
                who.substring(0, Math.max(0, slash)),
                resident.addresses(),
                resident.isHost());
    }

    private void put(PeerName host, Entry entry) {
        put(host, entry.ident(), entry.name(), entry.namespace(), entry.addresses(), false);
    }

    private void putRest() {
        Map<Owner, Named> rest = new HashMap<>(named);
        rest.forEach((owner, its) ->
                put(
                        owner.host(),
                        owner.ident(),
                        "",
                        "",
                        List.copyOf(its.addresses()),
                        owner.ident().equals(AddressPool.EXPOSE)));
    }

    private void put(
            PeerName host,
            String ident,
            String name,
            String namespace,
            List<String> addresses,
            boolean isHost) {
        addressed.addAll(addresses);
        Named its = named.remove(new Owner(host, ident));
        List<String> names = its == null ? List.of() : its.names().stream().sorted().toList();
        state.put(
                "container/" + host + "/" + ident,
                new PageJson.Container(
                        name.isEmpty() && !isHost ? Identity.shown(ident) : name,
                        namespace,
                        addresses,
                        names,
                        isHost));
    }
}
