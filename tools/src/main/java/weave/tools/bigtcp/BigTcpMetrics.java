package weave.tools.bigtcp;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The metrics of BIG TCP. */
public record BigTcpMetrics(Supplier<BigTcpReport> report, LongSupplier packetsSent)
        implements MetricGroup {
    private static final Series LIMIT =
            Series.gauge(
                    "weave_container_gso_max_bytes",
                    "GSO limit of containers' interfaces; above 65536 with BIG TCP.",
                    "family");
    private static final Series PACKETS =
            Series.counter(
                    "weave_big_tcp_packets_sent_total",
                    "Packets above 64 KB sent by the kernel datapath.");

    @Override
    public String title() {
        return "BIG TCP";
    }

    @Override
    public void collect(Samples samples) {
        BigTcpReport now = report.get();
        samples.add(LIMIT, now.gsoMaxSizeIpv4(), "ipv4");
        samples.add(LIMIT, now.gsoMaxSizeIpv6(), "ipv6");
        samples.add(PACKETS, (double) packetsSent.getAsLong());
    }
}
