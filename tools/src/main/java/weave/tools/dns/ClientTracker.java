package weave.tools.dns;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.gossip.dns.server.ClientView;
import weave.gossip.dns.server.DnsServer;
import weave.tools.daemon.findings.Finding;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.EndpointListener;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Passes the life cycle of Docker endpoints to {@link ClientViews} and {@link InternalListeners}.
 * The network driver is the first to report an endpoint; the registry also reports those that
 * existed before this daemon started.
 */
final class ClientTracker implements EndpointListener, WorkloadListener, AutoCloseable {
    private final WorkloadRegistry workloads;
    private final ClientViews views;

    /** Empty unless the server is listening. */
    private volatile Optional<InternalListeners> internal = Optional.empty();

    ClientTracker(WorkloadRegistry workloads, Predicate<InetAddress> admitted) {
        this.workloads = workloads;
        this.views = new ClientViews(admitted, workloads::snapshot);
    }

    ClientView view(InetAddress client) {
        return views.onHost(client);
    }

    /**
     * @param addresses the IPv4 addresses that containers are given for the server
     */
    void begin(
            Scheduler scheduler,
            DnsServer server,
            int port,
            Supplier<List<InetAddress>> addresses) {
        internal =
                Optional.of(
                        new InternalListeners(
                                scheduler, server, port, views::inContainer, addresses));
        workloads.addListener(this);
        workloads.snapshot().local().forEach(this::track);
    }

    @Override
    public void joining(String endpointId, Path sandbox, boolean isInternal) {
        views.starting(endpointId);
        if (isInternal) {
            internal.ifPresent(listeners -> listeners.add(endpointId, sandbox, ""));
        }
    }

    @Override
    public void deleted(String endpointId) {
        views.settled(endpointId);
        internal.ifPresent(listeners -> listeners.remove(endpointId));
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        after.ifPresent(this::track);
        List<String> remaining = endpointIds(after);
        endpointIds(before).stream().filter(id -> !remaining.contains(id)).forEach(this::deleted);
    }

    private void track(Workload workload) {
        for (RuntimeContainer.Endpoint endpoint : ClientViews.driverEndpoints(workload)) {
            views.settled(endpoint.id());
            if (endpoint.isInternal()) {
                long pid = workload.container().orElseThrow().pid();
                Path namespace = Path.of("/proc/" + pid + "/ns/net");
                internal.orElseThrow().add(endpoint.id(), namespace, workload.displayName());
            }
        }
    }

    private static List<String> endpointIds(Optional<Workload> workload) {
        return workload.map(ClientViews::driverEndpoints).orElse(List.of()).stream()
                .map(RuntimeContainer.Endpoint::id)
                .toList();
    }

    List<Finding> findings() {
        return internal.map(InternalListeners::findings).orElse(List.of());
    }

    @Override
    public void close() {
        internal.ifPresent(InternalListeners::close);
    }
}
