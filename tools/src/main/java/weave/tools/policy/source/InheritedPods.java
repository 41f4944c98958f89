package weave.tools.policy.source;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.kernel.link.Links;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.namespace.WeaveNetPorts;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Identifies the pods that Weave Net attached before the takeover, by their addresses. The name is
 * written to the port's alias, so each pod is identified once. Until then it is blocked.
 */
public final class InheritedPods implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(50);

    private final String bridge;
    private final WorkloadRegistry registry;
    private final PolicySource cluster;
    private final Lister lister;
    private final PodMatcher matcher = new PodMatcher();

    /** The names of the ports that are not identified, by index. */
    private final Map<Integer, String> unidentified = new ConcurrentHashMap<>();

    private final Task task =
            new Task("inherited pods", this::attempt)
                    .failsWith("cannot identify the pods that Weave Net attached");
    private volatile Runnable listener = () -> {};
    private volatile boolean hasTried;

    /** Lists this node's pods, except finished ones and those on the host network. Blocks. */
    @FunctionalInterface
    public interface Lister {
        List<Workload> list() throws IOException;
    }

    public InheritedPods(
            String bridge, WorkloadRegistry registry, PolicySource cluster, Lister lister) {
        this.bridge = bridge;
        this.registry = registry;
        this.cluster = cluster;
        this.lister = lister;
    }

    /** Finds the ports. Must be called before policies are first applied. */
    public void findPorts() {
        unidentified.putAll(WeaveNetPorts.unnamed(registry.host().snapshot(), bridge));
    }

    /** The endpoint, marked if it is a pod of an unknown namespace. */
    public LocalEndpoint mark(LocalEndpoint endpoint) {
        String port = unidentified.get(endpoint.port());
        return port == null || endpoint.isPod() ? endpoint : endpoint.asUnidentifiedPod(port);
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        listener = changed;
        if (!unidentified.isEmpty()) {
            scheduler.start(task);
        }
    }

    /** The first policies wait for the first attempt, so that they interrupt no allowed traffic. */
    @Override
    public boolean isReady() {
        return hasTried || unidentified.isEmpty();
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }

    private void attempt() throws IOException {
        if (!cluster.isReady()) {
            task.triggerAfter(SYNC_POLL_INTERVAL);
            return;
        }
        try (Links links = new Links()) {
            unidentified.keySet().removeIf(port -> links.byIndex(port).isEmpty());
            identify(lister.list(), links);
        } finally {
            if (!hasTried) {
                hasTried = true;
                listener.run();
            }
        }
        if (unidentified.isEmpty()) {
            task.cancel();
        } else {
            task.retryLater();
        }
    }

    private void identify(List<Workload> pods, Links links) {
        Map<Integer, List<AddressPrefix>> ports = new HashMap<>();
        List<Workload> withoutPort = new ArrayList<>(pods);
        for (LocalEndpoint one : LocalEndpoint.of(registry.snapshot().local())) {
            if (unidentified.containsKey(one.port())) {
                ports.computeIfAbsent(one.port(), _ -> new ArrayList<>()).addAll(one.addresses());
            } else if (one.isPod()) {
                withoutPort.removeIf(pod -> pod.fullName().equals(one.name()));
            }
        }
        matcher.match(ports, withoutPort).forEach((port, pod) -> assign(port, pod, links));
    }

    /** The alias is last: the next daemon trusts it, and must find the addresses verified. */
    private void assign(int port, Workload pod, Links links) {
        registry.identified(
                port,
                pod.fullName(),
                cidr -> pod.addresses().containsAll(LocalEndpoint.prefixes(List.of(cidr))));
        links.byIndex(port).ifPresent(link -> links.setAlias(link, pod.fullName()));
        LOG.log(Level.INFO, "{0} is the pod {1}", unidentified.remove(port), pod.fullName());
    }

    @Override
    public Optional<String> trouble() {
        return unidentified.isEmpty() ? Optional.empty() : task.trouble();
    }

    @Override
    public List<Finding> findings() {
        List<String> ports = unidentified.values().stream().sorted().toList();
        if (!hasTried || ports.isEmpty()) {
            return List.of();
        }
        return List.of(
                Finding.warn(
                        Reasons.POD_UNIDENTIFIED,
                        ports.getFirst(),
                        "pods that Weave Net attached match no single pod of this node by address,"
                                + " and are blocked while any policy exists: "
                                + String.join(", ", ports),
                        "find their addresses with weave ps, and recreate those pods"));
    }

    @Override
    public void close() {
        task.cancel();
    }
}
