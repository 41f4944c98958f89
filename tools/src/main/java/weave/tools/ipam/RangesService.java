package weave.tools.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.support.OperatorCommand;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Passes this host's address ranges to an operator's command. One task polls the ranges and runs
 * the command, so runs never overlap, and changes during a run are coalesced into the next.
 */
public final class RangesService implements Service {
    public static final String NAME = "ranges";

    private static final Logger LOG = System.getLogger("weaved.ipam");
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    /** {@code weave reset} waits 30 s for the daemon to exit. */
    private static final Duration WITHDRAW_WAIT = Duration.ofSeconds(20);

    private final Callable<Optional<List<Cidr>>> ranges;
    private final BooleanSupplier hasLeft;
    private final Executor loop;
    private final RangesPublisher publisher;
    private final Task task = new Task(NAME, this::poll).every(POLL);
    private final CountDownLatch withdrawn = new CountDownLatch(1);

    /**
     * @param ranges called on the loop; absent while they are unknown
     * @param hasLeft whether this host has given them up
     */
    RangesService(
            RangesSettings settings,
            Callable<Optional<List<Cidr>>> ranges,
            BooleanSupplier hasLeft,
            Executor loop) {
        this.ranges = ranges;
        this.hasLeft = hasLeft;
        this.loop = loop;
        var command = new OperatorCommand(settings.program(), OperatorCommand.TIMEOUT);
        this.publisher = new RangesPublisher(command, settings.interval(), System::nanoTime);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void begin(Scheduler scheduler) {
        scheduler.add(task);
    }

    private void poll() throws ExecutionException, InterruptedException {
        publisher.checkProgram();
        // Read first: a list from before the host left must not count as the withdrawal.
        boolean isFinal = hasLeft.getAsBoolean();
        FutureTask<Optional<List<Cidr>>> query = new FutureTask<>(ranges);
        loop.execute(query);

        Optional<List<Cidr>> current = query.get();
        boolean isDone = current.isEmpty() || publisher.publish(current.get());
        if (isFinal && isDone) {
            withdrawn.countDown();
        }
    }

    @Override
    public List<Finding> findings() {
        return publisher.finding().stream().toList();
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(publisher.metrics());
    }

    /** After a reset no daemon will retry, so this one waits for the run with the empty list. */
    @Override
    public void retire() {
        try {
            if (hasLeft.getAsBoolean()
                    && !withdrawn.await(WITHDRAW_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(
                        Level.WARNING,
                        RangesOptions.COMMAND
                                + " has not withdrawn this host's routes: run it without"
                                + " arguments");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits briefly, so that a running command is killed before the daemon exits. */
    @Override
    public void close() {
        task.close(CLOSE_WAIT);
    }
}
