package weave.tools.workload.registry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/**
 * Adds the ports that no service has reported to the registry.
 *
 * <p>The addresses of a known interface are not read again: a container that may configure its
 * interface could otherwise take another's identity in network policies.
 */
final class PortScanner {
    private static final int SCANS_BETWEEN_ATTEMPTS_MAX = 16;

    /** For how many scans each port has been without a workload or without addresses. */
    private final Map<Integer, Long> unreported = new HashMap<>();

    /** Returns whether all ports are identified. */
    synchronized boolean scan(HostState host, String bridge, WorkloadRegistry registry) {
        List<Interface> known = registry.snapshot().localInterfaces();
        HostSnapshot now = host.snapshot();
        int master = now.link(bridge).map(Link::index).orElse(-1);
        Set<Integer> identified =
                known.stream()
                        .filter(one -> !one.isUnconfigured())
                        .map(Interface::port)
                        .collect(Collectors.toSet());
        List<Integer> unknown =
                now.links().stream()
                        .filter(link -> link.masterIndex() == master && link.leadsToNamespace())
                        .map(Link::index)
                        .filter(port -> !identified.contains(port))
                        .toList();
        unreported.keySet().retainAll(unknown);
        unknown.forEach(port -> unreported.merge(port, 1L, Long::sum));
        Set<Integer> due = unknown.stream().filter(this::isDue).collect(Collectors.toSet());
        for (Attached found : AttachedContainers.behind(due)) {
            registry.observed(
                    found.ident(),
                    now.link(found.port()).orElseThrow().alias(),
                    new Interface(Source.DISCOVERED, found.port(), found.mac(), found.addresses()));
        }
        registry.savePorts();
        return unknown.isEmpty();
    }

    /** Identifying a port enters every network namespace, so further attempts back off. */
    private boolean isDue(int port) {
        long scans = unreported.get(port);
        return Long.bitCount(scans) == 1 || scans % SCANS_BETWEEN_ATTEMPTS_MAX == 0;
    }
}
