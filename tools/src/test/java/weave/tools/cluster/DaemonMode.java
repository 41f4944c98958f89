package weave.tools.cluster;

import weave.tools.hosts.BigTcpHosts;
import weave.tools.hosts.BulkStreams;

/** How the cluster's daemons carry traffic between nodes. */
enum DaemonMode {
    DEFAULT(""),
    DIRECT(
            "weave_direct_routing_bytes_total{direction=\"received\"}",
            "EXTRA_ARGS=--direct-routing"),
    BIG_TCP(BigTcpHosts.PACKETS, "BIG_TCP=on"),
    BIG_TCP_DIRECT(BigTcpHosts.PACKETS, "BIG_TCP=on", "EXTRA_ARGS=--direct-routing"),
    LANES(BulkStreams.ON_LANES, "WEAVE_NO_FASTDP=1");

    private final String counter;
    private final String variables;

    DaemonMode(String counter, String... variables) {
        this.counter = counter;
        this.variables = String.join(" ", variables);
    }

    /** The series that grows while traffic takes this path. */
    String counter() {
        return counter;
    }

    /** The DaemonSet's variables, as {@code kubectl set env} sets them. */
    String variables() {
        return variables;
    }

    /** The same, as it removes them. */
    String removals() {
        return variables.replaceAll("=\\S+", "-");
    }

    boolean isDirect() {
        return this == DIRECT || this == BIG_TCP_DIRECT;
    }

    /** Whether this family takes the mode's path. Direct routing leaves IPv6 in VXLAN. */
    boolean carries(Family family) {
        return family == Family.IPV4 || !isDirect();
    }

    boolean hasBigTcp() {
        return this == BIG_TCP || this == BIG_TCP_DIRECT;
    }
}
