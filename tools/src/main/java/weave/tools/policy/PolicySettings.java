package weave.tools.policy;

import java.nio.file.Path;
import java.util.Optional;
import weave.tools.policy.source.ResolverSettings;

/**
 * The validated network policy flags.
 *
 * @param file the policy file, if any
 * @param ofNetwork whether the network's policy is enforced; excludes the file and the cluster
 * @param ofCluster whether the Kubernetes cluster's policies are enforced
 * @param sources how source addresses are verified while policy is on
 * @param selectsPodsOnly whether the peer selectors of the cluster's policies match only its pods
 * @param resolvers whose answers count for rules with domain names
 */
public record PolicySettings(
        Optional<Path> file,
        boolean ofNetwork,
        boolean ofCluster,
        SourceRules sources,
        boolean selectsPodsOnly,
        ResolverSettings resolvers) {
    /** Whether network policy is enabled. */
    public boolean isOn() {
        return file.isPresent() || ofNetwork || ofCluster;
    }
}
