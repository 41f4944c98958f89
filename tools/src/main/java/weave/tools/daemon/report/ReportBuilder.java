package weave.tools.daemon.report;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.core.bulk.FlowMover;
import weave.core.conductor.MtuLimit;
import weave.core.conductor.SleeveOverlay;
import weave.core.fastdp.DirectStatus;
import weave.gossip.mesh.MeshStatus;

/** Puts a report together from what the parts of the daemon tell of themselves. */
public final class ReportBuilder {
    private static final String PROTOCOL = "weave";

    private ReportBuilder() {}

    public static Report build(
            boolean ready, String version, MeshStatus mesh, DatapathReport datapath) {
        return new Report(
                ready,
                version,
                Report.VersionCheck.DISABLED,
                router(mesh, datapath),
                List.of(),
                List.of(),
                List.of());
    }

    private static Report.Router router(MeshStatus mesh, DatapathReport datapath) {
        return new Report.Router(
                PROTOCOL,
                mesh.protocolMin(),
                mesh.protocolMax(),
                mesh.encryption(),
                mesh.discovery(),
                mesh.name().toString(),
                mesh.nickName(),
                mesh.port(),
                mesh.peers().stream().map(ReportBuilder::peer).toList(),
                mesh.unicastRoutes().stream().map(ReportBuilder::route).toList(),
                mesh.broadcastRoutes().stream().map(ReportBuilder::route).toList(),
                orNull(connections(mesh)),
                mesh.terminationCount(),
                orNull(mesh.targets()),
                datapath.overlayDiagnostics(),
                mesh.trustedSubnets(),
                datapath.interfaceName(),
                datapath.captureStats(),
                orNull(datapath.macs()),
                mesh.troubles().stream()
                        .map(trouble -> new Report.PeerTrouble(trouble.peer(), trouble.text()))
                        .toList());
    }

    /**
     * The connections in their order, then those who called and were refused: they have none, but a
     * line.
     */
    private static List<Report.Connection> connections(MeshStatus mesh) {
        List<Report.Connection> all = new ArrayList<>();
        for (MeshStatus.Connection connection : mesh.connections()) {
            String question =
                    mesh.troubles().stream()
                            .filter(MeshStatus.Trouble::outbound)
                            .filter(trouble -> trouble.address().equals(connection.address()))
                            .map(MeshStatus.Trouble::question)
                            .max(Comparator.comparingInt(String::length))
                            .orElse("");
            all.add(connection(connection, question));
        }
        for (MeshStatus.Trouble trouble : mesh.troubles()) {
            if (!trouble.outbound()) {
                String failed = MeshStatus.State.FAILED.text();
                all.add(
                        new Report.Connection(
                                trouble.address(), false, failed, trouble.text(), null));
            }
        }
        return all;
    }

    private static Report.Peer peer(MeshStatus.Peer peer) {
        return new Report.Peer(
                peer.name().toString(),
                peer.nickName(),
                unsigned(peer.uid()),
                peer.shortId(),
                unsigned(peer.version()),
                orNull(peer.connections().stream().map(ReportBuilder::link).toList()));
    }

    private static Report.PeerConnection link(MeshStatus.PeerConnection link) {
        return new Report.PeerConnection(
                link.name().toString(),
                link.nickName(),
                link.address(),
                link.outbound(),
                link.established());
    }

    private static Report.UnicastRoute route(MeshStatus.UnicastRoute route) {
        return new Report.UnicastRoute(route.destination().toString(), route.via().toString());
    }

    private static Report.BroadcastRoute route(MeshStatus.BroadcastRoute route) {
        return new Report.BroadcastRoute(
                route.source().toString(),
                orNull(route.via().stream().map(Object::toString).toList()));
    }

    /** A connection as the report has it. */
    public static Report.Connection connection(MeshStatus.Connection connection) {
        return connection(connection, "");
    }

    private static Report.Connection connection(MeshStatus.Connection connection, String question) {
        Map<String, Object> attributes = new LinkedHashMap<>(connection.attributes());
        if (connection.overlay() != null) {
            for (String key :
                    List.of(
                            DirectStatus.NAME,
                            SleeveOverlay.LANES_DETAIL,
                            MtuLimit.DETAIL,
                            FlowMover.DETAIL)) {
                attributes.computeIfAbsent(key, connection.overlay().details()::get);
            }
        }
        return new Report.Connection(
                connection.address(),
                connection.outbound(),
                connection.state().text(),
                question + connection.info(),
                attributes.isEmpty() ? null : attributes);
    }

    private static BigInteger unsigned(long value) {
        return new BigInteger(Long.toUnsignedString(value));
    }

    private static <T> List<T> orNull(List<T> list) {
        return list.isEmpty() ? null : list;
    }
}
