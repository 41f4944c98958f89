package weave.tools.workload.registry;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The host's container runtime: Docker, or Podman's service. Any thread may call it. */
public interface ContainerRuntime {
    /**
     * Looks a container up by its id, a prefix of its id, or its name. Blocks.
     *
     * @return empty if there is none
     * @throws IOException if the runtime does not respond; the message is one line
     */
    Optional<RuntimeContainer> container(String idOrName) throws IOException;

    /** Adds a listener, which first receives a full comparison and so misses nothing. */
    void subscribe(Listener listener);

    /**
     * Receives changes, whether an event reported them or a comparison found them. A change may be
     * reported twice. Calls about one container are in order, and concurrent with those about
     * others. They may block briefly.
     */
    interface Listener {
        /** The container runs. A full comparison reports this for every running container. */
        default void started(String id) {}

        /** The container has stopped, and may be started again. */
        default void died(String id) {}

        /** The container was removed. */
        default void destroyed(String id) {}

        /** The current state of a running container; it may be the same as before. */
        default void updated(RuntimeContainer container) {}

        /**
         * A full comparison begins, after subscribing or reconnecting.
         *
         * @param running for each of the runtime's containers, whether it runs
         */
        default void listed(Map<String, Boolean> running) {}

        /** A comparison has ended. One also follows the creation or removal of a network. */
        default void reconciled(boolean isFull) {}
    }
}
