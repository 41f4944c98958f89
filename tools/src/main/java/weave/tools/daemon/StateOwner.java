package weave.tools.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.SystemPeerName;
import weave.gossip.store.StateStore;
import weave.tools.host.MachineId;

/**
 * Tells the state of this machine from one that came with a copied disk. Addresses, names and the
 * peer's own name belong to the machine it was copied from; whom to connect to, both want to know.
 */
final class StateOwner {
    private static final String KEY = "machine";
    private static final Set<String> OF_EVERY_COPY = Set.of("direct-peers", "supplied-peers");

    private final StateStore store;
    private final Optional<String> here;

    /**
     * @param root of the file system in which the machine's id is
     */
    StateOwner(StateStore store, Path root) {
        this.store = store;
        this.here =
                MachineId.isLasting(root)
                        ? Optional.of(mark(MachineId.read(root).machine()))
                        : Optional.empty();
    }

    /** Whether the state was made on another machine. What does not say so is this one's. */
    boolean isAnother() {
        Optional<String> made =
                store.get(KEY).map(text -> new String(text, StandardCharsets.US_ASCII));
        return made.isPresent() && here.isPresent() && !made.equals(here);
    }

    /** Leaves out what only the other machine can have. */
    void dropWhatIsAnothers() throws IOException {
        for (String key : store.keys()) {
            if (!OF_EVERY_COPY.contains(key)) {
                store.remove(key);
            }
        }
    }

    /** Notes that the state is this machine's from now on. */
    void claim() throws IOException {
        if (here.isPresent()) {
            store.put(KEY, here.get().getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** The id itself is not for others to read. */
    private static String mark(byte[] machine) {
        return SystemPeerName.derive(machine, new byte[0]).toString();
    }
}
