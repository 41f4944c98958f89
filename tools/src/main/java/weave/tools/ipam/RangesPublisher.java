package weave.tools.ipam;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.findings.Finding;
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
            try {
                command.run(ranges.stream().map(Cidr::toString).toList());
                succeed(ranges, isNew);
            } catch (IOException e) {
                fail(e.getMessage());
            }
        }
        return failure.isEmpty();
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

    private void fail(String reason) {
        String message = message(reason);
        if (!failure.equals(Optional.of(message))) {
            LOG.log(Level.WARNING, message + "; retrying");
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
        String remedy = "fix the command; external routes to this host may be out of date";
        return failure.map(message ->
                Finding.warn("RangesCommandFailing", RangesOptions.COMMAND, message, remedy));
    }

    RangesMetrics metrics() {
        return new RangesMetrics(successes::get, failures::get);
    }
}
