package weave.tools.policy.source;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.core.policy.Workload;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Identifies local containers from the workload registry: with the name and labels that their
 * runtime reports, or else by name alone.
 */
public final class HostSource implements PolicySource {
    /** A container ID with an optional prefix and suffix, as in {@code cni:<id>:eth0}. */
    private static final Pattern ID = Pattern.compile("(?:[^:]*:)?([^:]+)(?::.*)?");

    private final WorkloadRegistry registry;
    private final boolean hasClusterSource;

    /**
     * @param hasClusterSource whether the API server identifies pods; this source then does not
     */
    public HostSource(WorkloadRegistry registry, boolean hasClusterSource) {
        this.registry = registry;
        this.hasClusterSource = hasClusterSource;
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        // Local changes reach PolicyControl directly, so that an attach request can wait for them.
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }

    @Override
    public Optional<Workload> identify(LocalEndpoint endpoint) {
        if (endpoint.isPod()) {
            String name = endpoint.name().substring(endpoint.name().indexOf('/') + 1);
            return hasClusterSource ? Optional.empty() : workload(endpoint, name, Map.of());
        }
        // Docker answers no inspection of a container that it is starting.
        var starting = registry.snapshot().local(endpoint.ident()).filter(one -> one.isStarting());
        if (starting.isPresent()) {
            return workload(endpoint, starting.get().name(), starting.get().labels());
        }
        Optional<RuntimeContainer> container;
        try {
            container = registry.container(endpoint.ident());
        } catch (IOException _) {
            // Fail closed: an unidentified container is isolated, and identification is retried.
            return Optional.empty();
        }
        if (container.isPresent()) {
            return workload(endpoint, container.get().name(), container.get().labels());
        }
        return workload(endpoint, nameOr(endpoint.name(), endpoint.ident()), Map.of());
    }

    /** The name that policies match: without a name, the short container ID. */
    public static String nameOr(String name, String ident) {
        if (!name.isEmpty()) {
            return name;
        }
        Matcher parts = ID.matcher(ident);
        return Identity.shown(parts.matches() ? parts.group(1) : ident);
    }

    private Optional<Workload> workload(
            LocalEndpoint endpoint, String name, Map<String, String> labels) {
        return Optional.of(
                new Workload(
                        endpoint.namespace(),
                        name,
                        labels,
                        endpoint.addresses(),
                        List.of(),
                        hasClusterSource));
    }
}
