package weave.tools.daemon;

import java.util.List;
import java.util.Optional;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricGroup;

/**
 * A part of the daemon that serves somebody: addresses, names, containers, and whatever comes to
 * live on the switch. {@link Services} decides what follows when one fails.
 *
 * <pre>
 *   made ── the mesh listens ── begin ── routes, metrics ── … addTo, trouble … ── close
 * </pre>
 */
public interface Service extends AutoCloseable {
    /** What the log and status call it. */
    String name();

    /**
     * Begins to serve. Not on the control loop: it may wait.
     *
     * @throws weave.tools.host.HostException if the operator has asked for what this host cannot
     *     do; the daemon then does not start
     */
    default void begin() {}

    /** Whether {@link #begin} may be called again after it has thrown. */
    default boolean canRetryBegin() {
        return false;
    }

    /** Waits, for seconds at most, for work that should be done before the daemon reports ready. */
    default void awaitReady() {}

    /** Adds what it answers to those who may change things on this host. */
    default void addRoutes(Routes routes) {}

    /** Adds what people may look at with a browser on this host. */
    default void addPages(Routes routes) {}

    /** Adds what monitoring systems may know, too, on pages of its own. */
    default void addNumbers(Routes routes) {}

    /** What monitoring systems may know of it. */
    default List<MetricGroup> metrics() {
        return List.of();
    }

    /** Adds what it tells of itself. On the control loop: it does not wait. */
    default Report addTo(Report report) {
        return report;
    }

    /** Why it does not serve at present, in one line; empty if it does. On the control loop. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /**
     * The problems that it has found, besides its {@link #trouble}. Called on the control loop, for
     * every status page and scrape.
     */
    default List<Finding> findings() {
        return List.of();
    }

    /** Whether the daemon may report ready. Called on the control loop. */
    default boolean isReady() {
        return true;
    }

    /** An operator has stopped the daemon, for longer than an upgrade takes. It may wait. */
    default void retire() {}

    @Override
    void close();
}
