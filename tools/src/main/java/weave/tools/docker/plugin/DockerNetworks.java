package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.workload.Identity;

/** What Docker says of its networks, and the one that every host has. Calls wait for Docker. */
public final class DockerNetworks {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** For {@code docker run --network weave}. */
    private static final String NAME = "weave";

    private static final String NETWORKS = "/networks/";

    /** Policies by which Docker starts a container when it starts itself. */
    private static final Set<String> ALWAYS = Set.of("always", "unless-stopped");

    private final DockerClient docker;

    /** Whose the endpoints of a network were when Docker was last asked, by the network's id. */
    private final Map<String, Map<String, String>> containers = new HashMap<>();

    public DockerNetworks(DockerClient docker) {
        this.docker = docker;
    }

    /**
     * Makes the network of every host if it is missing.
     *
     * @param driver who serves it
     * @return what is in the way, in a line; empty if it is there
     * @throws IOException if Docker does not answer, or refuses
     */
    public Optional<String> make(String driver, Cidr subnet) throws IOException {
        Optional<JsonNode> present = find(NAME);
        if (present.isPresent()) {
            String other = present.get().path("Driver").asText();
            return other.equals(driver)
                    ? Optional.empty()
                    : Optional.of(
                            "Docker has a network "
                                    + NAME
                                    + " of the driver "
                                    + other
                                    + ": containers do not get here by --network="
                                    + NAME);
        }
        ObjectNode wanted = JsonNodeFactory.instance.objectNode();
        wanted.put("Name", NAME).put("CheckDuplicate", true).put("Driver", driver);
        wanted.putObject("Options").put("works.weave.multicast", "true");
        ObjectNode addresses = wanted.putObject("IPAM").put("Driver", driver);
        addresses.putArray("Config").addObject().put("Subnet", subnet.toString());
        docker.ask("POST", "/networks/create", wanted);
        return Optional.empty();
    }

    /**
     * Starts containers that are to run always, and that Docker has given up because their driver
     * was away when it started: it does not try that again by itself.
     *
     * @throws IOException if Docker does not answer
     */
    public void startGivenUp(String driver) throws IOException {
        for (JsonNode one : containers("{\"status\":[\"exited\",\"created\"]}")) {
            String path = "/containers/" + one.path("Id").asText();
            JsonNode container = docker.ask("GET", path + "/json", null);
            String policy =
                    container.path("HostConfig").path("RestartPolicy").path("Name").asText();
            String trouble = container.path("State").path("Error").asText();
            if (ALWAYS.contains(policy) && trouble.contains(driver)) {
                start(path, container.path("Name").asText().replaceFirst("^/", ""));
            }
        }
    }

    private void start(String path, String name) {
        try {
            docker.ask("POST", path + "/start", null);
            LOG.log(Level.INFO, "started {0}, which Docker had given up without us", name);
        } catch (IOException refused) {
            LOG.log(Level.WARNING, name + " does not start again: " + refused.getMessage());
        }
    }

    private JsonNode containers(String filter) throws IOException {
        String encoded = URLEncoder.encode(filter, StandardCharsets.UTF_8);
        return docker.ask("GET", "/containers/json?all=true&filters=" + encoded, null);
    }

    /**
     * Removes that network, unless it is another's or a container would miss it, be it a stopped
     * one.
     *
     * @throws IOException if Docker does not answer, or refuses
     */
    public void removeIfUnused(String driver) throws IOException {
        Optional<JsonNode> present = find(NAME);
        if (present.isEmpty() || !present.get().path("Driver").asText().equals(driver)) {
            return;
        }
        if (containers("{\"network\":[\"" + NAME + "\"]}").isEmpty()) {
            docker.ask("DELETE", NETWORKS + NAME, null);
        }
    }

    /**
     * Addresses that networks keep for gateways and whatever else their makers have named.
     *
     * @throws IOException if Docker does not answer, or refuses
     */
    Set<String> keptAddresses() throws IOException {
        Set<String> kept = new HashSet<>();
        for (JsonNode network : docker.ask("GET", "/networks", null)) {
            for (JsonNode subnet : network.path("IPAM").path("Config")) {
                kept.add(subnet.path("Gateway").asText());
                subnet.path("AuxiliaryAddresses").forEach(one -> kept.add(one.asText()));
            }
        }
        return kept;
    }

    private Optional<JsonNode> find(String name) throws IOException {
        for (JsonNode network : docker.ask("GET", "/networks", null)) {
            if (network.path("Name").asText().equals(name)) {
                return Optional.of(network);
            }
        }
        return Optional.empty();
    }

    /**
     * Whose an endpoint is. One answer of Docker's tells that for a whole network, and serves all
     * who wait for theirs meanwhile.
     *
     * @return the id of the container; empty if Docker does not know yet
     * @throws IOException if Docker does not answer
     */
    synchronized Optional<String> container(Endpoint endpoint) throws IOException {
        Optional<String> known = known(endpoint);
        if (known.isPresent()) {
            return known;
        }
        Map<String, String> now = new HashMap<>();
        docker.ask("GET", NETWORKS + endpoint.network(), null)
                .path("Containers")
                .properties()
                .forEach(one -> {
                    // Until a container has got its interface, Docker shows the endpoint's own id.
                    if (Identity.isContainerId(one.getKey())) {
                        now.put(one.getValue().path("EndpointID").asText(), one.getKey());
                    }
                });
        containers.put(endpoint.network(), now);
        return known(endpoint);
    }

    private Optional<String> known(Endpoint endpoint) {
        return Optional.ofNullable(
                containers.getOrDefault(endpoint.network(), Map.of()).get(endpoint.id()));
    }
}
