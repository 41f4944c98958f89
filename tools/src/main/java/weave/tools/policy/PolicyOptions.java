package weave.tools.policy;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about network policy, as they were given. */
public final class PolicyOptions implements FlagGroup<PolicySettings> {
    @Option(
            names = "--policy",
            paramLabel = "<file>",
            description =
                    "Who may talk to whom: NetworkPolicy objects in YAML. Read again when it"
                            + " changes. [everybody may]")
    String file;

    @Option(
            names = "--expect-npc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "With --kubernetes: enforce the cluster's network policies.")
    boolean ofCluster;

    @Override
    public PolicySettings settings(NodeConfig node, Environment environment) {
        return PolicyArguments.policy(this, node.isKubernetesNode());
    }
}
