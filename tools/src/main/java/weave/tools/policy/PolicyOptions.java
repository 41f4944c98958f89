package weave.tools.policy;

import picocli.CommandLine.Option;

/** The flags about network policy, as they were given. */
public final class PolicyOptions {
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
}
