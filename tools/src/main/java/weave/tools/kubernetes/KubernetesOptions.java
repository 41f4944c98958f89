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
                    "Serve a node of Kubernetes: peers are its other nodes, as the API server has"
                            + " them.")
    public boolean isOn;

    @Option(
            names = "--kubeconfig",
            paramLabel = "<file>",
            description = "Where the API server is, and who asks it. [what every pod is told]")
    String kubeconfig;

    @Option(
            names = "--reclaim-after",
            paramLabel = "<time>",
            description =
                    "How long a node that is not removed may be away before the others take over"
                            + " its addresses. [for ever]")
    String reclaimAfter;

    @Option(
            names = "--cluster-safeguards",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Apply the security flags that the cluster's installation began with, as"
                            + " recorded in the ConfigMap weave-net. Flags given here override"
                            + " them.")
    boolean hasSafeguards;

    @Override
    public Optional<KubernetesSettings> settings(NodeConfig node, Environment environment) {
        return KubernetesArguments.kubernetes(this, environment);
    }
}
