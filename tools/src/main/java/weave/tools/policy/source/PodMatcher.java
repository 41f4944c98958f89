package weave.tools.policy.source;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;

/**
 * Matches ports to pods by address. The addresses are read from inside the containers, which may
 * have configured those of others, so a match must be the only possible one. Not thread-safe.
 */
final class PodMatcher {
    /** Ports that claim the same pod. The loser must not inherit it when the other port goes. */
    private final Set<Integer> contested = new HashSet<>();

    /**
     * @param ports the addresses behind each unidentified port
     * @param pods the node's pods that have no port yet
     * @return the pod of each port that can be identified
     */
    Map<Integer, Workload> match(Map<Integer, List<AddressPrefix>> ports, List<Workload> pods) {
        Map<Integer, List<Workload>> claims = new HashMap<>();
        ports.forEach((port, addresses) ->
                claims.put(
                        port,
                        pods.stream()
                                .filter(pod -> !Collections.disjoint(addresses, pod.addresses()))
                                .toList()));
        Map<Integer, Workload> matches = new HashMap<>();
        // A port that also has a pod of its own gives up its other claims, which may free a pod.
        while (matchUnique(claims, matches)) {
            claims.keySet().removeAll(matches.keySet());
        }
        claims.forEach((port, claimed) -> {
            if (claimed.size() > exclusive(claimed, claims).size()) {
                contested.add(port);
            }
        });
        return matches;
    }

    private boolean matchUnique(
            Map<Integer, List<Workload>> claims, Map<Integer, Workload> matches) {
        int before = matches.size();
        claims.forEach((port, claimed) -> {
            List<Workload> own = exclusive(claimed, claims);
            if (own.size() == 1 && !contested.contains(port)) {
                matches.put(port, own.getFirst());
            }
        });
        return matches.size() > before;
    }

    /** Those of the pods that only one port claims. */
    private static List<Workload> exclusive(
            List<Workload> pods, Map<Integer, List<Workload>> claims) {
        List<Workload> exclusive = new ArrayList<>(pods);
        exclusive.removeIf(
                pod -> claims.values().stream().filter(other -> other.contains(pod)).count() > 1);
        return exclusive;
    }
}
