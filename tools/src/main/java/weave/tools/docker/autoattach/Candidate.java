package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A container as Docker has it, as far as that decides whether it is attached.
 *
 * @param id 64 hex digits
 * @param name without a slash before it
 * @param pid of its first process; 0 if it does not run
 * @param isApart whether it has a network namespace of its own
 * @param isWaiting whether its program begins only when it is attached
 * @param hasHostsFile whether Docker keeps its {@code /etc/hosts}
 * @param wish the text of {@code WEAVE_CIDR}; empty if it has none
 */
record Candidate(
        String id,
        String name,
        long pid,
        boolean isApart,
        boolean isWaiting,
        boolean hasHostsFile,
        Optional<String> wish) {
    /**
     * @param inspected what Docker tells of it
     */
    static Candidate of(JsonNode inspected) {
        JsonNode configuration = inspected.path("Config");
        return new Candidate(
                inspected.path("Id").asText(),
                inspected.path("Name").asText().replaceFirst("^/", ""),
                inspected.path("State").path("Pid").asLong(),
                isApart(inspected.path("HostConfig")),
                WaitProgram.isIn(configuration.path("Entrypoint")),
                !inspected.path("HostsPath").asText("").isEmpty(),
                Wish.textIn(configuration));
    }

    /** Whether a container is not in the network of its host, or of another container. */
    static boolean isApart(JsonNode hostConfig) {
        String network = hostConfig.path("NetworkMode").asText();
        return !network.equals("host") && !network.startsWith("container:");
    }
}
