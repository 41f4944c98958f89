package weave.tools.datapath.uplink;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** What goes past the kernel by AF_XDP, and what does not. */
public final class UplinkMetrics implements MetricGroup {
    private static final String PREFIX = "weave_uplink_";

    private static final Series DEPARTURES =
            Series.counter(
                    PREFIX + "departures_total",
                    "Datagrams sent, by way: `frame` counts those sent by AF_XDP, and"
                            + " every other value counts those sent by the UDP sockets.",
                    "way");
    private static final Series ARRIVALS =
            Series.counter(
                    PREFIX + "arrivals_total",
                    "Frames received by AF_XDP, by outcome: all but `datagram` and"
                            + " `datagram_without_checksum` are dropped.",
                    "outcome");
    private static final Series PACKETS =
            Series.counter(
                    PREFIX + "packets_total",
                    "Packets seen by the XDP program, by outcome: all but `redirected` are passed"
                            + " to the kernel.",
                    "outcome");
    private static final Series RECEIVED =
            Series.counter(
                    PREFIX + "received_total",
                    "Datagrams received by AF_XDP, by NIC queue.",
                    "queue");
    private static final Series SENT =
            Series.counter(
                    PREFIX + "sent_total", "Datagrams sent by AF_XDP, by NIC queue.", "queue");
    private static final Series FRAMES_LENT =
            Series.gauge(PREFIX + "frames_lent", "AF_XDP buffers currently held by the kernel.");
    private static final Series ZERO_COPY =
            Series.gauge(PREFIX + "zero_copy", "1 in zero-copy mode, else 0.");
    private static final Series KERNEL_DROPS =
            Series.counter(
                    PREFIX + "kernel_drops_total",
                    "The kernel's drop counters of the AF_XDP sockets.",
                    "reason");
    private static final Series STEP_DOWNS =
            Series.counter(
                    PREFIX + "step_downs_total",
                    "AF_XDP modes given up because they lost traffic.");
    private static final Series LOSING =
            Series.gauge(PREFIX + "losing", "1 while a forced `--xdp-mode` loses traffic, else 0.");

    private final Supplier<UplinkStatus> uplink;

    public UplinkMetrics(Supplier<UplinkStatus> uplink) {
        this.uplink = uplink;
    }

    @Override
    public String title() {
        return "AF_XDP uplink";
    }

    @Override
    public void collect(Samples samples) {
        UplinkStatus status = uplink.get();
        status.departures().forEach((way, count) -> samples.add(DEPARTURES, count, lower(way)));
        status.arrivals().forEach((outcome, count) -> samples.add(ARRIVALS, count, lower(outcome)));
        status.packets().forEach((outcome, count) -> samples.add(PACKETS, count, lower(outcome)));
        addByQueue(samples, RECEIVED, status.received());
        addByQueue(samples, SENT, status.sent());
        samples.add(FRAMES_LENT, status.framesLent());
        samples.add(ZERO_COPY, status.isZeroCopy() ? 1 : 0);
        status.kernelDrops()
                .forEach((reason, count) -> samples.add(KERNEL_DROPS, count, lower(reason)));
        samples.add(STEP_DOWNS, status.stepDowns());
        samples.add(LOSING, status.loss().isEmpty() ? 0 : 1);
    }

    private static void addByQueue(Samples samples, Series series, List<Long> counts) {
        for (int queue = 0; queue < counts.size(); queue++) {
            samples.add(series, counts.get(queue), Integer.toString(queue));
        }
    }

    private static String lower(Enum<?> which) {
        return which.name().toLowerCase(Locale.ROOT);
    }
}
