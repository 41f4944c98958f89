package weave.bench.hosts;

import java.util.List;
import java.util.Map;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;

/**
 * The observations on one path besides its figures.
 *
 * @param flags of a temporary daemon
 * @param daemons of the client and the server; empty for the bare link
 * @param connection the client's last one, or an end's that had fallen back; null for the bare link
 * @param evidence by probe
 * @param latency by probe: the answered datagrams as measured, as the median of the rounds
 */
public record PathResult(
        String name,
        List<String> flags,
        List<DaemonState> daemons,
        Connection connection,
        Map<String, Evidence> evidence,
        Map<String, List<Percentile>> latency) {
    /** The name of the bare link, the reference of all ratios. */
    public static final String LINK = "link";

    /** The name of the running installation. */
    public static final String INSTALLED = "installed";

    static boolean isFallback(Connection connection, List<DaemonState> daemons) {
        return connection != null
                && connection.usesUserSpace()
                && !daemons.stream().allMatch(DaemonState::runsInUserSpace);
    }

    /** Whether it has used sleeve although a host has a kernel datapath. */
    public boolean hasFallenBack() {
        return isFallback(connection, daemons);
    }

    /** Both hosts' median usage during one probe. */
    public record Evidence(Usage client, Usage server) {}

    /** A point of a latency curve, with half the round-trip time. */
    public record Percentile(double percentile, double micros) {}
}
