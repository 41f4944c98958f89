package weave.tools.kubernetes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.daemon.Service;
import weave.tools.flows.directory.ClusterMetadata;
import weave.tools.kubernetes.cluster.ClusterPods;
import weave.tools.kubernetes.cluster.ClusterServices;
import weave.tools.kubernetes.service.ServiceTranslation;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Supplies flows with the cluster's pods, namespaces and services. Without access to them, pods
 * keep their names and lack owners and labels; the watches log the reason.
 */
public final class ClusterMetadataService implements Service, ClusterMetadata {
    public static final String NAME = "cluster-metadata";

    private static final Duration COALESCE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private final ClusterPods pods;
    private final Optional<ClusterServices> services;
    private final WorkloadRegistry registry;
    private final boolean enforcesPolicy;
    private final Task publisher =
            new Task("pod list", this::publish).pause(COALESCE_INTERVAL, 1, PAUSE_MAX);
    private final Runnable listener = publisher::trigger;

    /**
     * @param translation runs the watches of services
     * @param enforcesPolicy whether the cluster's policies are enforced; network policy then gives
     *     the registry its pods
     */
    public ClusterMetadataService(
            ClusterPods pods,
            Optional<ServiceTranslation> translation,
            WorkloadRegistry registry,
            boolean enforcesPolicy) {
        this.pods = pods;
        this.services = translation.map(ServiceTranslation::services);
        this.registry = registry;
        this.enforcesPolicy = enforcesPolicy;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        pods.subscribe(listener);
        if (!enforcesPolicy) {
            scheduler.start(publisher);
        }
    }

    private void publish() {
        registry.setPods(pods.all().stream().filter(pod -> !pod.addresses().isEmpty()).toList());
    }

    @Override
    public Optional<Pod> pod(String namespace, String name) {
        return pods.find(namespace, name).or(() -> pods.findEnded(namespace, name));
    }

    @Override
    public Map<String, Map<String, String>> namespaces() {
        return pods.namespaces();
    }

    @Override
    public List<weave.core.policy.Service> services() {
        return services.map(ClusterServices::all).orElse(List.of());
    }

    @Override
    public void close() {
        pods.unsubscribe(listener);
        publisher.close();
    }
}
