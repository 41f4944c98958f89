package weave.bench.hosts;

import java.util.LongSummaryStatistics;
import weave.bench.hosts.agent.HostDescription;

/**
 * The nominal speed of a host's NICs in Mbit/s; 0 if unknown.
 *
 * @param total of those that work at the same time
 */
record UplinkSpeed(long fastest, long total) {
    static UplinkSpeed of(HostDescription host) {
        LongSummaryStatistics speeds =
                host.nics().stream()
                        .mapToLong(nic -> Math.max(0, nic.path("megabits").asLong()))
                        .summaryStatistics();
        long fastest = Math.max(0, speeds.getMax());
        return new UplinkSpeed(fastest, host.hasStandbyNics() ? fastest : speeds.getSum());
    }

    /**
     * The speed that may have limited a throughput: one flow uses one NIC, and several may use all.
     */
    long limit(double gigabits) {
        return gigabits * 1e3 > fastest ? total : fastest;
    }
}
