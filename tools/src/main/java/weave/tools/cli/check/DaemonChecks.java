package weave.tools.cli.check;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.VxlanLayout;
import weave.gossip.mesh.AddressText;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ServiceReport;
import weave.tools.daemon.report.StatusPage;
import weave.tools.ipam.IpamReport;
import weave.tools.weaved.Installation;

/**
 * The daemon's findings, and a line for each service trouble and connection that no finding
 * accounts for. Those are the connections that work or are being set up, and everything of a daemon
 * of an older release.
 */
final class DaemonChecks {
    private final List<CheckLine> lines = new ArrayList<>();
    private final List<CheckLine> advisories = new ArrayList<>();
    private boolean answers;
    private Optional<String> bridge = Optional.empty();
    private MtuChecks mtus = MtuChecks.UNKNOWN;

    private DaemonChecks() {}

    /**
     * @param port of this host's mesh
     */
    static DaemonChecks of(WeaveClient client, int port) {
        DaemonChecks checks = new DaemonChecks();
        try {
            boolean isReady = client.status("").isSuccess();
            ReportClient report = new ReportClient(client);
            checks.bridge = report.bridge();
            List<Report.Connection> connections = report.connections();
            List<ServiceReport> troubles = report.troubles();
            List<FindingReport> findings = new ArrayList<>();
            for (FindingReport finding : report.findings()) {
                if (finding.advises()) {
                    checks.advisories.add(CheckLine.of(finding));
                } else {
                    findings.add(finding);
                }
            }
            checks.mtus = mtus(report, connections);
            checks.answers = true;
            if (isReady) {
                checks.lines.add(CheckLine.ok("daemon", "answers"));
            } else if (findings.isEmpty()) {
                checks.lines.add(CheckLine.warn("daemon", "is not ready yet", "weave status"));
            }
            findings.forEach(finding -> checks.lines.add(CheckLine.of(finding)));
            if (findings.isEmpty()) {
                troubles.forEach(trouble -> checks.lines.add(line(trouble)));
            }
            Set<String> reported = new HashSet<>();
            findings.forEach(finding -> reported.addAll(finding.connections()));
            connections.stream()
                    .filter(connection -> !reported.contains(connection.address()))
                    .forEach(connection -> checks.lines.add(line(connection, port)));
            directRoutingHint(connections).ifPresent(checks.lines::add);
        } catch (IOException e) {
            Installation installation = Installation.of(System.getenv());
            String start = "start it: " + installation.startCommand();
            checks.lines.add(
                    installation
                            .startRefusal()
                            .map(why -> CheckLine.fail("daemon", "refused to start: " + why, ""))
                            .orElse(CheckLine.warn("daemon", "does not answer", start)));
        }
        return checks;
    }

    private static MtuChecks mtus(ReportClient report, List<Report.Connection> connections)
            throws IOException {
        List<Report.Connection> live =
                connections.stream().filter(one -> one.attrs() != null).toList();
        List<InetAddress> neighbours =
                live.stream()
                        .map(one -> AddressText.parse(one.address()))
                        .filter(Objects::nonNull)
                        .map(InetSocketAddress::getAddress)
                        .toList();
        // Connections within trusted subnets are not encrypted.
        boolean isEncrypted =
                live.isEmpty()
                        ? report.isEncrypted()
                        : live.stream().anyMatch(one -> one.attrs().containsKey("encrypted"));
        return new MtuChecks(
                neighbours,
                isEncrypted,
                report.ipam().map(IpamReport::ipv6).isPresent(),
                report.isMtuAutomatic());
    }

    private static Optional<CheckLine> directRoutingHint(List<Report.Connection> connections) {
        long count =
                connections.stream()
                        .filter(connection -> connection.state().equals("established"))
                        .map(Report.Connection::attrs)
                        .filter(attrs ->
                                attrs != null
                                        && DirectStatus.POSSIBLE
                                                .toString()
                                                .equals(attrs.get(DirectStatus.NAME)))
                        .count();
        String text =
                count
                        + (count == 1 ? " unencrypted peer is" : " unencrypted peers are")
                        + " on this host's subnet";
        String advice =
                "if you trust that network, --direct-routing on both ends is faster; see"
                        + " docs/operating/datapaths.md";
        return count == 0
                ? Optional.empty()
                : Optional.of(new CheckLine(CheckLine.Level.OK, "routing", text, advice));
    }

    private static CheckLine line(ServiceReport service) {
        return service.name().equals(ServiceReport.UPLINK_LOSS)
                ? CheckLine.fail(service.name(), service.trouble(), "")
                : CheckLine.warn(service.name(), service.trouble(), "");
    }

    /** By its state alone; the details name the cause where the daemon knows one. */
    private static CheckLine line(Report.Connection connection, int port) {
        String subject = FindingReport.CONNECTION;
        String address = connection.address();
        String details = StatusPage.details(connection).strip().replaceFirst("^, ", "");
        return switch (connection.state()) {
            case "established" ->
                    StatusPage.showsTrouble(connection)
                            ? CheckLine.warn(subject, address + " " + details, "")
                            : CheckLine.ok(subject, address + " " + details);
            case "pending" ->
                    CheckLine.warn(
                            subject,
                            address + " is pending: TCP is connected, but no UDP has arrived yet",
                            "allow UDP %d and %d between the hosts in both directions"
                                    .formatted(port, port + VxlanLayout.PORT_OFFSET));
            case "connecting" ->
                    CheckLine.warn(subject, address + " is connecting", "is weaved running there?");
            default ->
                    CheckLine.warn(
                            subject,
                            address
                                    + " "
                                    + connection.state()
                                    + (details.isEmpty() ? "" : ": " + details),
                            "");
        };
    }

    MtuChecks mtus() {
        return mtus;
    }

    boolean answers() {
        return answers;
    }

    /** The daemon's own; empty if it did not tell. */
    Optional<String> bridge() {
        return bridge;
    }

    List<CheckLine> lines() {
        return lines;
    }

    /** The warnings about open security settings, which are not among the {@link #lines}. */
    List<CheckLine> advisories() {
        return advisories;
    }
}
