package weave.tools.kubernetes.setup;

import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Durations;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;

/** The flags about Kubernetes, as they were given. */
public final class KubernetesOptions implements FlagGroup<Optional<KubernetesSettings>> {
    private static final String FILE = "--kubeconfig";
    private static final String RECLAIM = "--reclaim-after";

    @Option(
            names = "--kubernetes",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Get the other nodes from the API server and connect to them.")
    public boolean isOn;

    @Option(
            names = "--kubeconfig",
            paramLabel = "<file>",
            description = "The API server's address and credentials. [the pod's service account]")
    String kubeconfig;

    @Option(
            names = "--reclaim-after",
            paramLabel = "<time>",
            description =
                    "Reclaim the address ranges of a node that is unreachable for this long."
                            + " [never]")
    String reclaimAfter;

    @Option(
            names = "--cluster-safeguards",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Apply the security flags recorded at the cluster's installation, unless"
                            + " overridden.")
    boolean hasSafeguards;

    @Option(
            names = "--service-translation",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Translate ClusterIPs at each pod's port, bypassing kube-proxy. [true]")
    Boolean translatesServices;

    @Option(
            names = "--daemon-pod",
            paramLabel = "<name>",
            description =
                    "Name of this daemon's pod. With --handover, wait on standby while"
                            + " another pod's daemon runs on the node, and never take over from a"
                            + " daemon outside a pod.")
    String daemonPod;

    /** Empty without {@code --kubernetes}. */
    @Override
    public Optional<KubernetesSettings> settings(NodeConfig node, Environment environment) {
        if (!isOn) {
            if (!Arguments.isEmpty(kubeconfig)) {
                throw new UsageException(FILE + ": requires --kubernetes");
            }
            if (!Arguments.isEmpty(reclaimAfter)) {
                throw new UsageException(RECLAIM + ": requires --kubernetes");
            }
            if (hasSafeguards) {
                throw new UsageException("--cluster-safeguards: requires --kubernetes");
            }
            if (Boolean.TRUE.equals(translatesServices)) {
                throw new UsageException("--service-translation: requires --kubernetes");
            }
            if (!Arguments.isEmpty(daemonPod)) {
                throw new UsageException("--daemon-pod: requires --kubernetes");
            }
            return Optional.empty();
        }
        return Optional.of(
                new KubernetesSettings(
                        Arguments.path(FILE, kubeconfig, "a path"),
                        Optional.ofNullable(environment.variable("NODE_NAME")),
                        reclaimAfter(reclaimAfter),
                        hasSafeguards,
                        !Boolean.FALSE.equals(translatesServices),
                        Optional.ofNullable(daemonPod).filter(name -> !name.isBlank())));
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
}
