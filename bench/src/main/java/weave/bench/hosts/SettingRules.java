package weave.bench.hosts;

import static weave.bench.hosts.Diagnosis.text;

import com.fasterxml.jackson.databind.JsonNode;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.agent.HostDescription;

/** Finds bottlenecks in the state of the hosts and daemons: fallbacks, offloads and MTUs. */
final class SettingRules {
    /** The default MTU has 0.95 of what Ethernet allows. */
    private static final double MTU_SHARE_MIN = 0.85;

    private static final int PATH_MTU_MIN = 1400;

    private final Diagnosis diagnosis;
    private final PairFacts hosts;
    private final PathResult path;

    SettingRules(Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
        hosts = diagnosis.hosts;
        path = diagnosis.path;
    }

    void apply() {
        if (path.connection() != null) {
            fallback(path.connection(), path.daemons().getFirst());
            overlayMtu(path.connection(), path.daemons().getFirst());
            path.daemons().forEach(this::daemonSettings);
        }
        nicOffloads("client", hosts.client());
        nicOffloads("server", hosts.server());
        if (diagnosis.isLink() && hosts.pathMtu() < hosts.routeMtu()) {
            diagnosis.add(
                    Kind.MTU,
                    text(
                            "the path MTU is %d, but the hosts' MTU is %d",
                            hosts.pathMtu(), hosts.routeMtu()),
                    narrowPathRemedy(hosts.pathMtu()));
        }
        if (diagnosis.isLink() && hosts.pathMtu() < PATH_MTU_MIN) {
            diagnosis.add(
                    Kind.MTU,
                    "the path MTU is only " + hosts.pathMtu(),
                    "raise the MTU of the interfaces and routes, if the network allows");
        }
    }

    static String narrowPathRemedy(int pathMtu) {
        return "raise the MTU of the switches and routers between the hosts, or run ip link set"
                + " <interface> mtu "
                + pathMtu
                + " on both hosts";
    }

    private void fallback(Connection connection, DaemonState daemon) {
        String reason = connection.reason();
        if (reason.isEmpty()) {
            missingKernelPath(connection);
            return;
        }
        String remedy;
        if (reason.contains("set --mtu=")) {
            remedy = reason.substring(reason.indexOf("set --mtu="));
        } else if (connection.overlay().equals("tcp")) {
            remedy = text("allow UDP %d-%d between the hosts", daemon.port(), daemon.port() + 1);
        } else if (!connection.usesUserSpace()) {
            remedy = "see docs/operating/datapaths.md";
        } else if (!reason.matches(".*(not established|heartbeat|on hold|were lost).*")) {
            remedy = "see docs/operating/datapaths.md";
        } else if (connection.encrypted()) {
            remedy = "allow ESP (IP protocol 50) between the hosts";
        } else {
            remedy = text("allow VXLAN, UDP port %d, between the hosts", daemon.port() + 1);
        }
        diagnosis.add(
                Kind.FALLBACK,
                "the connection uses " + connection.overlay() + ": " + reason,
                remedy);
    }

    /** Status gives no reason if a host has no fast datapath for this connection at all. */
    private void missingKernelPath(Connection connection) {
        if (path.hasFallenBack()) {
            boolean lacksEsp =
                    connection.encrypted()
                            && path.daemons().stream().noneMatch(DaemonState::runsInUserSpace);
            diagnosis.add(
                    Kind.FALLBACK,
                    "the connection uses sleeve: "
                            + (lacksEsp
                                    ? "a kernel lacks ESP, or the path has NAT"
                                    : "one host has no kernel datapath"),
                    lacksEsp
                            ? "run weave status on both hosts, and look for EspUnavailable"
                            : "see docs/operating/datapaths.md");
        }
    }

    private void overlayMtu(Connection connection, DaemonState daemon) {
        int largest = hosts.largestMtu(daemon.runsInUserSpace(), connection.encrypted());
        boolean isTooLarge = daemon.mtu() > largest && connection.usesUserSpace();
        if (isTooLarge || daemon.mtu() < largest * MTU_SHARE_MIN) {
            diagnosis.add(
                    Kind.MTU,
                    text(
                            "the overlay's MTU is %d, and the path MTU of %d allows %d",
                            daemon.mtu(), hosts.pathMtu(), largest),
                    "set --mtu=" + largest + " on every host");
        }
    }

    private void daemonSettings(DaemonState daemon) {
        if (diagnosis.usesUserSpace() && daemon.setting("Offloads").equals("off")) {
            diagnosis.add(
                    Kind.OFFLOADS, "weaved handles every packet separately", "set --offloads=on");
        }
        if (daemon.datapath().equals("xdp") && !daemon.setting("Mode").contains("zero")) {
            diagnosis.add(
                    Kind.FALLBACK,
                    "AF_XDP runs without zero copy: " + daemon.setting("Mode"),
                    "use --datapath=sleeve or vxlan with this NIC");
        }
    }

    private void nicOffloads(String role, HostDescription host) {
        for (JsonNode advice : host.advice()) {
            // Advice without commands concerns the installed daemon.
            if (advice.path("topic").asText().equals("offloads")
                    && !advice.path("commands").isEmpty()) {
                diagnosis.add(
                        Kind.OFFLOADS,
                        "on the "
                                + role
                                + ", "
                                + advice.path("finding").asText()
                                + (host.devices().size() > 1
                                        ? "; the run may have used another of its uplinks"
                                        : ""),
                        diagnosis.tune(host, "offloads"));
            }
        }
    }
}
