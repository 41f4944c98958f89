package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The fields of {@code docker inspect} that decide whether and how a container is attached.
 *
 * @param id 64 hex digits
 * @param name without the leading slash
 * @param pid of its init process; 0 if it is not running
 * @param hasOwnNetwork whether it has its own network namespace
 * @param waitMountPoint where its entrypoint runs the {@link WaitProgram}; empty if it does not
 * @param hasHostsFile whether Docker manages its {@code /etc/hosts}
 * @param weaveCidr the unparsed value of {@code WEAVE_CIDR}
 */
record InspectedContainer(
        String id,
        String name,
        long pid,
        boolean hasOwnNetwork,
        Optional<String> waitMountPoint,
        boolean hasHostsFile,
        Optional<String> weaveCidr) {
    static InspectedContainer of(JsonNode inspected) {
        JsonNode configuration = inspected.path("Config");
        return new InspectedContainer(
                inspected.path("Id").asText(),
                inspected.path("Name").asText().replaceFirst("^/", ""),
                inspected.path("State").path("Pid").asLong(),
                hasOwnNetwork(inspected.path("HostConfig")),
                WaitProgram.mountPointIn(configuration.path("Entrypoint")),
                !inspected.path("HostsPath").asText("").isEmpty(),
                WeaveCidr.textIn(configuration));
    }

    /** Whether its command starts only after it is attached. */
    boolean isWaiting() {
        return waitMountPoint.isPresent();
    }

    /** False if a container shares the network namespace of the host or another container. */
    static boolean hasOwnNetwork(JsonNode hostConfig) {
        String network = hostConfig.path("NetworkMode").asText();
        return !network.equals("host") && !network.startsWith("container:");
    }
}
