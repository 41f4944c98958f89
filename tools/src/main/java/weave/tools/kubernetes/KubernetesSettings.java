package weave.tools.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * What the flags say about Kubernetes.
 *
 * @param kubeconfig says where the API server is; empty for what every pod is told
 * @param node the name of the node that this host is; empty to find it by its addresses
 * @param reclaimAfter how long a node may be away before others take its addresses over; zero if
 *     only nodes that were removed lose them
 * @param hasSafeguards whether the cluster's installation record adds flags
 */
public record KubernetesSettings(
        Optional<Path> kubeconfig,
        Optional<String> node,
        Duration reclaimAfter,
        boolean hasSafeguards) {}
