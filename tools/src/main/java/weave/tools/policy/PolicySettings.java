package weave.tools.policy;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What the flags say about network policy.
 *
 * @param file with policies; empty without one
 * @param ofCluster whether those of the Kubernetes cluster count
 */
public record PolicySettings(Optional<Path> file, boolean ofCluster) {
    /** Whether anything is enforced. */
    public boolean isOn() {
        return file.isPresent() || ofCluster;
    }
}
