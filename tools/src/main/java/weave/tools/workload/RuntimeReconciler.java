package weave.tools.workload;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.host.OwnLinks;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.RuntimeContainer.Endpoint;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

/** Applies the runtime's view of its containers to the registry and to their addresses. */
final class RuntimeReconciler implements ContainerRuntime.Listener {
    private final WorkloadRegistry registry;
    private final AttachmentTracker tracker;

    RuntimeReconciler(WorkloadRegistry registry, AttachmentTracker tracker) {
        this.registry = registry;
        this.tracker = tracker;
    }

    @Override
    public void started(String id) {
        tracker.started(id);
    }

    @Override
    public void died(String id) {
        registry.stopped(id);
        tracker.ended(id);
    }

    @Override
    public void destroyed(String id) {
        registry.stopped(id);
        tracker.destroyed(id);
    }

    /**
     * Docker does not tell a network driver which container an endpoint belongs to. So an endpoint
     * in the container's record is ours if a port is named after it.
     */
    @Override
    public void updated(RuntimeContainer container) {
        List<Interface> ours = new ArrayList<>();
        try (Links links = new Links()) {
            for (Endpoint endpoint : container.endpoints()) {
                port(links, endpoint)
                        .filter(_ -> !endpoint.addresses().isEmpty())
                        .ifPresent(port -> ours.add(describe(container, endpoint, port)));
            }
        }
        registry.updated(container, ours);
    }

    private static Optional<Link> port(Links links, Endpoint endpoint) {
        return endpoint.id().matches("[0-9a-zA-Z]{" + OwnLinks.ENDPOINT_ID_LENGTH + ",}")
                ? links.byName(OwnLinks.dockerPort(endpoint.id()))
                : Optional.empty();
    }

    private static Interface describe(RuntimeContainer container, Endpoint endpoint, Link port) {
        Set<String> names = new HashSet<>(endpoint.aliases());
        names.add(container.name());
        return new Interface(
                Source.DOCKER_NETWORK,
                port.index(),
                endpoint.mac(),
                endpoint.addresses(),
                endpoint.addresses(),
                names);
    }

    @Override
    public void listed(Map<String, Boolean> running) {
        tracker.compare(running);
    }

    @Override
    public void reconciled(boolean isFull) {
        if (isFull) {
            registry.runtimeSynchronized();
        }
    }
}
