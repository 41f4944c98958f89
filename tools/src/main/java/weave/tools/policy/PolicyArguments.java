package weave.tools.policy;

import java.nio.file.Path;
import java.util.Optional;
import weave.tools.daemon.config.Arguments;

/** Validates the network policy flags. */
final class PolicyArguments {
    private PolicyArguments() {}

    /**
     * @param hasCluster whether {@code --kubernetes} is set; Weave Net's scripts pass {@code
     *     --expect-npc} without it
     * @throws weave.tools.daemon.config.UsageException if a flag is invalid
     */
    static PolicySettings policy(PolicyOptions options, boolean hasCluster) {
        return new PolicySettings(file(options.file), options.ofCluster && hasCluster);
    }

    private static Optional<Path> file(String given) {
        if (given == null) {
            return Optional.empty();
        }
        if (given.isBlank() || given.indexOf('\0') >= 0) {
            throw Arguments.wrong("--policy", given, "the path of a file");
        }
        return Optional.of(Path.of(given));
    }
}
