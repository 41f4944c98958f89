package weave.tools.policy.source;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.gossip.store.StateStore;

/** Records in the state file that weaved has replaced Weave Net on this node or in its cluster. */
public final class Takeover {
    static final String KEY = "takeover";

    /** The state file of Weave Net's pods, after {@code --db-prefix}. */
    private static final String WEAVE_NET_STATE = "-netdata.db";

    private static final Logger LOG = System.getLogger("weaved.policy");

    private final StateStore store;
    private volatile Runnable listener = () -> {};

    public Takeover(StateStore store) {
        this.store = store;
    }

    /**
     * Records a takeover if Weave Net has left its state and no release of weaved has run here.
     * Call it before anything else is stored.
     */
    public void detect(String databasePrefix) {
        if (store.keys().isEmpty()
                && store.damage().isEmpty()
                && Files.exists(Path.of(databasePrefix + WEAVE_NET_STATE))) {
            record();
        }
    }

    public boolean isRecorded() {
        return store.get(KEY).isPresent();
    }

    /** Blocks while the state file is written. */
    public void record() {
        store.putOrDefer(KEY, new byte[] {1});
        LOG.log(Level.INFO, "Takeover from Weave Net: --allow-egress-to-node is on by default");
        listener.run();
    }

    void onRecorded(Runnable recorded) {
        listener = recorded;
    }
}
