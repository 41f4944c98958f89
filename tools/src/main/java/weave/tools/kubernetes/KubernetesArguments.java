package weave.tools.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;

/** What each of the flags about Kubernetes accepts. */
final class KubernetesArguments {
    private static final String FILE = "--kubeconfig";
    private static final String RECLAIM = "--reclaim-after";

    private KubernetesArguments() {}

    /**
     * @return empty if no cluster is served
     * @throws UsageException if one of them is wrong
     */
    static Optional<KubernetesSettings> kubernetes(
            KubernetesOptions options, Environment environment) {
        if (!options.isOn) {
            if (!Arguments.isEmpty(options.kubeconfig)) {
                throw new UsageException(FILE + ": want --kubernetes, too");
            }
            if (!Arguments.isEmpty(options.reclaimAfter)) {
                throw new UsageException(RECLAIM + ": want --kubernetes, too");
            }
            if (options.hasSafeguards) {
                throw new UsageException("--cluster-safeguards: want --kubernetes, too");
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

    /** Less would take the addresses of nodes that only boot. */
    private static Duration reclaimAfter(String given) {
        if (Arguments.isEmpty(given)) {
            return Duration.ZERO;
        }
        return Durations.parse(given)
                .filter(time -> time.compareTo(Duration.ofMinutes(10)) >= 0)
                .orElseThrow(() ->
                        Arguments.wrong(RECLAIM, given, "a time like 24h, 10 minutes or more"));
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
