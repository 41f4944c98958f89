package weave.tools.workload.registry;

import java.nio.file.Path;

/**
 * Receives early notice of Docker endpoints from the network driver. The registry has Docker's
 * record only after a container has started, and by then its first packets may have been sent.
 */
public interface EndpointListener {
    /** Ignores all endpoints. */
    EndpointListener NONE = new EndpointListener() {};

    /**
     * Docker is about to move an endpoint into a container. It waits for this call, so the call
     * must not inspect the container.
     *
     * @param sandbox the container's network namespace; it may not exist yet
     * @param isInternal whether the network was created with {@code --internal}
     */
    default void joining(String endpointId, Path sandbox, boolean isInternal) {}

    /** Docker has deleted an endpoint. */
    default void deleted(String endpointId) {}
}
