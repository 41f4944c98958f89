package weave.tools.mesh;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import weave.gossip.mesh.Mesh;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.StateRetry;
import weave.tools.support.http.Routes;

/**
 * A mesh whose peers are written down whenever an operator changes them, before that is
 * acknowledged. On the control loop only; the disk has a thread of its own. Writes that the disk
 * refuses are retried.
 */
public final class PeersService implements Mesh, Service {
    private final MeshRouter mesh;
    private final StartPeers memory;
    private final StateRetry retry;
    private final ExecutorService disk =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().name("weaved-peers").factory());

    public PeersService(MeshRouter mesh, StateStore store) {
        this.mesh = mesh;
        this.memory = new StartPeers(store);
        this.retry = StateRetry.start(store);
    }

    @Override
    public String name() {
        return "peers";
    }

    @Override
    public void addRoutes(Routes routes) {
        PeerRoutes.addTo(routes, this);
    }

    @Override
    public CompletableFuture<List<String>> connect(Collection<String> peers, boolean replace) {
        return mesh.connect(peers, replace)
                .thenCompose(refusals -> remember().thenApply(_ -> refusals));
    }

    @Override
    public List<String> forget(Collection<String> peers) {
        List<String> unknown = mesh.forget(peers);
        remember();
        return unknown;
    }

    @Override
    public MeshStatus status() {
        return mesh.status();
    }

    private CompletableFuture<Void> remember() {
        List<String> known = mesh.given();
        return CompletableFuture.runAsync(() -> memory.keep(known), disk);
    }

    /** Writes what is still to be written. */
    @Override
    public void close() {
        disk.close();
        retry.close();
    }
}
