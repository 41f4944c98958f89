package weave.tools.workload;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Reconciles what the daemon knows about ports with the host, after links or addresses have
 * changed. It is the only detector of vanished ports. Release, repair and discovery are separate
 * tasks, because Docker, iptables or the peers may block one of them. Thread-safe.
 */
public final class PortReconciler implements AutoCloseable {
    /** Lets a runtime finish with a port, and report it itself. */
    static final Duration DELAY = Duration.ofSeconds(2);

    static final Duration RETRY = Duration.ofSeconds(5);

    /** For what an owner learns without a change of the host. */
    static final Duration RESYNC = Duration.ofSeconds(30);

    private final HostState host;
    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private final List<Task> repairs = new CopyOnWriteArrayList<>();
    private final List<Watch> owners = new CopyOnWriteArrayList<>();
    private final Task release = new Task("port release", this::release);
    private final Task discovery = new Task("port discovery", this::discover);
    private volatile Scheduler scheduler;
    private volatile BooleanSupplier scan;

    /** An owner's registration. */
    public interface Watch extends AutoCloseable {
        /** Checks this owner's ports now, on the calling thread. */
        void check();

        @Override
        void close();
    }

    public PortReconciler(HostState host) {
        this.host = host;
    }

    /** Starts to release. Owners may be added before and after this. */
    void begin(Scheduler scheduler) {
        this.scheduler = scheduler;
        host.onChange(this::changed);
        add(release);
    }

    /**
     * Adds an owner of something that ends with a port, such as an address.
     *
     * @param known the owner's current items
     * @param portOf finds an item's port
     * @param vanished called for each item without a port, again until it is no longer known
     */
    public <T> Watch watch(
            Supplier<? extends Collection<T>> known,
            BiFunction<HostSnapshot, T, Optional<Link>> portOf,
            Consumer<T> vanished) {
        Watch watch =
                new Watch() {
                    @Override
                    public void check() {
                        // Read first: a port that is added meanwhile may be missing from the
                        // snapshot.
                        List<T> items = List.copyOf(known.get());
                        HostSnapshot now = host.snapshot();
                        for (T item : items) {
                            if (portOf.apply(now, item).isEmpty()) {
                                release.triggerAfter(RETRY);
                                vanished.accept(item);
                            }
                        }
                    }

                    @Override
                    public void close() {
                        owners.remove(this);
                    }
                };
        owners.add(watch);
        return watch;
    }

    /** An owner that fails does not keep the others from releasing. */
    private void release() {
        RuntimeException failure = null;
        for (Watch owner : owners) {
            try {
                owner.check();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Adds a repair that runs after each change, and is retried if it fails. */
    void add(String name, Task.Work repair) {
        Task task = new Task(name, repair);
        add(task);
        repairs.add(task);
    }

    /** Has the repairs run without the delay, for damage that no runtime did. Does not block. */
    public void repairNow() {
        repairs.forEach(Task::trigger);
    }

    /**
     * Starts to look for ports that no service has reported.
     *
     * @param scan returns whether all ports are identified; otherwise it is repeated, because the
     *     host is not notified of changes inside a container
     */
    void discover(BooleanSupplier scan) {
        this.scan = scan;
        add(discovery);
        discovery.trigger();
    }

    private void discover() {
        if (!scan.getAsBoolean()) {
            discovery.retryLater();
        }
    }

    private void add(Task task) {
        tasks.add(task.every(RESYNC).backoff(RETRY, RETRY));
        scheduler.add(task);
        task.triggerAfter(DELAY);
    }

    /** Has all tasks run soon. Does not block. */
    void changed() {
        tasks.forEach(task -> task.triggerAfter(DELAY));
    }

    /** Waits for the runs in progress. */
    @Override
    public void close() {
        tasks.forEach(Task::cancel);
        tasks.forEach(Task::close);
    }
}
