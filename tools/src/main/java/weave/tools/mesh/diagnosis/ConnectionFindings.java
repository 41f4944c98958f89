package weave.tools.mesh.diagnosis;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.fastdp.FastMtu;
import weave.core.fastdp.VxlanLayout;
import weave.core.overlay.PathFault;
import weave.core.peer.PeerName;
import weave.gossip.membership.Refusal;
import weave.gossip.mesh.AddressText;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.mesh.PathKind;
import weave.gossip.mesh.PeerSyntax;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.ReportBuilder;
import weave.tools.daemon.report.StatusPage;

/** The findings about this host's connections and targets, at one moment. Looks no name up. */
final class ConnectionFindings {

    private static final String BOTH_WAYS = "between the hosts in both directions";

    /** By the path of a connection whose TCP port says nothing about its UDP port. */
    private static final Map<Object, String> NAT_REMEDIES =
            Map.of(
                    PathKind.ADVERTISED.text(),
                    "forward UDP as well as TCP at the advertised address",
                    PathKind.PUNCHED.text(),
                    "allow outbound UDP and its replies at both sites");

    private final MeshStatus mesh;
    private final boolean isUplinkLossy;
    private final Set<String> targets;
    private final boolean hasNamedTarget;
    private final OverlayMtu mtu;

    /**
     * @param isUplinkLossy whether this host's uplink loses traffic; then no firewall is blamed
     */
    ConnectionFindings(MeshStatus mesh, boolean isUplinkLossy, OverlayMtu mtu) {
        this.mtu = mtu;
        this.mesh = mesh;
        this.isUplinkLossy = isUplinkLossy;
        this.targets = new HashSet<>(mesh.targets());
        this.hasNamedTarget = targets.stream().anyMatch(ConnectionFindings::isName);
    }

    /** At most one finding for each address. */
    List<FindingReport> list() {
        List<FindingReport> findings = new ArrayList<>();
        Set<String> reported = new HashSet<>();
        for (MeshStatus.Trouble trouble : mesh.troubles()) {
            if (reported.add(trouble.address())) {
                findings.add(entry(refused(trouble), PeerName.NONE, trouble.address()));
            }
        }
        for (MeshStatus.Connection connection : mesh.connections()) {
            Optional<Finding> finding = of(connection);
            if (finding.isPresent() && reported.add(connection.address())) {
                findings.add(entry(finding.get(), connection.remote(), connection.address()));
            }
        }
        return findings;
    }

    private static FindingReport entry(Finding finding, PeerName peer, String address) {
        String name = peer.equals(PeerName.NONE) ? "" : peer.toString();
        return FindingReport.of(FindingReport.CONNECTION, finding, name, List.of(address));
    }

    /** A target's address is a name for as long as the lookup fails. */
    private static Finding refused(MeshStatus.Trouble trouble) {
        String remedy =
                admission(trouble).map(one -> one + ", or weave forget the peer").orElse("");
        if (trouble.outbound() && isName(trouble.address())) {
            remedy = "add the name to DNS or /etc/hosts, or run weave forget " + trouble.peer();
        }
        String message = trouble.address() + " failed: " + trouble.text();
        return Finding.warn(Reasons.PEER_NOT_CONNECTED, trouble.peer(), message, remedy);
    }

    /** How to admit a peer that has failed the handshake; empty for other troubles. */
    static Optional<String> admission(MeshStatus.Trouble trouble) {
        if (trouble.text().startsWith(MeshStatus.MEMBER_QUESTION)) {
            return Optional.of("admit that host with weave invite and weave join");
        }
        return Optional.of("give both hosts the same password")
                .filter(_ -> trouble.suspectsPassword());
    }

    private Optional<Finding> of(MeshStatus.Connection connection) {
        return switch (connection.state()) {
            case ESTABLISHED, PENDING -> live(connection);
            case FAILED, RETRYING -> Optional.of(failed(connection));
            case CONNECTING -> Optional.empty();
        };
    }

    private Finding failed(MeshStatus.Connection target) {
        String address = target.address();
        return Finding.warn(
                Reasons.CONNECTION_FAILED,
                address,
                address + " " + target.state().text() + ": " + target.error(),
                remedy(target.error(), given(address).map(one -> "weave forget " + one)));
    }

    private static String remedy(String error, Optional<String> forget) {
        if (error.startsWith(Refusal.BY_PEER)) {
            return "join again, with a new token of weave invite";
        }
        if (error.startsWith(Refusal.BY_THIS_HOST)) {
            return "that host is no member any more" + forget.map(one -> ": " + one).orElse("");
        }
        return "is weaved running there?"
                + forget.map(one -> " " + one + " if it is gone").orElse("");
    }

