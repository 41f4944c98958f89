package weave.tools.observe.trace;

import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.observe.echo.EchoService;
import weave.tools.support.http.Routes;

/** Serves {@code weave ping} and {@code weave trace}. */
public final class ProbeService implements Service {
    private final EchoService echoes;
    private final TraceRoutes traces;
    private final EchoRoutes pings;

    /** Starts answering the echo requests of other hosts. */
    public ProbeService(MeshRouter mesh, PlaceResolver resolver) {
        echoes = EchoService.start(resolver.bridge());
        traces = new TraceRoutes(mesh, resolver);
        pings = new EchoRoutes(mesh, resolver, echoes);
    }

    @Override
    public String name() {
        return "probes";
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("GET", "/trace", traces::trace).add("POST", "/ping", pings::ping);
    }

    @Override
    public void addPages(Routes routes) {
        routes.add("GET", "/page/trace", traces::trace);
    }

    @Override
    public void close() {
        echoes.close();
    }
}
