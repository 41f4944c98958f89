package weave.tools.datapath;

import java.util.Map;
import java.util.function.LongSupplier;
import weave.linux.bpf.BpfProgram;
import weave.tools.support.task.Scheduler;

/** The daemon's bridge bypass, as the rest of the daemon sees it. */
public interface NodeBypass extends AutoCloseable {
    /** The label of the status line that says how containers reach other hosts. */
    String CONTAINERS = "Containers";

    /** The paths that frames take and why, by the labels that status shows. */
    Map<String, String> paths();

    /** The verdict on the netfilter rules. */
    BypassState state();

    /**
     * Sets the endpoint program for frames that are delivered past a container's port. The caller
     * holds the enforcer's lock, so this must not wait for anything that sets the {@link #state}.
     */
    void guardBy(BpfProgram guard);

    /** Releases that program, before it is closed. */
    void removeGuard();

    /** Has the ports inspected soon, as endpoint programs were attached or removed. */
    void guardsChanged();

    /** Starts a bypass that runs on demand as if there were traffic. May block. */
    default void wake() {}

    /** Starts a bypass that runs on demand, and keeps it running without traffic. May block. */
    default void keepRunning() {}

    /**
     * Lets a bypass that runs on demand see the traffic.
     *
     * @param frames how many frames user space has carried so far
     * @return ends the calls of {@code frames}
     */
    default AutoCloseable follow(Scheduler scheduler, LongSupplier frames) {
        return () -> {};
    }

    @Override
    void close();
}
