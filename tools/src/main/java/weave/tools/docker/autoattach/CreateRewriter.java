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
 * Rewrites the create request of a container that will be attached: its command waits for the
 * interface, it gets a host name, and it uses this daemon as its DNS server.
 */
final class CreateRewriter {
    private static final Set<String> USUAL_NETWORKS = Set.of("", "default", "bridge", "none");

    private final ProxySettings settings;
    private final DockerClient docker;
    private final WaitMount waitMount;
    private final HostnameAssigner hostnames;
    private final Optional<String> domain;
    private final Supplier<Optional<String>> nameServer;
    private final Set<String> drivers;

    /**
     * @param domain the DNS domain with its trailing dot; empty if DNS is disabled
     * @param nameServer the DNS server's address; empty if containers cannot reach it
     * @param drivers the Docker network drivers that this daemon provides
     */
    CreateRewriter(
            ProxySettings settings,
            DockerClient docker,
            WaitMount waitMount,
            Optional<String> domain,
            Supplier<Optional<String>> nameServer,
            Set<String> drivers) {
        this.settings = settings;
        this.docker = docker;
        this.waitMount = waitMount;
        this.hostnames = new HostnameAssigner(settings, domain);
        this.domain = domain;
        this.nameServer = nameServer;
        this.drivers = drivers;
    }

    /**
     * Rewrites a request in place, if the container will be attached.
     *
     * @param name of the container; empty if Docker will generate one
     * @throws IllegalArgumentException if the request is invalid; the message is one line
     * @throws IOException if Docker does not respond; the message is one line
     */
    void rewrite(String name, ObjectNode request) throws IOException {
        if (!InspectedContainer.hasOwnNetwork(request.path("HostConfig"))) {
            return;
        }
        Optional<JsonNode> image = docker.image(request.path("Image").asText());
        if (image.isEmpty()) {
            // Docker reports the missing image; the client pulls it and retries.
            return;
        }
        JsonNode imageConfig = image.get().path("Config");
        Optional<String> cidr = WeaveCidr.textIn(request, imageConfig);
        boolean isAttached =
                cidr.isPresent()
                        ? WeaveCidr.parse(cidr.get()).isAttached()
                        : settings.attachesByDefault()
                                && !usesOurDriver(request.path("HostConfig"));
        if (!isAttached) {
            removeWaitProgram(request, imageConfig);
        } else if (addWaitProgram(request, imageConfig)) {
            hostnames.addTo(request, name);
            if (settings.usesDns() && domain.isPresent()) {
                nameServer.get().ifPresent(server -> configureDns(request, server, domain.get()));
            }
        }
    }

    /** Whether Docker will attach the container through the network plugin. */
    private boolean usesOurDriver(JsonNode hostConfig) throws IOException {
        String network = hostConfig.path("NetworkMode").asText("");
        return !drivers.isEmpty()
                && !USUAL_NETWORKS.contains(network)
                && docker.network(network)
                        .filter(found -> drivers.contains(found.path("Driver").asText()))
                        .isPresent();
    }

    /**
     * The effective entrypoint and command, by Docker's rules: the image's command applies only
     * with the image's entrypoint, and an entrypoint of one empty string means none.
     */
    private record Command(ArrayNode entrypoint, ArrayNode arguments) {
        static Command of(JsonNode request, JsonNode image) {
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
            return new Command(isNone ? words(MissingNode.getInstance()) : entrypoint, command);
        }

        /** Docker accepts a string in place of a one-element list. */
        private static ArrayNode words(JsonNode value) {
            return value instanceof ArrayNode array
                    ? array
                    : value.isTextual()
                            ? JsonNodeFactory.instance.arrayNode().add(value)
                            : JsonNodeFactory.instance.arrayNode();
        }
    }

    /** Returns false if there is no command; Docker then rejects the request. */
    private boolean addWaitProgram(ObjectNode request, JsonNode image) throws IOException {
        Command effective = Command.of(request, image);
        if (effective.entrypoint.isEmpty() && effective.arguments.isEmpty()) {
            return false;
        }
        ArrayNode entrypoint = WaitProgram.without(effective.entrypoint);
        String mountPoint =
                waitMount.addTo(request, image, entrypoint.deepCopy().addAll(effective.arguments));
        request.set("Entrypoint", WaitProgram.before(entrypoint, mountPoint));
        request.set("Cmd", effective.arguments);
        return true;
    }

    /** An image committed without the proxy has the wait program in its entrypoint. */
    private static void removeWaitProgram(ObjectNode request, JsonNode image) {
        Command effective = Command.of(request, image);
        if (WaitProgram.isIn(effective.entrypoint)) {
            ArrayNode entrypoint = WaitProgram.without(effective.entrypoint);
            request.set("Entrypoint", entrypoint.isEmpty() ? entrypoint.add("") : entrypoint);
            request.set("Cmd", effective.arguments);
        }
    }

    /**
     * Keeps servers and search domains that the user has set. A container with a qualified host
     * name gets the search domain ".", so that its resolver searches the container's own domain;
     * the DNS server looks up single-label names in its domain anyway.
     */
    private static void configureDns(ObjectNode request, String server, String domain) {
        ObjectNode host = hostConfig(request);
        if (host.path("Dns").isEmpty()) {
            host.putArray("Dns").add(server);
            if (host.path("DnsSearch").isEmpty()) {
                host.putArray("DnsSearch")
                        .add(HostnameAssigner.isQualified(request) ? "." : domain);
            }
        }
    }

    static ObjectNode hostConfig(ObjectNode request) {
        return request.path("HostConfig") instanceof ObjectNode present
                ? present
                : request.putObject("HostConfig");
    }
}
