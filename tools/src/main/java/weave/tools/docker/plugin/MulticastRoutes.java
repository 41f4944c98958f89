package weave.tools.docker.plugin;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.workload.ContainerInterface;
import weave.tools.workload.ContainerRoute;

/**
 * Which of a container's interfaces has its route for multicast: a second one would keep Docker
 * from starting the container. Any number of threads may ask.
 */
final class MulticastRoutes {
    /** The endpoint, by the path of the container's network namespace. */
    private final Map<String, Endpoint> owners = new HashMap<>();

    /** Whether an endpoint that joins gets it. */
    synchronized boolean take(String sandbox, Endpoint endpoint) {
        if (owners.containsKey(sandbox) || isThere(sandbox)) {
            return false;
        }
        owners.put(sandbox, endpoint);
        return true;
    }

    synchronized void giveUp(Endpoint endpoint) {
        owners.values().remove(endpoint);
    }

    /**
     * One may be there from before this daemon. Docker makes the namespace after the first join.
     */
    private static boolean isThere(String sandbox) {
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
