package weave.tools.observe.page;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.workload.registry.Workload;

/**
 * The last known workloads of lost hosts. The registry forgets them, but the page must show which
 * containers a failure affects. Not thread-safe.
 */
final class LostWorkloads {
    private final Map<PeerName, List<Workload>> byHost = new HashMap<>();

    /** The workloads of the previous snapshot; evaluated only when a host is lost. */
    private Supplier<List<Workload>> previous = List::of;

    /** Forgets a host when it returns, is removed for good, or drops out of the host table. */
    void update(DaemonSnapshot snapshot, HostTable hosts) {
        Set<PeerName> lost = new HashSet<>();
        for (FindingReport finding : snapshot.findings()) {
            if (finding.area().equals(FindingReport.HOST) && !finding.peer().isEmpty()) {
                lost.add(PeerName.parse(finding.peer()));
            }
        }
        lost.removeIf(host -> hosts.find(host) == null);
        byHost.keySet().retainAll(lost);
        lost.forEach(host -> byHost.computeIfAbsent(host, this::previousOn));
        previous = snapshot.inventory().workloads();
    }

    private List<Workload> previousOn(PeerName host) {
        return previous.get().stream().filter(one -> one.host().equals(Optional.of(host))).toList();
    }

    List<Workload> all() {
        return byHost.values().stream().flatMap(List::stream).toList();
    }
}
