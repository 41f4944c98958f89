package weave.tools.policy;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.Workload;
import weave.kernel.endpoint.maps.Sources;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PodAddresses;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Determines the owner of each IP and MAC address, for source verification. If an address has
 * several claims, the first of these wins:
 *
 * <ol>
 *   <li>this host's bridge;
 *   <li>the newest local port that it was assigned to: an older one is about to be removed;
 *   <li>the oldest local port that it was discovered at;
 *   <li>a host, or a workload of another host, whose record may be stale;
 *   <li>the port of an unidentified pod.
 * </ol>
 */
final class SourceOwners {
    /** Builds the table from the state that is about to be enforced. */
    @FunctionalInterface
    interface Table {
        /**
         * @param localByPort the identified local workloads
         * @param unknown the other local ones
         * @param workloads all known ones
         */
        Sources build(
                Map<Integer, Workload> localByPort,
                List<LocalEndpoint> unknown,
                Collection<Workload> workloads,
                Collection<Node> nodes);
    }

    private static final Comparator<Interface> WEAKEST_FIRST =
            Comparator.comparingInt(
                    one -> one.source() == Source.DISCOVERED ? -one.port() : one.port());

    private final Map<AddressPrefix, Integer> addresses = new HashMap<>();
    private final Map<Long, Integer> macs = new HashMap<>();

    private SourceOwners() {}

    static Table table(SourceRules rules, Supplier<WorkloadSnapshot> registry) {
        return (localByPort, unknown, workloads, nodes) -> {
            SourceOwners owners = new SourceOwners();
            owners.claimAll(registry.get(), unknown, workloads, nodes);
            Set<Integer> exempt =
                    localByPort.keySet().stream()
                            .filter(port -> rules.exempts(localByPort.get(port)))
                            .collect(Collectors.toSet());
            return new Sources(rules.isStrict(), owners.addresses, owners.macs, exempt);
        };
    }

    /** Each claim overwrites the weaker ones before it. */
    private void claimAll(
            WorkloadSnapshot registry,
            List<LocalEndpoint> unknown,
            Collection<Workload> workloads,
            Collection<Node> nodes) {
        Set<Integer> unidentified =
                unknown.stream()
                        .filter(LocalEndpoint::isUnidentifiedPod)
                        .map(LocalEndpoint::port)
                        .collect(Collectors.toSet());
        List<Interface> local =
                registry.local().stream()
                        .flatMap(one -> one.interfaces().stream())
                        .sorted(WEAKEST_FIRST)
                        .toList();
        // The addresses of retained workloads are among those of all workloads, unless disputed.
        registry.retained().stream()
                .flatMap(one -> one.interfaces().stream())
                .forEach(one -> claim(List.of(), one.mac(), Sources.ELSEWHERE));
        local.stream().filter(one -> unidentified.contains(one.port())).forEach(this::claim);
        Map<String, Interface> localPods = new HashMap<>();
        registry.local().stream()
                .filter(one -> one.isPod())
                .forEach(pod -> localPods.put(pod.displayName(), pod.interfaces().getFirst()));
        workloads.forEach(one ->
                claim(one.addresses(), 0, ownerOfListed(one, localPods.get(one.fullName()))));
        registry.gossiped().forEach(one -> one.interfaces().forEach(this::claim));
        for (Node node : nodes) {
            claim(node.addresses(), 0, Sources.ELSEWHERE);
            claim(node.interfaceAddresses(), 0, Sources.ELSEWHERE);
            claimBridge(node);
        }
        local.stream().filter(one -> !unidentified.contains(one.port())).forEach(this::claim);
        nodes.stream().filter(Node::isLocal).forEach(this::claimBridge);
    }

    /**
     * A local pod also owns its listed addresses if they are of a family that we did not assign.
     *
     * @param local the interface of the local pod of this name, or {@code null}
     */
    private static int ownerOfListed(Workload listed, Interface local) {
        return local == null
                        || PodAddresses.supersedes(
                                LocalEndpoint.prefixes(local.addresses()), listed.addresses())
                ? Sources.ELSEWHERE
                : local.port();
    }

    private void claimBridge(Node node) {
        claim(node.bridgeAddresses(), node.bridgeMac().orElse(0), Sources.ELSEWHERE);
    }

    private void claim(Interface one) {
        int owner = one.source() == Source.GOSSIP ? Sources.ELSEWHERE : one.port();
        claim(LocalEndpoint.prefixes(one.addresses()), one.mac(), owner);
    }

    /**
     * @param mac 0 if unknown
     */
    private void claim(List<AddressPrefix> claimed, long mac, int owner) {
        claimed.forEach(address -> addresses.put(address, owner));
        if (mac != 0) {
            macs.put(mac, owner);
        }
    }
}
