package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.ContainerRoute;

/**
 * Tracks which of a container's interfaces has its multicast route, because Docker fails to start a
 * container with two. Thread-safe.
 */
final class MulticastRoutes {
    /** The endpoint, by the path of the container's network namespace. */
    private final Map<String, Endpoint> owners = new HashMap<>();

    /** Returns whether a joining endpoint gets the route. */
    synchronized boolean take(String sandbox, Endpoint endpoint) {
        if (owners.containsKey(sandbox) || hasRoute(sandbox)) {
            return false;
        }
        owners.put(sandbox, endpoint);
        return true;
    }

    synchronized void release(Endpoint endpoint) {
        owners.values().remove(endpoint);
    }

    /** An earlier daemon may have added it. The namespace exists only after the first join. */
    private static boolean hasRoute(String sandbox) {
        if (sandbox.isEmpty()) {
            return false;
        }
        try (Namespace namespace = Namespace.ofPath(Path.of(sandbox))) {
            return ContainerInterface.withoutRules(namespace, "lo").has(ContainerRoute.MULTICAST);
        } catch (LinuxException none) {
            return false;
        }
    }
}