    /**
     * The argument by which {@code weave forget} removes a target; empty if only discovery leads
     * there. A target that was given by name can be forgotten by its address.
     */
    Optional<String> given(String address) {
        for (String bare : List.of(host(address), "[" + host(address) + "]")) {
            if (port(address) == mesh.port() && targets.contains(bare)) {
                return Optional.of(bare);
            }
        }
        return Optional.of(address).filter(_ -> hasNamedTarget || targets.contains(address));
    }

    private Optional<Finding> live(MeshStatus.Connection connection) {
        PathFault fault = connection.overlay().fault();
        boolean isPending = connection.state() == MeshStatus.State.PENDING;
        String address = connection.address();
        if (isUplinkLossy && (isPending || !fault.equals(PathFault.NONE))) {
            return Optional.of(
                    Finding.warn(
                            Reasons.CONNECTION_LOSSY,
                            address,
                            address + " is " + connection.state().text() + " and loses datagrams",
                            "fix this host's uplink loss first"));
        }
        Object path = connection.attributes().getOrDefault("path", "");
        if (fault.kind().blocksUdp() && NAT_REMEDIES.containsKey(path)) {
            return finding(Reasons.UDP_BLOCKED, connection, NAT_REMEDIES.get(path));
        }
        return switch (fault.kind()) {
            case NONE -> Optional.empty();
            case BLOCKED_INBOUND -> blocked(connection, "inbound on this host");
            case BLOCKED_OUTBOUND -> blocked(connection, "inbound on that host");
            case BLOCKED_BOTH_WAYS -> blocked(connection, BOTH_WAYS);
            case INTERRUPTED -> Optional.of(interrupted(connection));
            case PREFERRED_OVERLAY_SILENT -> silent(connection);
            case MTU_TOO_SMALL ->
                    finding(Reasons.PATH_MTU_TOO_SMALL, connection, mtuRemedy(connection));
        };
    }

    /** All hosts share one MTU, so it must fit the narrowest path. */
    private String mtuRemedy(MeshStatus.Connection connection) {
        if (connection.overlay().fault().advisedMtu() == 0) {
            return "raise the path MTU, or lower --mtu on every host";
        }
        int fitting =
                mesh.connections().stream()
                        .filter(one -> one.overlay() != null)
                        .mapToInt(one -> one.overlay().fault().advisedMtu())
                        .filter(advised -> advised > 0)
                        .min()
                        .orElseThrow();
        boolean isEncrypted = connection.attributes().containsKey("encrypted");
        boolean isIpv6 = host(connection.address()).contains(":");
        int needed = FastMtu.underlay(mtu.bytes(), isEncrypted, isIpv6);
        return MtuAdvice.remedy(fitting, needed, mtu.needsIpv6());
    }

    private Optional<Finding> blocked(MeshStatus.Connection connection, String where) {
        int port = meshPort(connection);
        String remedy =
                "allow UDP " + port + " and " + (port + VxlanLayout.PORT_OFFSET) + " " + where;
        return finding(Reasons.UDP_BLOCKED, connection, remedy);
    }

    private Finding interrupted(MeshStatus.Connection connection) {
        String address = connection.address();
        return Finding.warn(
                Reasons.UDP_BLOCKED,
                address,
                address + " no longer confirms frames from this host",
                "check the route to it, that UDP "
                        + meshPort(connection)
                        + " is allowed, and that weaved responds there");
    }

    private Optional<Finding> silent(MeshStatus.Connection connection) {
        String protocol =
                connection.attributes().containsKey("encrypted")
                        ? "ESP (IP protocol 50)"
                        : "UDP " + (meshPort(connection) + VxlanLayout.PORT_OFFSET);
        String remedy = "for the fast datapath, allow " + protocol + " " + BOTH_WAYS;
        return finding(Reasons.FAST_DATAPATH_BLOCKED, connection, remedy);
    }

    private static Optional<Finding> finding(
            String reason, MeshStatus.Connection connection, String remedy) {
        String state =
                connection.state() == MeshStatus.State.PENDING
                        ? "is pending: TCP is connected, but no UDP has arrived yet"
                        : StatusPage.details(ReportBuilder.connection(connection)).strip();
        if (connection.overlay().overlay().equals(LiveConnection.TUNNEL)) {
            state = "carries frames over TCP, because UDP does not pass";
        }
        String address = connection.address();
        return Optional.of(Finding.warn(reason, address, address + " " + state, remedy));
    }

    /** The port at which the neighbour receives; an inbound connection shows an ephemeral one. */
    private int meshPort(MeshStatus.Connection connection) {
        return connection.outbound() ? port(connection.address()) : mesh.port();
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static String host(String target) {
        return PeerSyntax.unresolved(target, 0)
                .map(InetSocketAddress::getHostString)
                .orElse(target);
    }

    private static boolean isName(String target) {
        return AddressText.literal(host(target)) == null;
    }
}
