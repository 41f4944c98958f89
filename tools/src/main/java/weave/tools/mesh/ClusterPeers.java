package weave.tools.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import weave.gossip.mesh.Mesh;
import weave.gossip.store.StateStore;

/**
 * Keeps the nodes of a cluster among the direct peers, beside those that an operator gave. They are
 * written down: a host that boots while nobody can tell it the nodes finds its peers all the same.
 */
public final class ClusterPeers {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** The addresses of the other nodes, one a line. */
    private static final String KEY = "kubernetes-peers";

    private final StateStore store;
    private final Mesh mesh;
    private final Executor loop;
    private SortedSet<String> connected = new TreeSet<>();

    /**
     * @param loop the thread on which the mesh is used
     */
    public ClusterPeers(StateStore store, Mesh mesh, Executor loop) {
        this.store = store;
        this.mesh = mesh;
        this.loop = loop;
    }

    /** Whether the nodes are known, be it from the last run. */
    public static boolean areKnown(StateStore store) {
        return store.get(KEY).isPresent();
    }

    /** Whether there were other nodes in the last run. */
    public static boolean areThere(StateStore store) {
        return store.get(KEY).filter(text -> text.length > 0).isPresent();
    }

    /** Connects to the nodes of the last run. */
    public synchronized void resume() {
        String text = new String(store.get(KEY).orElse(new byte[0]), StandardCharsets.UTF_8);
        connected = new TreeSet<>(text.lines().toList());
        change(List.of(), connected);
    }

    /** Connects to these nodes and to no former ones. */
    public synchronized void follow(Collection<String> addresses) {
        SortedSet<String> wanted = new TreeSet<>(addresses);
        if (wanted.equals(connected) && areKnown(store)) {
            return;
        }
        List<String> gone = connected.stream().filter(one -> !wanted.contains(one)).toList();
        List<String> added = wanted.stream().filter(one -> !connected.contains(one)).toList();
        LOG.log(Level.INFO, "nodes: connecting to " + added + ", no longer to " + gone);
        change(gone, added);
        connected = wanted;
        store.putOrDefer(KEY, String.join("\n", wanted).getBytes(StandardCharsets.UTF_8));
    }

    private void change(Collection<String> gone, Collection<String> added) {
        List<String> leaving = List.copyOf(gone);
        List<String> coming = List.copyOf(added);
        loop.execute(() -> {
            if (!leaving.isEmpty()) {
                mesh.forget(leaving);
            }
            if (!coming.isEmpty()) {
                mesh.connect(coming, false);
            }
        });
    }
}
