package weave.tools.workload.registry;

import java.util.Optional;

/** Receives the changes of a {@link WorkloadRegistry}, after its snapshot has them. */
public interface WorkloadListener {
    /**
     * A local workload appeared, changed or disappeared. Called on the reporting thread, so an
     * attach request returns only afterwards. Calls about one workload are in order, and concurrent
     * with those about others. It must not report to the registry.
     */
    default void localChanged(Optional<Workload> before, Optional<Workload> after) {}

    /** The workloads that peers announce have changed. On the control loop: it must not block. */
    default void remoteChanged() {}

    /** A local container has ended, whether or not it was attached. */
    default void containerEnded(String id) {}

    /** The registry matches the runtime, after a start or a reconnection. It may block. */
    default void runtimeSynchronized() {}
}
