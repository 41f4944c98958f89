package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.maps.TablePressure;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/**
 * The occupancy of the connection table and what a lack of room has caused, for status, metrics and
 * findings. Updated by one thread; read by any.
 */
final class ConnectionTableMonitor {

    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(30);

    /** The interval while connections find no room. */
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(5);

    /** The pause after a count is at least this many times its duration. */
    private static final int PAUSE_PER_COUNT = 20;

    /** How long the finding outlasts the last connection that found no room. */
    private static final Duration FINDING_TIME = Duration.ofMinutes(5);

    private static final String REMEDY =
            "find out whether that container leaks connections, or raise --connection-table-size";

    private final int timeScale;
    private final LongSupplier nanoTime;
    private final IntFunction<String> portName;
    private volatile Optional<ConnectionTableMetrics.Reading> reading = Optional.empty();
    private volatile List<Finding> findings = List.of();
    private Optional<Long> refusedNanos = Optional.empty();
    private Optional<Long> untrackedNanos = Optional.empty();
    private ConnectionCounts counts;
    private long countedNanos;
    private long pauseNanos;
    private String heaviest = "";

    /**
     * @param portName of an interface index
     */
    ConnectionTableMonitor(int timeScale, LongSupplier nanoTime, IntFunction<String> portName) {
        this.timeScale = timeScale;
        this.nanoTime = nanoTime;
        this.portName = portName;
    }

    /** Takes a count, whoever has asked for it. */
    synchronized void counted(ConnectionCounts now) {
        counts = now;
        countedNanos = nanoTime.getAsLong();
        heaviest = "";
    }

    /**
     * Takes the current counters.
     *
     * @param census reads the whole table; called when the last count is too old
     */
    synchronized void update(TablePressure pressure, Supplier<Optional<ConnectionCounts>> census) {
        TablePressure before =
                reading.map(ConnectionTableMetrics.Reading::pressure).orElse(TablePressure.NONE);
        long now = nanoTime.getAsLong();
        if (pressure.refused() > before.refused()) {
            refusedNanos = Optional.of(now);
        }
        if (pressure.untracked() > before.untracked()) {
            untrackedNanos = Optional.of(now);
        }
        boolean isShort = isRecent(refusedNanos) || isRecent(untrackedNanos);
        Duration interval = (isShort ? SHORT_INTERVAL : COUNT_INTERVAL).dividedBy(timeScale);
        if (counts == null || now - countedNanos >= Math.max(interval.toNanos(), pauseNanos)) {
            census.get().ifPresent(this::counted);
            pauseNanos = PAUSE_PER_COUNT * (nanoTime.getAsLong() - now);
        }
        if (counts != null) {
            reading = Optional.of(new ConnectionTableMetrics.Reading(counts, pressure));
            publish(finding());
        }
    }

    /** Logs the finding when it begins, changes its severity or ends. */
    private void publish(Optional<Finding> next) {
        if (!next.map(Finding::severity)
                .equals(findings.stream().findAny().map(Finding::severity))) {
            next.ifPresentOrElse(
                    one -> LOG.log(Level.WARNING, one.message() + "; " + one.remedy()),
                    () -> LOG.log(Level.INFO, "the connection table has room again"));
        }
        findings = next.stream().toList();
    }

    /** The programs are no longer in use. */
    synchronized void clear() {
        reading = Optional.empty();
        findings = List.of();
        refusedNanos = Optional.empty();
        untrackedNanos = Optional.empty();
        counts = null;
    }

    private boolean isRecent(Optional<Long> nanos) {
        long limit = FINDING_TIME.dividedBy(timeScale).toNanos();
        return nanos.filter(then -> nanoTime.getAsLong() - then < limit).isPresent();
    }

    private Optional<Finding> finding() {
        if (isRecent(refusedNanos)) {
            String effect = "new connections that need an entry were dropped";
            return Optional.of(
                    Finding.fail(
                            Reasons.CONNECTION_TABLE_FULL, "connections", message(effect), REMEDY));
        }
        if (isRecent(untrackedNanos)) {
            String effect = "new connections were left to netfilter";
            return Optional.of(
                    Finding.warn(
                            Reasons.CONNECTION_TABLE_FULL, "connections", message(effect), REMEDY));
        }
        if (counts.establishedEntries() > counts.capacity() / 2) {
            String effect = "the heaviest client may soon get no more";
            return Optional.of(
                    Finding.warn(
                            Reasons.CONNECTION_TABLE_FULL, "connections", message(effect), REMEDY));
        }
        return Optional.empty();
    }

    private String message(String effect) {
        if (heaviest.isEmpty()) {
            heaviest =
                    counts.established().entrySet().stream()
                            .max(Map.Entry.comparingByValue())
                            .map(port -> ", most at port " + portName.apply(port.getKey()))
                            .orElse("");
        }
        return "established connections hold %d of the connection table's %d entries%s: %s"
                .formatted(counts.establishedEntries(), counts.capacity(), heaviest, effect);
    }

    Optional<ConnectionTableMetrics.Reading> reading() {
        return reading;
    }

    List<Finding> findings() {
        return findings;
    }

    /** One line for {@code weave status dataplane}. */
    Optional<String> status() {
        return reading.map(now ->
                ("%d of %d connection entries, %d established; %d evicted; packets without"
                                + " an entry: %d left to netfilter, %d dropped%s")
                        .formatted(
                                now.counts().entries(),
                                now.counts().capacity(),
                                now.counts().establishedEntries(),
                                now.pressure().evictedFinished() + now.pressure().evictedPending(),
                                now.pressure().untracked(),
                                now.pressure().refused(),
                                now.pressure().collided() == 0
                                        ? ""
                                        : "; %d dropped for a source port in use"
                                                .formatted(now.pressure().collided())));
    }
}
