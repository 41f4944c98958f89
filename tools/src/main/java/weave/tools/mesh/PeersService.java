package weave.tools.mesh;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.store.StateStore;
import weave.tools.daemon.BackgroundValue;
import weave.tools.daemon.Service;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Threads;

/**
 * The routes that change the direct peers. Each change is saved, a new peer before the response is
 * sent. On the control loop only; the disk has a thread of its own.
 */
public final class PeersService implements Service {
    /** The state key of the remembered members. */
    public static final String MEMBERS = "member-addresses";

    private final MeshRouter mesh;
    private final StartPeers memory;
    private final ExecutorService disk = Threads.serial("weaved-peers", Integer.MAX_VALUE);

    public PeersService(MeshRouter mesh, Executor loop, StateStore store) {
        this.mesh = mesh;
        this.memory = new StartPeers(store);
        byte[] members = store.get(MEMBERS).orElse(new byte[0]);
        loop.execute(() -> mesh.rememberMembers(members, new BackgroundValue(store, MEMBERS)::set));
    }

    @Override
    public String name() {
        return "peers";
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("POST", "/connect", this::connect).add("POST", "/forget", this::forget);
    }

    private CompletionStage<Response> connect(Request request) {
        request.expect("peer", "replace");
        return mesh.connect(request.all("peer"), request.flag("replace"))
                .thenCompose(refusals -> remember().thenApply(_ -> outcome(refusals)));
    }

    /**
     * Makes a token's issuer a direct peer, which it stays until it is forgotten.
     *
     * @param address as the token has it
     * @param ownPort is left out, as operators do in {@code weave forget}
     */
    public CompletionStage<Response> connectToIssuer(String address, int ownPort) {
        String peer =
                PeerSyntax.unresolved(address, MeshConfig.PORT_DEFAULT)
                        .map(it ->
                                it.getPort() == ownPort
                                        ? it.getHostString()
                                        : address.matches(".*:[0-9]+")
                                                ? address
                                                : address + ":" + it.getPort())
                        .orElse(address);
        disk.execute(() -> memory.keepIssuer(peer));
        return mesh.connect(List.of(peer), false)
                .thenCompose(refusals -> remember().thenApply(_ -> outcome(refusals)));
    }

    private CompletionStage<Response> forget(Request request) {
        request.expect("peer");
        StringBuilder body = new StringBuilder();
        for (String unknown : mesh.forget(request.all("peer"))) {
            body.append("no such target: ").append(unknown.replaceAll("\\p{Cntrl}", "?"));
            body.append('\n');
        }
        remember();
        return CompletableFuture.completedStage(Response.text(Response.OK, body.toString()));
    }

    private static Response outcome(List<String> refusals) {
        return refusals.isEmpty()
                ? Response.text(Response.OK, "")
                : Response.refusal(Response.BAD_REQUEST, String.join("; ", refusals));
    }

    private CompletableFuture<Void> remember() {
        List<String> known = mesh.given();
        return CompletableFuture.runAsync(() -> memory.keep(known), disk);
    }

    /** Writes what is still to be written. */
    @Override
    public void close() {
        disk.close();
    }
}
