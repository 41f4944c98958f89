package weave.tools.policy;

import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** Network policy metrics; some keep the names of Weave Net's policy controller. */
public final class PolicyMetrics implements MetricGroup {
    private static final Series BLOCKED =
            Series.counter(
                    "weavenpc_blocked_connections_total",
                    "Packets blocked by network policy, by destination port; 0 stands for all other"
                            + " ports.",
                    "protocol",
                    "dport");
    private static final Series SPOOFED =
            Series.counter(
                    "weave_policy_spoofed_packets_total",
                    "Packets dropped because a container used a source IP or MAC address that is"
                            + " not its own.");
    private static final Series ERRORS =
            Series.gauge(
                    "weavenpc_policy_enforcement_errors",
                    "1 if the configured policies are not fully enforced, else 0.");
    private static final Series POLICIES =
            Series.gauge("weave_policies", "Network policies enforced.");
    private static final Series APPLIED =
            Series.gauge(
                    "weave_policy_apply_seconds", "Time taken to apply the last policy change.");
    private static final Series LEARNED =
            Series.counter(
                    "weave_policy_dns_learned_addresses_total",
                    "Addresses in DNS answers that were stored or refreshed for domainNames"
                            + " rules.");
    private static final Series UNTRUSTED =
            Series.counter(
                    "weave_policy_dns_untrusted_queries_total",
                    "DNS queries that containers with domainNames rules sent to untrusted"
                            + " servers.");
    private static final Series INCOMPLETE =
            Series.counter(
                    "weave_policy_dns_incomplete_answers_total",
                    "DNS answers whose addresses were not all stored.");
    private static final Series EVICTED =
            Series.counter(
                    "weave_policy_dns_evicted_addresses_total",
                    "Unexpired addresses evicted from a full table.");

    private static final Series EVICTED_STANDBY =
            Series.counter(
                    "weave_policy_dns_evicted_standby_total",
                    "Unexpired addresses evicted from the DNS answers that are kept in"
                            + " case an audited or edited policy needs them.");

    private final Supplier<Snapshot> numbers;

    /** The values at one moment. */
    public record Snapshot(
            int policies,
            boolean hasTrouble,
            double appliedSeconds,
            Map<DropWatch.Blocked, Long> blocked,
            long spoofed,
            Map<DomainWatch.Counter, Long> domains) {}

    public PolicyMetrics(Supplier<Snapshot> numbers) {
        this.numbers = numbers;
    }

    @Override
    public String title() {
        return "Network policy";
    }

    @Override
    public void collect(Samples samples) {
        Snapshot now = numbers.get();
        now.blocked()
                .forEach((target, packets) ->
                        samples.add(
                                BLOCKED,
                                packets,
                                target.protocol().toLowerCase(Locale.ROOT),
                                Integer.toString(target.port())));
        samples.add(SPOOFED, now.spoofed());
        samples.add(ERRORS, now.hasTrouble() ? 1 : 0);
        samples.add(POLICIES, now.policies());
        samples.add(APPLIED, now.appliedSeconds());
        samples.add(LEARNED, now.domains().getOrDefault(DomainWatch.Counter.LEARNED, 0L));
        samples.add(UNTRUSTED, now.domains().getOrDefault(DomainWatch.Counter.UNTRUSTED, 0L));
        samples.add(INCOMPLETE, now.domains().getOrDefault(DomainWatch.Counter.INCOMPLETE, 0L));
        samples.add(EVICTED, now.domains().getOrDefault(DomainWatch.Counter.EVICTED, 0L));
        samples.add(
                EVICTED_STANDBY,
                now.domains().getOrDefault(DomainWatch.Counter.EVICTED_STANDBY, 0L));
    }
}
