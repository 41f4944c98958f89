package weave.tools.ipam;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.OperatorCommand;

/** Runs the ranges command when it is due. One thread publishes; any thread may read. */
final class RangesPublisher {
    private static final Logger LOG = System.getLogger("weaved.ipam");
    private static final Duration RETRY_FIRST = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    private final OperatorCommand command;
    private final Duration interval;
    private final LongSupplier clockNanos;
    private final String label;
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    private Optional<List<Cidr>> lastAttempt = Optional.empty();
    private Duration retry = RETRY_FIRST;
    private long dueNanos;
    private volatile Optional<String> failure = Optional.empty();

    RangesPublisher(OperatorCommand command, Duration interval, LongSupplier clockNanos) {
        this.command = command;
        this.interval = interval;
        this.clockNanos = clockNanos;
        this.label = RangesOptions.COMMAND + "=" + command.program();
    }

    /**
     * Runs the command if the list has changed, or if a retry or a periodic run is due.
     *
     * @return whether the latest run, which had this list, succeeded
     */
    boolean publish(List<Cidr> ranges) throws InterruptedException {
        boolean isNew = !lastAttempt.equals(Optional.of(ranges));
        if (isNew) {
            lastAttempt = Optional.of(ranges);
            retry = RETRY_FIRST;
        }
        if (isNew || clockNanos.getAsLong() - dueNanos >= 0) {
            List<String> arguments = ranges.stream().map(Cidr::toString).toList();
            try {
                command.run(arguments);
                succeed(ranges, isNew);
            } catch (IOException e) {
                fail(e.getMessage(), arguments, isNew);
            }
        }
        return failure.isEmpty();
    }

    /** Reports a wrong path before the first run, for which a new network may wait long. */
    void checkProgram() {
        if (lastAttempt.isEmpty()) {
            boolean canRun =
                    Files.isRegularFile(command.program()) && Files.isExecutable(command.program());
            failure = canRun ? Optional.empty() : Optional.of(message("not an executable file"));
        }
    }

    private void succeed(List<Cidr> ranges, boolean isNew) {
        if (isNew || failure.isPresent()) {
            LOG.log(Level.INFO, message("ranges published: " + ranges.size()));
        }
        successes.incrementAndGet();
        failure = Optional.empty();
        dueNanos = clockNanos.getAsLong() + interval.toNanos();
        retry = RETRY_FIRST;
    }

    private void fail(String reason, List<String> arguments, boolean isNew) {
        String message = message(reason);
        if (isNew || !failure.equals(Optional.of(message))) {
            LOG.log(
                    Level.WARNING,
                    message
                            + "; retrying with the arguments ["
                            + String.join(" ", arguments)
                            + "]");
        }
        failures.incrementAndGet();
        failure = Optional.of(message);
        dueNanos = clockNanos.getAsLong() + retry.toNanos();
        retry = Collections.min(List.of(retry.multipliedBy(2), interval, RETRY_MAX));
    }

    private String message(String text) {
        return (label + ": " + text).replaceAll("\\p{Cntrl}", "?");
    }

    Optional<Finding> finding() {
        String remedy =
                "fix the command. Test it with the arguments from the log: without any, it"
                        + " withdraws this host's routes";
        return failure.map(message ->
                Finding.warn(
                        Reasons.RANGES_COMMAND_FAILING, RangesOptions.COMMAND, message, remedy));
    }

    RangesMetrics metrics() {
        return new RangesMetrics(successes::get, failures::get);
    }
}
