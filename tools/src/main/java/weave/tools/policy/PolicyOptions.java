package weave.tools.policy;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.policy.network.NetworkSource;
import weave.tools.policy.report.OutsiderFindings;
import weave.tools.policy.source.ResolverSettings;

/** The flags about network policy, as they were given. */
public final class PolicyOptions implements FlagGroup<PolicySettings> {
    @Option(
            names = "--policy",
            paramLabel = "<file>",
            description = "Enforce the network policies in this file; reloaded on change.")
    String file;

    @Option(
            names = NetworkSource.FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Enforce the members' shared policy, set by weave policy apply;"
                            + " attach no container until this host has that policy. Excludes"
                            + " --policy.")
    boolean ofNetwork;

    @Option(
            names = "--expect-npc",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "With --kubernetes, enforce the cluster's network policies.")
    boolean ofCluster;

    @Option(
            names = SourceRules.STRICT_FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "With policy, containers may send only from their own IP and MAC addresses.")
    boolean isStrict;

    @Option(
            names = SourceRules.EXEMPT_FLAG,
            paramLabel = "<list>",
            description =
                    "Routers that may send from any address, as [<namespace>/]<name> or"
                            + " port:<interface>; * is a wildcard.")
    List<String> exempt = new ArrayList<>();

    @Option(
            names = OutsiderFindings.FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Make the from and to selectors of the cluster's policies match"
                            + " only the cluster's pods, not other containers in the mesh.")
    boolean selectsPodsOnly;

    @Option(
            names = ResolverSettings.FLAG,
            paramLabel = "<list>",
            description =
                    "DNS servers trusted for domainNames rules: addresses, <namespace>/<service>,"
                            + " cluster or weave. [cluster,weave]")
    List<String> resolvers = new ArrayList<>();

    @Option(
            names = ResolverSettings.GRACE_FLAG,
            paramLabel = "<time>",
            description =
                    "How long domainNames rules allow an address after its TTL, 1s to 1h. [1m]")
    String grace;

    @Override
    public PolicySettings settings(NodeConfig node, Environment environment) {
        String accepted = "the path of a file";
        if (file != null && file.isBlank()) {
            throw Arguments.wrong("--policy", file, accepted);
        }
        if (ofNetwork && file != null) {
            throw new UsageException(
                    NetworkSource.FLAG
                            + ": cannot be combined with --policy, whose rules it would widen;"
                            + " remove one of them");
        }
        if (ofNetwork && node.isKubernetesNode()) {
            throw new UsageException(
                    NetworkSource.FLAG
                            + ": cannot be combined with --kubernetes; use --expect-npc");
        }
        // Weave Net's scripts pass --expect-npc without --kubernetes.
        return new PolicySettings(
                Arguments.path("--policy", file, accepted),
                ofNetwork,
                ofCluster && node.isKubernetesNode(),
                SourceRules.parse(isStrict, exempt),
                selectsPodsOnly,
                ResolverSettings.parse(resolvers, grace));
    }
}
