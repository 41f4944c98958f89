package weave.tools.policy;

import java.util.ArrayList;
import java.util.List;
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

    @Option(
            names = SourceRules.STRICT_FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "With network policy: a container may send only from its own IP and MAC"
                            + " addresses. [it may also use addresses without a known owner]")
    boolean isStrict;

    @Option(
            names = SourceRules.EXEMPT_FLAG,
            paramLabel = "<list>",
            description =
                    "With network policy: routers and VRRP members that may send from any address,"
                            + " as <name> or <namespace>/<name>; * is a wildcard. [none]")
    List<String> exempt = new ArrayList<>();

    @Option(
            names = OutsiderFindings.FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "With --expect-npc: the from and to selectors of the cluster's policies match"
                            + " only its own pods. [they match other containers of the mesh too]")
    boolean selectsPodsOnly;

    @Option(
            names = ResolverSettings.FLAG,
            paramLabel = "<list>",
            description =
                    "DNS servers whose answers count for domainNames rules: addresses,"
                            + " <namespace>/<service>, cluster (its DNS) and weave (this daemon's)."
                            + " [cluster,weave]")
    List<String> resolvers = new ArrayList<>();

    @Option(
            names = ResolverSettings.GRACE_FLAG,
            paramLabel = "<time>",
            description =
                    "How long a domainNames rule allows an address after its TTL, from 1s to 1h."
                            + " [1m]")
    String grace;

    @Override
    public PolicySettings settings(NodeConfig node, Environment environment) {
        String accepted = "the path of a file";
        if (file != null && file.isBlank()) {
            throw Arguments.wrong("--policy", file, accepted);
        }
        // Weave Net's scripts pass --expect-npc without --kubernetes.
        return new PolicySettings(
                Arguments.path("--policy", file, accepted),
                ofCluster && node.isKubernetesNode(),
                SourceRules.parse(isStrict, exempt),
                selectsPodsOnly,
                ResolverSettings.parse(resolvers, grace));
    }
}
