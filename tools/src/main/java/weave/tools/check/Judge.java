package weave.tools.check;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.core.fastdp.VxlanLayout;
import weave.gossip.mesh.MeshStatus;
import weave.tools.report.Report;
import weave.tools.report.ServiceReport;
import weave.tools.report.StatusPage;

/**
 * What to think of what a daemon tells of itself and its connections, for {@code weave check} and
 * the page. Judging a connection may wait for a name server.
 *
 * @param port of the daemon's mesh
 * @param targets that the daemon was told to connect to, as given
 */
public record Judge(int port, List<String> targets) {
    /** Why frames do not go by the fast datapath: nothing arrives here, or there. */
    private static final Pattern SILENT_FAST_DATAPATH =
            Pattern.compile(
                    "fastdp is (not established yet|on hold: (no heartbeat for|the peer misses))");

    private static final Pattern TOO_NARROW =
            Pattern.compile("the path carries .*(--mtu=\\d+) on every host");

    /** What the mesh says when a first message makes no sense with our password. */
    private static final String UNDECIPHERABLE = "Unable to decrypt";

    private static final String NOWHERE = "cannot look up ";

    private static final String PORT_DEFAULT = ":6783";

    public Judge {
        targets = List.copyOf(targets);
    }

    /** Of the daemon itself: a finding for each thing that is not as it should be. */
    public static List<Finding> troubles(boolean isReady, List<ServiceReport> services) {
        List<Finding> findings = new ArrayList<>();
        if (!isReady) {
            findings.add(Finding.warn("daemon", "is not ready yet", "weave status"));
        }
        for (ServiceReport service : services) {
            findings.add(
                    isUplinkLoss(service)
                            ? Finding.fail(service.name(), service.trouble(), "")
                            : Finding.warn(service.name(), service.trouble(), ""));
        }
        return findings;
    }

    private static boolean isUplinkLoss(ServiceReport service) {
        return service.name().equals(ServiceReport.UPLINK_LOSS);
    }

    /** Of one connection. No firewall is blamed while this host's uplink loses traffic. */
    public Finding connection(Report.Connection connection, List<ServiceReport> services) {
        Finding finding = connection(connection);
        boolean isUp = List.of("established", "pending").contains(connection.state());
        if (finding.level() == Finding.Level.OK
                || !isUp
                || services.stream().noneMatch(Judge::isUplinkLoss)) {
            return finding;
        }
        return Finding.warn(
                "connection",
                connection.address() + " is " + connection.state() + " and misses datagrams",
                "fix this host's uplink loss first");
    }

    /** Of one connection, or target without one. */
    public Finding connection(Report.Connection connection) {
        String address = connection.address();
        String info = StatusPage.details(connection).strip().replaceFirst("^, ", "");
        int meshPort = meshPort(connection);
        int fastPort = meshPort + VxlanLayout.PORT_OFFSET;
        return switch (connection.state()) {
            case "established" -> established(connection, info, meshPort, fastPort);
            case "pending" ->
                    Finding.warn(
                            "connection",
                            address + " is pending: TCP passes, no datagram has yet",
                            letThrough(why(connection), meshPort, fastPort));
            default ->
                    Finding.warn(
                            "connection",
                            address
                                    + " is "
                                    + connection.state()
                                    + (info.isEmpty() ? "" : ": " + info),
                            advice(address, info));
        };
    }

    /** Where datagrams stop, as far as the daemon can tell. */
    private static String letThrough(String why, int meshPort, int fastPort) {
        String where =
                why.endsWith("on this host?")
                        ? "in on this host"
                        : why.endsWith("on that host?")
                                ? "in on that host"
                                : "through between the hosts, both ways";
        return "let UDP " + meshPort + " and " + fastPort + " " + where;
    }

    private static String why(Report.Connection connection) {
        return attributes(connection).getOrDefault("why", "").toString();
    }

    private static Map<String, Object> attributes(Report.Connection connection) {
        return connection.attrs() == null ? Map.of() : connection.attrs();
    }

    /** Frames pass; where they do so by another way than the best, an attribute tells why. */
    private static Finding established(
            Report.Connection connection, String info, int meshPort, int fastPort) {
        String text = connection.address() + " " + info;
        String why = why(connection);
        if (why.contains("UDP blocked")) {
            return Finding.warn("connection", text, letThrough(why, meshPort, fastPort));
        }
        Matcher narrow = TOO_NARROW.matcher(why);
        if (narrow.find()) {
            return Finding.warn("connection", text, "weaved " + narrow.group(1) + " on every host");
        }
        if (!SILENT_FAST_DATAPATH.matcher(why).find()) {
            return Finding.ok("connection", text);
        }
        boolean isEncrypted = attributes(connection).containsKey("encrypted");
        String what = isEncrypted ? "ESP (IP protocol 50)" : "UDP " + fastPort;
        return Finding.warn(
                "connection",
                text,
                "for the fast datapath let " + what + " through between the hosts, both ways");
    }

    /** Where the other side takes datagrams: who dialled us shows another port. */
    private int meshPort(Report.Connection connection) {
        String address = connection.address();
        int colon = address.lastIndexOf(':');
        try {
            return connection.outbound() ? Integer.parseInt(address.substring(colon + 1)) : port;
        } catch (NumberFormatException _) {
            return port;
        }
    }

    private String advice(String address, String info) {
        if (info.contains(UNDECIPHERABLE) || info.startsWith(MeshStatus.PASSWORD_QUESTION)) {
            return "have both sides the same password? weave stop, and launch with the right one";
        }
        if (info.startsWith(NOWHERE)) {
            String host = address.substring(0, address.lastIndexOf(':'));
            String target =
                    targets.stream()
                            .filter(given -> given.equals(host) || given.equals(address))
                            .findFirst()
                            .orElse(address);
            return "have this host's nameserver or /etc/hosts know it, or weave forget " + target;
        }
        String ifGone =
                targets.stream()
                        .filter(target -> isAt(target, address))
                        .findFirst()
                        .map(target -> " weave forget " + target + " if it is gone")
                        .orElse("");
        return "is weaved running there?" + ifGone;
    }

    /** Whether a target, {@code host[:port]}, may have led there. */
    private static boolean isAt(String target, String address) {
        int colon = target.indexOf(':');
        String host = colon < 0 ? target : target.substring(0, colon);
        String port = colon < 0 ? PORT_DEFAULT : target.substring(colon);
        try {
            for (InetAddress one : InetAddress.getAllByName(host)) {
                if (address.equals(one.getHostAddress() + port)) {
                    return true;
                }
            }
        } catch (UnknownHostException _) {
            // Then it did not lead there today.
        }
        return false;
    }
}
