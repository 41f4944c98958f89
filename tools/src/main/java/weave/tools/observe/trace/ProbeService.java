package weave.tools.observe.trace;

import java.util.List;
import java.util.function.Predicate;
import weave.tools.daemon.Service;
import weave.tools.observe.echo.EchoService;
import weave.tools.support.http.Routes;
import weave.tools.weaved.NodeParts;

/** What looks at the ways of frames: {@code weave ping} and {@code weave trace}. */
public final class ProbeService implements Service {
    private final NodeParts parts;
    private final Predicate<String> isHere;
    private final EchoService echoes;

    /**
     * Begins to answer the echo requests of other hosts.
     *
     * @param isHere whether a container of this host is called so; may wait for the kernel
     */
    public ProbeService(NodeParts parts, Predicate<String> isHere) {
        this.parts = parts;
        this.isHere = isHere;
        this.echoes = EchoService.start(parts.config().bridge());
    }

    @Override
    public String name() {
        return "probes";
    }

    @Override
    public void addRoutes(Routes routes) {
        addTraces(routes, "/trace");
        EchoRoutes.addTo(routes, parts.mesh(), echoes);
    }

    @Override
    public void addPages(Routes routes) {
        addTraces(routes, "/page/trace");
    }

    private void addTraces(Routes routes, String path) {
        TraceRoutes.addTo(
                routes,
                path,
                parts.mesh(),
                parts.dataplane()::status,
                isHere,
                List.of(new BridgeNeighbours(parts.config().bridge())));
    }

    @Override
    public void close() {
        echoes.close();
    }
}
