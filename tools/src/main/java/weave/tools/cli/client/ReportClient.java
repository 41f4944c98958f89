package weave.tools.cli.client;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ServiceReport;
import weave.tools.ipam.IpamReport;
import weave.tools.support.http.BareHttp.Reply;

/**
 * Asks a running daemon for parts of its report, and gives them as the records that the daemon made
 * it from. Throws an {@link IOException} if nobody answers.
 */
public final class ReportClient {
    private final WeaveClient daemon;

    public ReportClient(WeaveClient daemon) {
        this.daemon = daemon;
    }

    /** That of the daemon; empty if it does not tell. */
    public Optional<String> version() throws IOException {
        return value("{{json .Version}}").map(Json::text);
    }

    /** The bridge that containers are attached to; empty if there is none. */
    public Optional<String> bridge() throws IOException {
        return value("{{json .Host.Bridge}}").map(Json::text).filter(name -> !name.isEmpty());
    }

    /** The host's exposed addresses that are masqueraded. */
    public List<Cidr> masqueraded() throws IOException {
        return values("{{range .Host.Exposed}}{{if .Masqueraded}}{{json .Address}}{{end}}{{end}}")
                .stream()
                .map(address -> Cidr.parse(new Json(address).text()))
                .toList();
    }

    /** The daemon's own connections, and targets that have none. */
    public List<Report.Connection> connections() throws IOException {
        return value("{{json .Router.Connections}}")
                .map(all -> all.list(ReportClient::connection))
                .orElse(List.of());
    }

    /** The daemon's services that do not serve at present. */
    public List<ServiceReport> troubles() throws IOException {
        return value("{{json .Troubles}}")
                .map(all -> all.list(ReportClient::trouble))
                .orElse(List.of());
    }

    /** The daemon's findings; a daemon of an older release reports none. */
    public List<FindingReport> findings() throws IOException {
        return value("{{json .Findings}}")
                .map(all -> all.list(ReportClient::finding))
                .orElse(List.of());
    }

    /** The nicknames of all peers, by their names. */
    public Map<String, String> nickNames() throws IOException {
        // Not the peers as they are: each has its connections, which would be far more.
        List<Object> names =
                values("{{range .Router.Peers}}{{json .Name}}{{json .NickName}}{{end}}");
        Map<String, String> nickNames = new LinkedHashMap<>();
        for (int i = 0; i + 1 < names.size(); i += 2) {
            nickNames.put(new Json(names.get(i)).text(), new Json(names.get(i + 1)).text());
        }
        return nickNames;
    }

    /** The name of the daemon's own peer. */
    public String name() throws IOException {
        return value("{{json .Router.Name}}").map(Json::text).orElse("");
    }

    /** Whether the daemon has a password. */
    public boolean isEncrypted() throws IOException {
        return value("{{json .Router.Encryption}}").map(Json::isTrue).orElse(true);
    }

    /** The port of the mesh; 0 if the daemon does not tell. */
    public int port() throws IOException {
        return value("{{json .Router.Port}}").map(port -> (int) port.number()).orElse(0);
    }

    /** Where MAC addresses are, without the times at which they were seen. */
    public List<Report.Mac> macs() throws IOException {
        return value("{{json .Router.MACs}}")
                .map(all ->
                        all.list(mac ->
                                new Report.Mac(
                                        mac.field("Mac").text(),
                                        mac.field("Name").text(),
                                        mac.field("NickName").text(),
                                        null,
                                        mac.field("Container").text())))
                .orElse(List.of());
    }

    /** False for a daemon of an earlier release, whose report lacks the section. */
    public boolean isMtuAutomatic() throws IOException {
        return value("{{json .MTU.Automatic}}").filter(Json::isTrue).isPresent();
    }

    /** How address management is; empty if it is switched off. */
    public Optional<IpamReport> ipam() throws IOException {
        return value("{{json .IPAM}}").map(ReportClient::ipam);
    }

    private Optional<Json> value(String template) throws IOException {
        List<Object> values = values(template);
        return values.isEmpty() ? Optional.empty() : Optional.of(new Json(values.getFirst()));
    }

    /**
     * The values that a template prints in JSON. None if the daemon refuses it, which it does when
     * its report lacks a field.
     */
    private List<Object> values(String template) throws IOException {
        Reply reply = daemon.report(template);
        return reply.isSuccess() ? JsonReader.values(reply.body()) : List.of();
    }

    private static Report.Connection connection(Json connection) {
        return new Report.Connection(
                connection.field("Address").text(),
                connection.field("Outbound").isTrue(),
                connection.field("State").text(),
                connection.field("Info").text(),
                connection.field("Attrs").fields());
    }

    private static ServiceReport trouble(Json service) {
        return new ServiceReport(service.field("Name").text(), service.field("Trouble").text());
    }

    private static FindingReport finding(Json finding) {
        return new FindingReport(
                finding.field("Reason").text(),
                finding.field("Severity").text(),
                finding.field("Subject").text(),
                finding.field("Message").text(),
                finding.field("Remedy").text(),
                finding.field("Area").text(),
                finding.field("Peer").text(),
                finding.field("Connections").list(Json::text));
    }

    private static IpamReport ipam(Json ipam) {
        Json paxos = ipam.field("Paxos");
        return new IpamReport(
                paxos.isNull()
                        ? null
                        : new IpamReport.Paxos(
                                paxos.field("Elector").isTrue(),
                                (int) paxos.field("KnownNodes").number(),
                                (int) paxos.field("Quorum").number()),
                ipam.field("Range").text(),
                ipam.field("RangeNumIPs").number(),
                ipam.field("ActiveIPs").number(),
                ipam.field("DefaultSubnet").text(),
                ipam.field("Entries").listOrNull(ReportClient::entry),
                ipam.field("PendingClaims")
                        .listOrNull(claim ->
                                new IpamReport.Claim(
                                        claim.field("Ident").text(), claim.field("CIDR").text())),
                ipam.field("PendingAllocates").listOrNull(Json::text),
                ipam.field("Waiting")
                        .list(waiting ->
                                new IpamReport.Waiting(
                                        waiting.field("Ident").text(),
                                        waiting.field("CIDR").text(),
                                        waiting.field("Reason").text())),
                ipam.field("Conflicts")
                        .list(conflict ->
                                new IpamReport.Conflict(
                                        conflict.field("Peer").text(),
                                        conflict.field("Reason").text(),
                                        conflict.field("Ranges").list(Json::text))),
                ipam.field("Trouble").isNull() ? null : ipam.field("Trouble").text(),
                ipam.field("IPv6").isNull() ? null : ipv6(ipam.field("IPv6")));
    }

    private static IpamReport.Ipv6 ipv6(Json ipv6) {
        return new IpamReport.Ipv6(
                ipv6.field("Prefix").text(),
                ipv6.field("Range").text(),
                ipv6.field("Only").isTrue(),
                ipv6.field("Masquerade").isTrue());
    }

    private static IpamReport.Entry entry(Json entry) {
        return new IpamReport.Entry(
                entry.field("Token").text(),
                entry.field("Size").number(),
                entry.field("Peer").text(),
                entry.field("Nickname").text(),
                entry.field("IsKnownPeer").isTrue(),
                entry.field("Version").number());
    }
}
