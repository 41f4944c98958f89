package weave.tools.datapath;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.kernel.attach.ProgramFault;
import weave.kernel.attach.ProgramKeeper;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.support.task.Task;

/**
 * Runs the {@link ProgramKeeper} for all of the daemon's BPF programs: when tc filters change, and
 * periodically for TCX, whose changes the kernel does not announce.
 */
final class ProgramRepair {
    /** Policy is not enforced at a port while its program is displaced. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Without TCX each new container changes several filters, and a check covers all ports. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final int PAUSE_FACTOR = 20;

    private final ProgramKeeper keeper;
    private final ProgramFaults faults;
    private final Runnable onRepair;
    private final Duration interval;
    private final AtomicBoolean haveFiltersChanged = new AtomicBoolean();
    private final Task task;

    /**
     * @param onRepair runs after a program was restored
     */
    ProgramRepair(
            HostMonitor host,
            ProgramKeeper keeper,
            ProgramFaults faults,
            int timeScale,
            Runnable onRepair) {
        this.keeper = keeper;
        this.faults = faults;
        this.onRepair = onRepair;
        interval = INTERVAL.dividedBy(timeScale);
        task =
                new Task("endpoint repair", this::check)
                        .pause(PAUSE, PAUSE_FACTOR, INTERVAL)
                        .backoff(INTERVAL, INTERVAL)
                        .failsWith("cannot check the BPF programs");
        keeper.onAttach(() -> task.triggerAfter(interval));
        host.onFiltersChange(() -> {
            haveFiltersChanged.set(true);
            task.trigger();
        });
        task.triggerAfter(interval);
    }

    Task task() {
        return task;
    }

    private void check() {
        List<ProgramFault> found = keeper.check(haveFiltersChanged.getAndSet(false));
        faults.update(found);
        if (found.stream().anyMatch(fault -> fault.obstacle().isEmpty())) {
            onRepair.run();
        }
        if (!found.isEmpty() || (keeper.hasTcx() && keeper.hasPrograms())) {
            task.triggerAfter(interval);
        }
    }
}
