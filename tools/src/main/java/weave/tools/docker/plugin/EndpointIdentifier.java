package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.tools.docker.ContainerParser;
import weave.tools.docker.DockerMonitor;
import weave.tools.support.task.Threads;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Reports the container of a joining endpoint to the registry, so that network policy applies from
 * its first packet. The port of an unidentified container is blocked.
 *
 * <p>Docker does not name the container to a driver, and locks it against inspection during {@code
 * Join}. But an endpoint has its container's name, and listing containers takes no such lock. The
 * lock also prevents a rename. If the lookup fails, Docker's start event identifies the container.
 */
final class EndpointIdentifier implements Consumer<Endpoint> {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** The longest that the lookup delays a container's start. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final DockerMonitor monitor;
    private final DockerNetworks docker;
    private final WorkloadRegistry registry;

    private record Owner(String id, String name, Map<String, String> labels, Interface joining) {}

    EndpointIdentifier(DockerMonitor monitor, WorkloadRegistry registry) {
        this.monitor = monitor;
        this.docker = new DockerNetworks(monitor.client());
        this.registry = registry;
    }

    /** Returns when the policies are enforced on the endpoint's port, or the lookup has failed. */
    @Override
    public void accept(Endpoint endpoint) {
        // A starting dockerd serves its API only after the Join of each container it restarts.
        if (!registry.protectsIdentities() || !monitor.isConnected()) {
            return;
        }
        FutureTask<Optional<Owner>> lookup = new FutureTask<>(() -> ownerOf(endpoint));
        Threads.start("weaved-plugin-lookup", lookup);
        try {
            lookup.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                    .ifPresent(one -> registry.joining(one.id, one.name, one.labels, one.joining));
        } catch (ExecutionException | TimeoutException failure) {
            LOG.log(
                    Level.INFO,
                    "{0} is blocked until its container has started: {1}",
                    endpoint.port(),
                    failure);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lookup.cancel(true);
        }
    }

    private Optional<Owner> ownerOf(Endpoint endpoint) throws IOException {
        Optional<JsonNode> described = docker.describe(endpoint);
        int port = endpoint.portIndex();
        if (described.isEmpty() || port == 0) {
            return Optional.empty();
        }
        String name = described.get().path("Name").asText();
        Interface joining = interfaceOf(described.get(), port);
        // The filter is a regular expression, in which a name's dots match any character.
        return docker.containersNamed("^/" + name + "$").stream()
                .filter(one -> hasName(one, name))
                .findFirst()
                .map(one ->
                        new Owner(
                                one.path("Id").asText(),
                                name,
                                ContainerParser.labelsOf(one),
                                joining));
    }

    private static Interface interfaceOf(JsonNode endpoint, int port) {
        long mac = PeerName.parse(endpoint.path("MacAddress").asText()).value();
        return new Interface(Source.DOCKER_JOIN, port, mac, DockerNetworks.addressesOf(endpoint));
    }

    private static boolean hasName(JsonNode container, String name) {
        return container
                .path("Names")
                .valueStream()
                .anyMatch(one -> one.asText().equals("/" + name));
    }
}
