package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import weave.tools.docker.DockerClient;

/** Repairs stopped containers that Docker could not start without the driver or its network. */
final class StoppedContainers {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Set<String> RESTARTING = Set.of("always", "unless-stopped", "on-failure");

    /** How the IPAM driver's refusal begins while allocation is on hold. */
    private static final String NO_ADDRESS = "no address yet: weaved";

    /** Ends a container's name while its stale endpoint is being removed. */
    private static final String REPAIR_SUFFIX = ".weaved-repair";

    private final DockerClient docker;
    private final DockerNetworks networks;
    private final String driver;

    StoppedContainers(DockerClient docker, String driver) {
        this.docker = docker;
        this.networks = new DockerNetworks(docker);
        this.driver = driver;
    }

    /**
     * Moves stopped containers to a re-created {@code weave} network. Docker prunes a network that
     * has only stopped containers, and they keep its old id, with which they never start again.
     *
     * @throws IOException if Docker does not respond
     */
    void reconnect(String networkId) throws IOException {
        for (JsonNode listed : networks.stoppedContainers()) {
            String former = endpoint(listed).path("NetworkID").asText();
            if (former.isEmpty() || former.equals(networkId)) {
                continue;
            }
            // The list lacks the aliases.
            Optional<JsonNode> container = docker.inspect(listed.path("Id").asText());
            if (container.isPresent() && endpoint(container.get()) instanceof ObjectNode settings) {
                ObjectNode request = JsonNodeFactory.instance.objectNode();
                request.put("Container", listed.path("Id").asText());
                settings.retain("IPAMConfig", "Aliases", "Links", "DriverOpts", "GwPriority");
                request.set("EndpointConfig", settings.put("NetworkID", networkId));
                post("/networks/" + networkId + "/connect", request, "reconnect", container.get());
            }
        }
    }

    private static JsonNode endpoint(JsonNode container) {
        return container.path("NetworkSettings").path("Networks").path(DockerNetworks.DEFAULT);
    }

    /**
     * Starts the containers with a restart policy whose last start failed for lack of the driver,
     * and those that failed for lack of one of them. Docker does not retry a failed start.
     *
     * @return whether an address or a stale endpoint needs another attempt
     * @throws IOException if Docker does not respond
     */
    boolean restart() throws IOException {
        List<String> causes = new ArrayList<>(List.of(driver, NO_ADDRESS));
        Consumer<String> addCause = name -> causes.add("endpoint with name " + name + " ");
        boolean isIncomplete = !removeStaleEndpoints(addCause);
        restoreNames().forEach(addCause);
        for (JsonNode listed : networks.stoppedContainers()) {
            String id = listed.path("Id").asText();
            Optional<JsonNode> container = docker.inspect(id);
            if (container.isEmpty() || !hasFailedFor(causes, container.get())) {
                continue;
            }
            String refusal = post("/containers/" + id + "/start", null, "restart", container.get());
            isIncomplete |= refusal.contains(NO_ADDRESS);
            if (refusal.isEmpty()) {
                // Docker's errors for --network=container:… and for --link.
                causes.add(id);
                causes.add("container: " + container.get().path("Name").asText() + " ");
            }
        }
        return isIncomplete;
    }

    /**
     * Removes the endpoints that Docker has kept because their containers ended before it had
     * loaded the driver. They keep any container with the same name from starting.
     *
     * @param names takes their names
     * @return false if one has to wait for the removal of its container
     */
    private boolean removeStaleEndpoints(Consumer<String> names) throws IOException {
        boolean isComplete = true;
        for (DockerNetwork network : networks.list()) {
            if (network.driver().equals(driver)) {
                Map<String, String> endpoints = networks.endpointsWithoutContainer(network);
                for (Map.Entry<String, String> endpoint : endpoints.entrySet()) {
                    isComplete &= removeIfStale(network, endpoint.getKey(), endpoint.getValue());
                    names.accept(endpoint.getValue());
                }
            }
        }
        return isComplete;
    }

    /**
     * Docker responds to an inspection only when the container has finished starting or stopping,
     * so an endpoint is stale if it is still listed afterwards. Returns false if it has to wait.
     */
    private boolean removeIfStale(DockerNetwork network, String key, String name)
            throws IOException {
        Optional<JsonNode> container = docker.inspect(name);
        if (container.isPresent()
                && (container.get().at("/State/Running").asBoolean()
                        || !container.get().path("Name").asText().equals("/" + name))) {
            return true;
        }
        if (!networks.endpointsWithoutContainer(network).containsKey(key)) {
            return true;
        }
        if (container.filter(StoppedContainers::isBeingRemoved).isPresent()) {
            return false;
        }
        removeEndpoint(network, name, container.map(one -> one.path("Id").asText()));
        return true;
    }

    /** Docker would accept a rename, and its write to the directory can make the removal fail. */
    private static boolean isBeingRemoved(JsonNode container) {
        return container.at("/State/Status").asText().equals("removing");
    }

    /**
     * Docker removes an endpoint by name only if that name finds no container, so a stopped one is
     * renamed for a moment.
     */
    private void removeEndpoint(DockerNetwork network, String name, Optional<String> id) {
        try {
            if (id.isPresent()) {
                rename(id.get(), name + REPAIR_SUFFIX);
            }
            networks.removeEndpoint(network, name);
            LOG.log(Level.INFO, "removed the stale endpoint {0} of {1}", name, network.name());
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "stale endpoint {0}: {1}", name, refused.getMessage());
        } finally {
            id.ifPresent(renamed -> restoreName(renamed, name));
        }
    }

    /**
     * Renames containers back if an earlier daemon, or Docker, ended between the two renames.
     *
     * @return their own names
     */
    private List<String> restoreNames() throws IOException {
        List<String> names = new ArrayList<>();
        for (JsonNode listed : networks.containersNamed(REPAIR_SUFFIX + "$")) {
            for (JsonNode entry : listed.path("Names")) {
                String current = entry.asText();
                // Names with a second slash are those of links.
                if (current.endsWith(REPAIR_SUFFIX) && current.lastIndexOf('/') == 0) {
                    String name = current.substring(1, current.length() - REPAIR_SUFFIX.length());
                    restoreName(listed.path("Id").asText(), name);
                    names.add(name);
                }
            }
        }
        return names;
    }

    /** Also while the daemon is stopping: an interrupted thread could not send the request. */
    private void restoreName(String id, String name) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (docker.inspect(id).filter(container -> !isBeingRemoved(container)).isPresent()) {
                rename(id, name);
            }
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "cannot restore the name {0}: {1}", name, refused.getMessage());
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void rename(String id, String name) throws IOException {
        docker.ask("POST", "/containers/" + id + "/rename?name=" + name, null);
    }

    private static boolean hasFailedFor(List<String> causes, JsonNode container) {
        String policy = container.path("HostConfig").path("RestartPolicy").path("Name").asText();
        String error = container.path("State").path("Error").asText();
        return RESTARTING.contains(policy) && causes.stream().anyMatch(error::contains);
    }

    /** Returns Docker's refusal; empty on success. */
    private String post(String path, JsonNode body, String action, JsonNode container) {
        String name = container.path("Name").asText().replaceFirst("^/", "");
        try {
            docker.ask("POST", path, body);
            LOG.log(Level.INFO, action + "ed the stopped container " + name);
            return "";
        } catch (IOException refused) {
            String reason = String.valueOf(refused.getMessage());
            LOG.log(Level.WARNING, "cannot " + action + " container " + name + ": " + reason);
            return reason;
        }
    }
}
