package weave.tools.policy;

import java.nio.file.Path;
import java.util.Optional;
import weave.tools.daemon.config.Arguments;

/** What each of the flags about network policy accepts. */
final class PolicyArguments {
    private PolicyArguments() {}

    /**
     * @param hasCluster whether one is served; Weave Net's scripts say {@code --expect-npc} without
     * @throws weave.tools.daemon.config.UsageException if one of them is wrong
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
