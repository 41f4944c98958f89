package weave.tools.daemon;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import weave.core.peer.PeerName;
import weave.core.peer.SystemPeerName;
import weave.gossip.store.StateStore;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.MachineId;
import weave.tools.host.WeaveBridge;

/** This node's name: found on the host, kept in the state. */
public final class NodeName {
    private static final Logger LOG = System.getLogger("weaved");
    private static final String KEY = "peer-name";
    private static final Path ROOT = Path.of("/");

    private NodeName() {}

    /**
     * @throws weave.tools.support.HostException if the bridge's name is taken by something else
     */
    public static PeerNames.Found find(NodeConfig config, StateStore store) {
        return find(config.name(), config.bridge(), store);
    }

    /**
     * @param given by {@code --name}, or {@code null}
     */
    public static PeerNames.Found find(PeerName given, String bridge, StateStore store) {
        boolean isCopy = new StateOwner(store, ROOT).isAnother();
        return PeerNames.find(
                given,
                () -> WeaveBridge.nameOf(bridge).orElse(null),
                () -> isCopy ? null : persisted(store),
                NodeName::ofMachine);
    }

    /**
     * Writes it down for the next run. A state that came with a copied disk keeps nothing that is
     * another peer's.
     */
    static void persist(StateStore store, PeerName name) throws IOException {
        StateOwner owner = new StateOwner(store, ROOT);
        PeerName former = persisted(store);
        if (owner.isAnother() && former != null && !former.equals(name)) {
            LOG.log(
                    Level.WARNING,
                    "ignoring the saved state: it belongs to peer "
                            + former
                            + " on the machine that this one was cloned from");
            owner.dropWhatIsAnothers();
        }
        owner.claim();
        store.put(KEY, name.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private static PeerName persisted(StateStore store) {
        byte[] text = store.get(KEY).orElse(null);
        if (text == null) {
            return null;
        }
        try {
            return PeerName.parse(new String(text, StandardCharsets.US_ASCII));
        } catch (IllegalArgumentException e) {
            LOG.log(Level.WARNING, "ignoring the peer name in the state file: it is damaged");
            return null;
        }
    }

    private static PeerName ofMachine() {
        MachineId id = MachineId.read(ROOT);
        return id.isKnown() ? SystemPeerName.derive(id.machine(), id.system()) : null;
    }
}
