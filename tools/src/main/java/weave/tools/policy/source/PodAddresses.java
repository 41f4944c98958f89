package weave.tools.policy.source;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.tools.workload.registry.WorkloadRegistry;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Joins the API server's pods with the addresses that the daemons have attached under their names.
 * The API server learns an address only after the pod's init containers or postStart hook have
 * begun, and keeps it for a while after the address is released. Until it lists the address, a
 * remote sandbox counts only on the pod's own node: another cluster may use the name. Thread-safe.
 */
public final class PodAddresses {
    private final WorkloadRegistry registry;
    private final Function<Workload, Optional<PeerName>> hostOf;

    /** The sandboxes whose addresses the API server has listed at some time. */
    private final Set<Sandbox> confirmed = new HashSet<>();

    /** One network namespace of a pod; a recreated pod has another. */
    private record Sandbox(
            String pod, Optional<PeerName> host, String containerId, boolean isLocal) {}

    /**
     * @param hostOf the peer on a pod's node; empty if that is unknown, or this host
     */
    public PodAddresses(WorkloadRegistry registry, Function<Workload, Optional<PeerName>> hostOf) {
        this.hostOf = hostOf;
        this.registry = registry;
    }

    /**
     * @param listed all pods of the API server, also those without addresses
     * @return the pods that have addresses
     */
    public synchronized List<Workload> join(List<Workload> listed) {
        WorkloadSnapshot snapshot = registry.snapshot();
        Map<Sandbox, List<AddressPrefix>> sandboxes = sandboxes(snapshot);
        confirmed.retainAll(sandboxes.keySet());
        Map<String, List<Sandbox>> byPod = new HashMap<>();
        Set<AddressPrefix> attached = new HashSet<>();
        sandboxes.forEach((sandbox, addresses) -> {
            byPod.computeIfAbsent(sandbox.pod, _ -> new ArrayList<>()).add(sandbox);
            attached.addAll(addresses);
        });
        Map<String, List<AddressPrefix>> retained = retained(snapshot, listed, attached);
        List<Workload> joined = new ArrayList<>();
        for (Workload pod : listed) {
            List<Sandbox> own = byPod.getOrDefault(pod.fullName(), List.of());
            Set<AddressPrefix> found = addresses(pod, own, sandboxes, attached);
            if (own.isEmpty()) {
                found.addAll(retained.getOrDefault(pod.fullName(), List.of()));
            }
            List<AddressPrefix> addresses = List.copyOf(found);
            if (!addresses.isEmpty()) {
                joined.add(addresses.equals(pod.addresses()) ? pod : pod.at(addresses));
            }
        }
        return List.copyOf(joined);
    }

    /**
     * By pod, the addresses of a retained sandbox that the API server confirms: it lists one of
     * them for this pod, and no other pod has any. It may lack those of the other family.
     */
    private static Map<String, List<AddressPrefix>> retained(
            WorkloadSnapshot snapshot, List<Workload> listed, Set<AddressPrefix> attached) {
        Map<String, List<AddressPrefix>> byPod = new HashMap<>();
        if (snapshot.retained().isEmpty()) {
            return byPod;
        }
        Map<AddressPrefix, String> holders = new HashMap<>();
        listed.forEach(pod -> pod.addresses().forEach(one -> holders.put(one, pod.fullName())));
        for (weave.tools.workload.registry.Workload one : snapshot.retained()) {
            List<AddressPrefix> addresses = LocalEndpoint.prefixes(one.addresses());
            List<String> pods =
                    addresses.stream().filter(holders::containsKey).map(holders::get).toList();
            if (Set.copyOf(pods).equals(Set.of(one.displayName()))
                    && Collections.disjoint(attached, addresses)) {
                byPod.put(one.displayName(), addresses);
            }
        }
        return byPod;
    }

    private Set<AddressPrefix> addresses(
            Workload pod,
            List<Sandbox> own,
            Map<Sandbox, List<AddressPrefix>> sandboxes,
            Set<AddressPrefix> attached) {
        Set<AddressPrefix> addresses = new LinkedHashSet<>(pod.addresses());
        List<Sandbox> agreeing =
                own.stream()
                        .filter(one -> !Collections.disjoint(sandboxes.get(one), pod.addresses()))
                        .toList();
        if (!agreeing.isEmpty()) {
            confirmed.addAll(agreeing);
            agreeing.forEach(one -> addresses.addAll(sandboxes.get(one)));
            return addresses;
        }
        // A confirmed sandbox that is no longer listed belongs to a deleted pod of this name.
        List<Sandbox> fresh =
                own.stream()
                        .filter(one -> !confirmed.contains(one))
                        .filter(one -> one.isLocal || hostOf.apply(pod).equals(one.host))
                        .toList();
        if (fresh.size() == 1 && supersedes(sandboxes.get(fresh.getFirst()), pod.addresses())) {
            return new LinkedHashSet<>(sandboxes.get(fresh.getFirst()));
        }
        addresses.removeIf(attached::contains);
        return addresses;
    }

    /** Listed addresses of another family alone were not assigned by us, and may be current. */
    public static boolean supersedes(List<AddressPrefix> attached, List<AddressPrefix> listed) {
        List<Boolean> families = attached.stream().map(AddressPrefix::isIpv4).toList();
        return listed.isEmpty()
                || listed.stream().map(AddressPrefix::isIpv4).anyMatch(families::contains);
    }

    private static Map<Sandbox, List<AddressPrefix>> sandboxes(WorkloadSnapshot snapshot) {
        Map<Sandbox, List<AddressPrefix>> sandboxes = new HashMap<>();
        snapshot.local().forEach(one -> add(sandboxes, one, true));
        snapshot.gossiped().forEach(one -> add(sandboxes, one, false));
        return sandboxes;
    }

    private static void add(
            Map<Sandbox, List<AddressPrefix>> sandboxes,
            weave.tools.workload.registry.Workload one,
            boolean isLocal) {
        if (one.isPod() && !one.addresses().isEmpty()) {
            Sandbox sandbox =
                    new Sandbox(one.displayName(), one.host(), one.containerId(), isLocal);
            sandboxes
                    .computeIfAbsent(sandbox, _ -> new ArrayList<>())
                    .addAll(LocalEndpoint.prefixes(one.addresses()));
        }
    }
}
