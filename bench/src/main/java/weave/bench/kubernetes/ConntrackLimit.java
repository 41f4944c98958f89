package weave.bench.kubernetes;

import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Side;

/** Detects a full conntrack table. It drops new connections, so a rate would measure timeouts. */
final class ConntrackLimit {
    /** Entries may have expired since the table was fullest. */
    private static final double FILL_MAX = 0.9;

    private ConntrackLimit() {}

    /**
     * Checks both hosts.
     *
     * @throws BenchException if a table is nearly full
     */
    static void check(Lab lab) {
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            if (read(host, "nf_conntrack_count") > read(host, "nf_conntrack_max") * FILL_MAX) {
                throw new BenchException(
                        "measurement discarded: the conntrack table is full; raise"
                                + " net.netfilter.nf_conntrack_max");
            }
        }
    }

    private static long read(Namespace host, String sysctl) {
        return Long.parseLong(host.output("sysctl", "-n", "net.netfilter." + sysctl).strip());
    }
}
