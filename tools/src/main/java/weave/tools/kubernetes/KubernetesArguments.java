package weave.tools.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;

/** Validates the Kubernetes flags. */
final class KubernetesArguments {
    private static final String FILE = "--kubeconfig";
    private static final String RECLAIM = "--reclaim-after";

    private KubernetesArguments() {}

    /**
     * @return empty without {@code --kubernetes}
     * @throws UsageException if a flag is invalid
     */
    static Optional<KubernetesSettings> kubernetes(
            KubernetesOptions options, Environment environment) {
        if (!options.isOn) {
            if (!Arguments.isEmpty(options.kubeconfig)) {
                throw new UsageException(FILE + ": requires --kubernetes");
            }
            if (!Arguments.isEmpty(options.reclaimAfter)) {
                throw new UsageException(RECLAIM + ": requires --kubernetes");
            }
            if (options.hasSafeguards) {
                throw new UsageException("--cluster-safeguards: requires --kubernetes");
            }
            return Optional.empty();
        }
        return Optional.of(
                new KubernetesSettings(
                        file(options.kubeconfig),
                        Optional.ofNullable(environment.variable("NODE_NAME")),
                        reclaimAfter(options.reclaimAfter),
                        options.hasSafeguards));
    }

    /** A shorter time would reclaim the addresses of nodes that are merely rebooting. */
    private static Duration reclaimAfter(String given) {
        if (Arguments.isEmpty(given)) {
            return Duration.ZERO;
        }
        return Durations.parse(given)
                .filter(time -> time.compareTo(Duration.ofMinutes(10)) >= 0)
                .orElseThrow(() ->
                        Arguments.wrong(RECLAIM, given, "a duration of at least 10m, like 24h"));
    }

    private static Optional<Path> file(String given) {
        if (Arguments.isEmpty(given)) {
            return Optional.empty();
        }
        if (given.indexOf('\0') >= 0) {
            throw Arguments.wrong(FILE, given, "a path");
        }
        return Optional.of(Path.of(given));
    }
}
