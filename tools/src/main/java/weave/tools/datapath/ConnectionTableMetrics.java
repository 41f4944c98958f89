package weave.tools.datapath;

import java.util.Optional;
import java.util.function.Supplier;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.maps.TablePressure;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The occupancy of the connection table, and its evictions. */
public final class ConnectionTableMetrics implements MetricGroup {
    private static final Series CAPACITY =
            Series.gauge(
                    "weave_connection_table_capacity",
                    "Capacity of the connection table, in entries.");
    private static final Series ENTRIES =
            Series.gauge(
                    "weave_connection_table_entries",
                    "Entries in use at the last count, by state: established or other."
                            + " Established entries are never evicted.",
                    "state");
    private static final Series EVICTIONS =
            Series.counter(
                    "weave_connection_table_evictions_total",
                    "Entries evicted before their timeout, by state: finished (closed)"
                            + " or pending (not yet established).",
                    "state");
    private static final Series OVERFLOW =
            Series.counter(
                    "weave_connection_table_overflow_packets_total",
                    "Packets whose connection got no entry in the table, by result:"
                            + " netfilter (left to netfilter) or dropped.",
                    "result");

    private static final Series COLLISIONS =
            Series.counter(
                    "weave_connection_table_collision_packets_total",
                    "Packets dropped because another connection has their ports after"
                            + " translation.");

    private final Supplier<Optional<Reading>> reading;

    /** The last count of the table, and the current counters. */
    public record Reading(ConnectionCounts counts, TablePressure pressure) {}

    /**
     * @param reading empty while the endpoint programs are not in use
     */
    public ConnectionTableMetrics(Supplier<Optional<Reading>> reading) {
        this.reading = reading;
    }

    @Override
    public String title() {
        return "Connection table";
    }

    @Override
    public void collect(Samples samples) {
        reading.get().ifPresent(now -> add(samples, now.counts(), now.pressure()));
    }

    private static void add(Samples samples, ConnectionCounts counts, TablePressure pressure) {
        samples.add(CAPACITY, counts.capacity());
        samples.add(ENTRIES, counts.establishedEntries(), "established");
        samples.add(ENTRIES, counts.entries() - counts.establishedEntries(), "other");
        samples.add(EVICTIONS, pressure.evictedFinished(), "finished");
        samples.add(EVICTIONS, pressure.evictedPending(), "pending");
        samples.add(OVERFLOW, pressure.untracked(), "netfilter");
        samples.add(OVERFLOW, pressure.refused(), "dropped");
        samples.add(COLLISIONS, pressure.collided());
    }
}
