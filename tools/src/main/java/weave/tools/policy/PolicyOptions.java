package weave.tools.policy;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about network policy, as they were given. */
public final class PolicyOptions implements FlagGroup<PolicySettings> {
    @Option(
            names = "--policy",
            paramLabel = "<file>",
            description =
                    "Enforce the network policies in this YAML file of NetworkPolicy objects;"
                            + " reloaded when it changes. [all traffic is allowed]")
    String file;

    @Option(
            names = "--expect-npc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Enforce the Kubernetes cluster's NetworkPolicy objects. Requires"
                            + " --kubernetes.")
    boolean ofCluster;

    @Override
    public PolicySettings settings(NodeConfig node, Environment environment) {
        String accepted = "the path of a file";
        if (file != null && file.isBlank()) {
            throw Arguments.wrong("--policy", file, accepted);
        }
        // Weave Net's scripts pass --expect-npc without --kubernetes.
        return new PolicySettings(
                Arguments.path("--policy", file, accepted), ofCluster && node.isKubernetesNode());
    }
}
