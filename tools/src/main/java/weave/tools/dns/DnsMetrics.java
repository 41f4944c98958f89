package weave.tools.dns;

import java.util.Optional;
import java.util.function.IntSupplier;
import weave.gossip.dns.server.DnsCounters;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** Names, and the questions about them. */
public final class DnsMetrics implements MetricGroup {
    private static final Series OWN =
            Series.gauge("weave_dns_entries", "Live DNS entries registered on this host.");
    private static final Series ALL =
            Series.gauge("weave_dns_names", "Live DNS entries of all hosts, including this one.");
    private static final Series QUERIES =
            Series.counter(
                    "weave_dns_queries_total",
                    "DNS queries by outcome: answered by this host (`local`) or upstream"
                        + " (`upstream`), unanswered (`failed`), from clients that are not allowed"
                        + " (`refused`), or not a query (`ignored`).",
                    "outcome");

    private final IntSupplier own;
    private final IntSupplier all;
    private final Optional<DnsCounters> counters;

    /**
     * @param counters empty if no questions are answered
     */
    public DnsMetrics(IntSupplier own, IntSupplier all, Optional<DnsCounters> counters) {
        this.own = own;
        this.all = all;
        this.counters = counters;
    }

    @Override
    public String title() {
        return "DNS";
    }

    @Override
    public void collect(Samples samples) {
        samples.add(OWN, own.getAsInt());
        samples.add(ALL, all.getAsInt());
        counters.ifPresent(count -> {
            samples.add(QUERIES, count.local(), "local");
            samples.add(QUERIES, count.upstream(), "upstream");
            samples.add(QUERIES, count.failed(), "failed");
            samples.add(QUERIES, count.refused(), "refused");
            samples.add(QUERIES, count.ignored(), "ignored");
        });
    }
}
