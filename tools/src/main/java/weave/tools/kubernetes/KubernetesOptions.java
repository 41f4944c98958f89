package weave.tools.kubernetes;

import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about Kubernetes, as they were given. */
public final class KubernetesOptions implements FlagGroup<Optional<KubernetesSettings>> {
    @Option(
            names = "--kubernetes",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Run on a Kubernetes node: discover the other nodes from the API server and"
                            + " connect to them as peers.")
    public boolean isOn;

    @Option(
            names = "--kubeconfig",
            paramLabel = "<file>",
            description =
                    "Kubeconfig file with the Kubernetes API server's address and credentials. [the"
                            + " pod's service account]")
    String kubeconfig;

    @Option(
            names = "--reclaim-after",
            paramLabel = "<time>",
            description =
                    "Timeout after which peers reclaim the IP address ranges of a Kubernetes node"
                            + " that is unreachable but not deleted. [never]")
    String reclaimAfter;

    @Option(
            names = "--cluster-safeguards",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Apply the security flags recorded in the Kubernetes ConfigMap weave-net when"
                            + " the cluster was first installed. Flags given here override them.")
    boolean hasSafeguards;

    @Override
    public Optional<KubernetesSettings> settings(NodeConfig node, Environment environment) {
        return KubernetesArguments.kubernetes(this, environment);
    }
}
