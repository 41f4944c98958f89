package weave.tools.observe.trace;

import java.util.List;
import java.util.function.Predicate;
import weave.core.dataplane.Dataplane;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.observe.echo.EchoService;
import weave.tools.support.http.Routes;

/** What looks at the ways of frames: {@code weave ping} and {@code weave trace}. */
public final class ProbeService implements Service {
    private final String bridge;
    private final MeshRouter mesh;
    private final Dataplane dataplane;
    private final Predicate<String> isHere;
    private final EchoService echoes;

    /**
     * Begins to answer the echo requests of other hosts.
     *
     * @param isHere whether a container of this host is called so; may wait for the kernel
     */
    public ProbeService(
            String bridge, MeshRouter mesh, Dataplane dataplane, Predicate<String> isHere) {
        this.bridge = bridge;
        this.mesh = mesh;
        this.dataplane = dataplane;
        this.isHere = isHere;
        this.echoes = EchoService.start(bridge);
    }

    @Override
    public String name() {
        return "probes";
    }

    @Override
    public void addRoutes(Routes routes) {
        addTraces(routes, "/trace");
        EchoRoutes.addTo(routes, mesh, echoes);
    }

    @Override
    public void addPages(Routes routes) {
        addTraces(routes, "/page/trace");
    }

    private void addTraces(Routes routes, String path) {
        TraceRoutes.addTo(
                routes,
                path,
                mesh,
                dataplane::status,
                isHere,
                List.of(new BridgeNeighbours(bridge)));
    }

    @Override
    public void close() {
        echoes.close();
    }
}
