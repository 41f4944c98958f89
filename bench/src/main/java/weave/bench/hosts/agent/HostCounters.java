package weave.bench.hosts.agent;

import java.util.Map;

/**
 * A host's counters at one moment.
 *
 * @param nanos the host's monotonic clock
 * @param threadNanos the CPU time of the daemon's and the benchmark's threads, by name and id
 * @param waitNanos the time that the same threads have waited for a CPU
 * @param own the CPU time of the benchmark's own processes
 * @param queuePackets received packets by NIC queue, if the driver counts them
 * @param qdisc the kind of the interface's root qdisc
 * @param tcpBuffer the lower of the limits in {@code tcp_rmem} and {@code tcp_wmem}, in bytes
 */
public record HostCounters(
        long nanos,
        Map<Integer, Ticks> cpus,
        Map<String, Long> threadNanos,
        Map<String, Long> waitNanos,
        OwnTicks own,
        Map<Integer, Long> queuePackets,
        Map<Counter, Long> counters,
        String qdisc,
        long tcpBuffer) {
    HostCounters with(
            Map<Counter, Long> otherCounters, Map<Integer, Long> otherPackets, String otherQdisc) {
        return new HostCounters(
                nanos,
                cpus,
                threadNanos,
                waitNanos,
                own,
                otherPackets,
                otherCounters,
                otherQdisc,
                tcpBuffer);
    }

    /**
     * A CPU's time in hundredths of a second.
     *
     * @param user the part of {@code busy} outside the kernel
     * @param interrupts the part in hardware and software interrupts
     */
    public record Ticks(long busy, long idle, long user, long interrupts) {}

    /**
     * The time of processes in the same unit.
     *
     * @param bootId of the kernel, which is the same at both ends if they are containers on one
     *     machine
     */
    public record OwnTicks(String bootId, long busy, long user) {}

    /** Those of TCP belong to the namespace of the traffic's end, the others to the host. */
    public enum Counter {
        TCP_SENT,
        TCP_RETRANSMITTED,
        SOCKET_DROPS,
        NIC_DROPS,
        BACKLOG_DROPS,
        QDISC_DROPS,
        QDISC_THROTTLES,

        /** Packets that a cloud has queued or dropped beyond the instance's allowances. */
        ALLOWANCE_EXCEEDED,
        BYTES_SENT,
        BYTES_RECEIVED
    }
}
