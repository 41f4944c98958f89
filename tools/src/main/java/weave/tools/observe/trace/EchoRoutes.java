package weave.tools.observe.trace;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import weave.core.overlay.OverlayStatus;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.topology.Routes;
import weave.tools.observe.echo.EchoOutcome;
import weave.tools.observe.echo.EchoService;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/**
 * The route behind {@code weave ping}. Each request sends one echo frame to a peer, or to the host
 * of a container; the response has one {@code key: value} per line.
 */
final class EchoRoutes {
    private static final int TIMEOUT_MILLIS_MAX = 60_000;

    private final MeshRouter mesh;
    private final PlaceResolver resolver;
    private final EchoService echoes;

    EchoRoutes(MeshRouter mesh, PlaceResolver resolver, EchoService echoes) {
        this.mesh = mesh;
        this.resolver = resolver;
        this.echoes = echoes;
    }

    CompletionStage<Response> ping(Request request) {
        request.expect("peer", "size", "timeout");
        int size = request.number("size", EchoService.SIZE_MIN, EchoService.SIZE_MAX);
        int timeoutMillis = request.number("timeout", 1, TIMEOUT_MILLIS_MAX);
        String target = request.one("peer", "a peer, container, MAC or IP address");
        MeshStatus status = mesh.status();
        Routes ways = mesh.routes();
        return resolver.resolve(
                status,
                List.of(target),
                peers -> probe(status, ways, peers.getFirst(), size, timeoutMillis));
    }

    private CompletionStage<Response> probe(
            MeshStatus status, Routes ways, PeerName peer, int size, int timeoutMillis) {
        if (peer.equals(status.name())) {
            throw Places.notFound(
                    "that is this peer itself, or a container on it; specify a remote one");
        }
        List<PeerName> path = ways.path(status.name(), peer);
        if (path.isEmpty()) {
            throw Places.notFound(
                    "no path to " + new Trace(status).label(peer) + "; weave trace shows why");
        }
        return echoes.probe(peer, size, TimeUnit.MILLISECONDS.toNanos(timeoutMillis))
                .thenApply(outcome -> answer(status, path, outcome));
    }

    private static Response answer(MeshStatus status, List<PeerName> path, EchoOutcome outcome) {
        Trace trace = new Trace(status);
        MeshStatus.Connection first = trace.connectionTo(path.get(1));
        StringBuilder body = new StringBuilder();
        line(body, "peer", trace.label(path.getLast()));
        line(body, "path", trace.way(path));
        if (first != null) {
            OverlayStatus overlay = first.overlay();
            line(body, "overlay", overlay.overlay() + (overlay.encrypted() ? " encrypted" : ""));
            line(body, "mtu", Integer.toString(overlay.mtu()));
        }
        switch (outcome) {
            case EchoOutcome.Answered answered ->
                    line(body, "roundtrip-nanos", Long.toString(answered.roundTripNanos()));
            case EchoOutcome.Silence _ -> line(body, "silence", silence(path, first));
            case EchoOutcome.NotSent unsent -> {
                return Response.refusal(Response.SERVICE_UNAVAILABLE, unsent.reason());
            }
        }
        return Response.text(Response.OK, body.toString());
    }

    /** Neighbours tell what they are; of others we only know that they stay silent. */
    private static String silence(List<PeerName> path, MeshStatus.Connection first) {
        boolean isNeighbour = path.size() == 2 && first != null;
        if (isNeighbour && !first.isWeaved()) {
            return "it announces nothing of weaved's: Weave Net peers carry frames, and answer no"
                    + " echoes";
        }
        return isNeighbour
                ? "it is a weaved: frames do not get there or back"
                : "is it a Weave Net peer? Those answer no echoes";
    }

    private static void line(StringBuilder body, String key, String value) {
        body.append(key).append(": ").append(value).append('\n');
    }
}
