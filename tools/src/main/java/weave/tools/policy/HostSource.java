package weave.tools.policy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.core.policy.Workload;
import weave.tools.docker.DockerClient;
import weave.tools.workload.Identity;
import weave.tools.workload.RuntimeContainer;

/** Knows the containers of this host: by what Docker tells of them, else by their names alone. */
public final class HostSource implements PolicySource {
    /** Whatever a runtime puts around a container's id. */
    private static final Pattern ID = Pattern.compile("(?:[^:]*:)?([^:]+)(?::.*)?");

    private final Optional<DockerClient> docker;
    private final boolean isClusterServed;

    /**
     * @param isClusterServed whether somebody else knows pods; then those are not known here
     */
    public HostSource(Optional<DockerClient> docker, boolean isClusterServed) {
        this.docker = docker;
        this.isClusterServed = isClusterServed;
    }

    @Override
    public void begin(Runnable changed) {
        // Containers are told of one by one.
    }

    @Override
    public Snapshot snapshot() {
        return Snapshot.EMPTY;
    }

    @Override
    public Optional<Workload> identify(Tenant tenant) {
        int slash = tenant.who().indexOf('/');
        if (slash > 0) {
            return isClusterServed
                    ? Optional.empty()
                    : Optional.of(
                            plain(
                                    tenant,
                                    tenant.who().substring(0, slash),
                                    tenant.who().substring(slash + 1)));
        }
        try {
            Optional<RuntimeContainer> container = ofDocker(tenant);
            if (container.isPresent()) {
                return Optional.of(
                        new Workload(
                                PolicyControl.DEFAULT_NAMESPACE,
                                container.get().name(),
                                container.get().labels(),
                                tenant.addresses(),
                                List.of()));
            }
        } catch (IOException unanswered) {
            // It is asked again, and nobody is let in meanwhile.
            return Optional.empty();
        }
        return Optional.of(
                plain(
                        tenant,
                        PolicyControl.DEFAULT_NAMESPACE,
                        tenant.who().isEmpty() ? shown(tenant.ident()) : tenant.who()));
    }

    private Optional<RuntimeContainer> ofDocker(Tenant tenant) throws IOException {
        boolean isAsked =
                tenant.docker().isEmpty()
                        && docker.isPresent()
                        && Identity.isContainerId(tenant.ident());
        return isAsked ? docker.get().container(tenant.ident()) : tenant.docker();
    }

    /** What people call somebody who has nothing but an ident. */
    static String shown(String ident) {
        Matcher parts = ID.matcher(ident);
        return Identity.shown(parts.matches() ? parts.group(1) : ident);
    }

    private static Workload plain(Tenant tenant, String namespace, String name) {
        return new Workload(namespace, name, Map.of(), tenant.addresses(), List.of());
    }

    @Override
    public Optional<String> trouble() {
        return Optional.empty();
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
