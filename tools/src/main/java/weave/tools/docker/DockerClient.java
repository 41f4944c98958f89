package weave.tools.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.RuntimeContainer.Endpoint;

/**
 * Asks Docker, or Podman's service, which answers like it. Each path begins with the newest version
 * of the API that the other side has, so no version of Docker is too new or too old; it is asked
 * every time, as Docker may have been replaced since.
 */
public final class DockerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int NOT_FOUND = 404;
    private static final String JSON = "application/json";

    /** What Docker and Podman call a container that does not run. */
    private static final Set<String> STOPPED =
            Set.of("created", "configured", "initialized", "exited", "stopped", "dead", "removing");

    /** Podman's words stand beside Docker's: {@code died} until 4.0, {@code remove} in all. */
    private static final String EVENTS =
            "{\"type\":[\"container\",\"network\"],"
                    + "\"event\":[\"start\",\"die\",\"died\",\"destroy\",\"remove\",\"rename\","
                    + "\"create\",\"connect\",\"disconnect\"]}";

    private final HttpAddress address;
    private final BareHttp http;
    private final ObjectMapper json = new ObjectMapper();

    /** Whether each network is internal, by its id; Docker never changes that. */
    private final Map<String, Boolean> internalNetworks = new ConcurrentHashMap<>();

    public DockerClient(HttpAddress address) {
        this.address = address;
        this.http = new BareHttp(address, TIMEOUT);
    }

    /**
     * Looks a container up by its id, the beginning of its id, or its name.
     *
     * @return empty if there is none
     * @throws IOException if Docker does not answer; the message is one line
     */
    public Optional<RuntimeContainer> container(String idOrName) throws IOException {
        Optional<JsonNode> found = inspect(idOrName);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Set<String> internal = new HashSet<>();
        for (JsonNode endpoint : ContainerParser.networks(found.get())) {
            String network = endpoint.path("NetworkID").asText();
            if (!network.isEmpty() && isInternal(network)) {
                internal.add(network);
            }
        }
        return Optional.of(ContainerParser.parse(found.get(), internal));
    }

    private boolean isInternal(String network) throws IOException {
        Boolean known = internalNetworks.get(network);
        if (known == null) {
            known = network(network).map(one -> one.path("Internal").asBoolean()).orElse(false);
            internalNetworks.put(network, known);
        }
        return known;
    }

    /** The same as all that Docker tells. */
    public Optional<JsonNode> inspect(String idOrName) throws IOException {
        return find("/containers/" + URLEncoder.encode(idOrName, StandardCharsets.UTF_8) + "/json");
    }

    /**
     * All that Docker tells of an image.
     *
     * @param reference its id or name, with a tag or a digest
     * @return empty if this host has none
     * @throws IOException if Docker does not answer; the message is one line
     */
    public Optional<JsonNode> image(String reference) throws IOException {
        // The one name whose slashes Docker wants to see.
        String encoded = URLEncoder.encode(reference, StandardCharsets.UTF_8).replace("%2F", "/");
        return find("/images/" + encoded + "/json");
    }

    /**
     * All that Docker tells of a network.
     *
     * @param reference its id or name
     * @return empty if it has none
     * @throws IOException if Docker does not answer; the message is one line
     */
    public Optional<JsonNode> network(String reference) throws IOException {
        return find("/networks/" + URLEncoder.encode(reference, StandardCharsets.UTF_8));
    }

    private Optional<JsonNode> find(String path) throws IOException {
        BareHttp.Reply reply = http.exchange("GET", versioned(path), "");
        return reply.status() == NOT_FOUND ? Optional.empty() : Optional.of(parsed(reply));
    }

    /**
     * A container in Docker's list.
     *
     * @param names its own, and those by which it is linked, each with a leading slash
     * @param endpoints the ids of its network endpoints, which are new after each start
     */
    record Summary(String id, boolean isRunning, Set<String> names, Set<String> endpoints) {
        /** Whether a running container has not changed since it was inspected. */
        boolean matches(RuntimeContainer known) {
            Set<String> inspected =
                    known.endpoints().stream().map(Endpoint::id).collect(Collectors.toSet());
            return isRunning && names.contains("/" + known.name()) && endpoints.equals(inspected);
        }
    }

    /** All containers; one that Docker is restarting counts as running. */
    List<Summary> list() throws IOException {
        List<Summary> all = new ArrayList<>();
        JsonNode listed = ask("GET", "/containers/json?all=true", null);
        if (!listed.isArray()) {
            throw new IOException("the server at " + address + " sent no list of containers");
        }
        for (JsonNode one : listed) {
            Set<String> names = new HashSet<>();
            one.path("Names").forEach(name -> names.add(name.asText()));
            Set<String> endpoints = new HashSet<>();
            ContainerParser.networks(one)
                    .forEach(network -> endpoints.add(network.path("EndpointID").asText()));
            boolean isStopped = STOPPED.contains(one.path("State").asText());
            all.add(new Summary(one.path("Id").asText(), !isStopped, names, endpoints));
        }
        return all;
    }

    /**
     * Asks anything.
     *
     * @param path without a version
     * @param body {@code null} for none
     * @throws IOException if Docker does not answer, or refuses; the message is one line
     */
    public JsonNode ask(String method, String path, JsonNode body) throws IOException {
        byte[] bytes = body == null ? new byte[0] : json.writeValueAsBytes(body);
        return parsed(http.exchange(method, versioned(path), JSON, bytes));
    }

    private String versioned(String path) throws IOException {
        return http.exchange("GET", "/_ping", "")
                .header("Api-Version")
                .filter(version -> version.matches("[0-9]+\\.[0-9]+"))
                .map(version -> "/v" + version + path)
                .orElse(path);
    }

    /** What becomes of containers. */
    interface Events {
        /** From now on nothing is missed. */
        void begun();

        void started(String id);

        void died(String id);

        /** It is removed. */
        void destroyed(String id);

        /** It was renamed, or connected to or disconnected from a network. */
        default void changed(String id) {}

        /** A network was created or removed. */
        default void networksChanged() {}
    }

    /**
     * Tells what becomes of containers, as long as Docker does. Interrupting the thread ends that.
     *
     * @throws IOException if Docker does not answer; the message is one line
     */
    void follow(Events events) throws IOException {
        // Asked for again and again where there is no Docker: so that costs next to nothing.
        if (address instanceof HttpAddress.Unix(Path path) && Files.notExists(path)) {
            throw new IOException("there is no " + path);
        }
        String path = "/events?filters=" + URLEncoder.encode(EVENTS, StandardCharsets.UTF_8);
        int status = http.follow(versioned(path), events::begun, line -> tell(line, events));
        throw new IOException("Docker ended its events, status " + status);
    }

    private void tell(String line, Events events) {
        JsonNode event;
        try {
            event = json.readTree(line);
        } catch (JsonProcessingException _) {
            // No event.
            return;
        }
        String id = event.path("Actor").path("ID").asText();
        String container = event.path("Actor").path("Attributes").path("container").asText();
        boolean isOfNetwork = event.path("Type").asText().equals("network");
        switch ((isOfNetwork ? "network " : "") + event.path("Action").asText()) {
            case "start" -> events.started(id);
            case "die", "died" -> events.died(id);
            case "destroy", "remove" -> events.destroyed(id);
            case "rename" -> events.changed(id);
            // Podman names the container as the actor.
            case "network connect", "network disconnect" ->
                    events.changed(container.isEmpty() ? id : container);
            case "network create", "network destroy", "network remove" -> {
                internalNetworks.remove(id);
                events.networksChanged();
            }
            default -> {}
        }
    }

    private JsonNode parsed(BareHttp.Reply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException("Docker: " + message(reply.body()));
        }
        try {
            return json.readTree(reply.body());
        } catch (JsonProcessingException e) {
            throw new IOException("what answers at " + address + " is not Docker", e);
        }
    }

    /** Docker says {@code {"message":"…"}}. */
    private String message(String body) {
        try {
            return json.readTree(body).path("message").asText(body).replaceAll("\\s+", " ");
        } catch (JsonProcessingException e) {
            return body.replaceAll("\\s+", " ");
        }
    }

    @Override
    public String toString() {
        return "Docker at " + address;
    }
}
