package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.ProxySettings;

/**
 * What becomes of a wish for a container that is to be attached: its program waits for that, it has
 * a host name, and it asks this daemon for names.
 */
final class Creation {
    private static final Set<String> USUAL_NETWORKS = Set.of("", "default", "bridge", "none");

    private final ProxySettings settings;
    private final DockerClient docker;
    private final WaitProgram program;
    private final HostName hostName;
    private final Supplier<Optional<NameServer>> names;
    private final Set<String> drivers;

    /**
     * Whom containers ask for names.
     *
     * @param domain in which they look for names without one
     */
    record NameServer(String address, String domain) {}

    /**
     * @param names empty if nobody can be asked
     * @param drivers those of Docker's networks that are on the switch
     */
    Creation(
            ProxySettings settings,
            DockerClient docker,
            WaitProgram program,
            HostName hostName,
            Supplier<Optional<NameServer>> names,
            Set<String> drivers) {
        this.settings = settings;
        this.docker = docker;
        this.program = program;
        this.hostName = hostName;
        this.names = names;
        this.drivers = drivers;
    }

    /**
     * Changes a request, unless the container is not to be attached.
     *
     * @param name of the container; empty if Docker is to choose one
     * @throws IllegalArgumentException if {@code WEAVE_CIDR} is nonsense; the message is one line
     * @throws IOException if Docker does not answer; the message is one line
     */
    void change(String name, ObjectNode request) throws IOException {
        if (!Candidate.isApart(request.path("HostConfig"))) {
            return;
        }
        Optional<JsonNode> image = docker.image(request.path("Image").asText());
        if (image.isEmpty()) {
            // Docker says so, and the client fetches it.
            return;
        }
        JsonNode ofImage = image.get().path("Config");
        Optional<String> wish = Wish.textIn(request, ofImage);
        boolean isAttached =
                wish.isPresent()
                        ? Wish.parse(wish.get()).isAttached()
                        : settings.attachesByDefault() && !isOnSwitch(request.path("HostConfig"));
        if (!isAttached) {
            haveNobodyWait(request, ofImage);
        } else if (haveWait(request, ofImage)) {
            hostName.addTo(request, name);
            if (settings.usesDns()) {
                names.get().ifPresent(server -> haveAsk(request, server));
            }
        }
    }

    /** Whether Docker itself will plug the container in. */
    private boolean isOnSwitch(JsonNode hostConfig) throws IOException {
        String network = hostConfig.path("NetworkMode").asText("");
        return !drivers.isEmpty()
                && !USUAL_NETWORKS.contains(network)
                && docker.network(network)
                        .filter(found -> drivers.contains(found.path("Driver").asText()))
                        .isPresent();
    }

    /**
     * What a container runs, as Docker puts it together: the image's command goes with the image's
     * entrypoint only, and an empty word means none.
     */
    private record Run(ArrayNode entrypoint, ArrayNode command) {
        static Run of(JsonNode request, JsonNode image) {
            ArrayNode entrypoint = words(request.path("Entrypoint"));
            ArrayNode command = words(request.path("Cmd"));
            if (entrypoint.isEmpty()) {
                if (command.isEmpty()) {
                    command = words(image.path("Cmd"));
                }
                if (!request.path("Entrypoint").isArray()) {
                    entrypoint = words(image.path("Entrypoint"));
                }
            }
            boolean isNone = entrypoint.size() == 1 && entrypoint.path(0).asText().isEmpty();
            return new Run(isNone ? words(MissingNode.getInstance()) : entrypoint, command);
        }

        /** Docker takes a text for a list with one word. */
        private static ArrayNode words(JsonNode value) {
            return value instanceof ArrayNode array
                    ? array
                    : value.isTextual()
                            ? JsonNodeFactory.instance.arrayNode().add(value)
                            : JsonNodeFactory.instance.arrayNode();
        }
    }

    /** Returns whether there is anything to run; if not, Docker refuses. */
    private boolean haveWait(ObjectNode request, JsonNode image) {
        Run run = Run.of(request, image);
        if (run.entrypoint.isEmpty() && run.command.isEmpty()) {
            return false;
        }
        request.set("Entrypoint", WaitProgram.before(run.entrypoint));
        request.set("Cmd", run.command);
        ObjectNode host = hostConfig(request);
        ArrayNode binds = JsonNodeFactory.instance.arrayNode();
        for (JsonNode bind : host.path("Binds")) {
            // Somebody makes a container again by what Docker told of the last one.
            if (!WaitProgram.isMount(bind.asText())) {
                binds.add(bind);
            }
        }
        host.set("Binds", binds.add(program.mount()));
        return true;
    }

    /** An image made of a container that waited would wait, too. */
    private static void haveNobodyWait(ObjectNode request, JsonNode image) {
        Run run = Run.of(request, image);
        if (WaitProgram.isIn(run.entrypoint)) {
            ArrayNode entrypoint = WaitProgram.without(run.entrypoint);
            request.set("Entrypoint", entrypoint.isEmpty() ? entrypoint.add("") : entrypoint);
            request.set("Cmd", run.command);
        }
    }

    /** Whoever has chosen other servers, or another domain, knows why. */
    private static void haveAsk(ObjectNode request, NameServer server) {
        ObjectNode host = hostConfig(request);
        if (host.path("Dns").isEmpty()) {
            host.putArray("Dns").add(server.address);
            if (host.path("DnsSearch").isEmpty()) {
                host.putArray("DnsSearch").add(server.domain);
            }
        }
    }

    private static ObjectNode hostConfig(ObjectNode request) {
        return request.path("HostConfig") instanceof ObjectNode present
                ? present
                : request.putObject("HostConfig");
    }
}
