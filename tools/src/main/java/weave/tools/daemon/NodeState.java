package weave.tools.daemon;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import weave.core.dataplane.CountersFile;
import weave.core.peer.PeerName;
import weave.gossip.store.StateStore;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.FallbackFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/** The state's file, with refusals that say what was tried and which flag chooses the file. */
public final class NodeState {
    private static final Logger LOG = System.getLogger("weaved");
    private static final String OPTION = "--db-prefix";

    /** Files that only an earlier run can have left when the name is persisted. */
    private static final List<String> TRACES =
            List.of("state.db", "state.db.damaged-1", "counters");

    /** Free space that the counters file leaves, for the state file and for other writers. */
    private static final long RESERVE_BYTES = 1 << 20;

    private NodeState() {}

    /** To be read and written. */
    public static StateStore open(String prefix) throws IOException {
        try {
            StateStore store = StateStore.open(prefix);
            requireWritableOnFirstStart(prefix, store);
            return store;
        } catch (FileSystemException e) {
            throw FileTrouble.explained("cannot read", OPTION, e);
        }
    }

    /** Writes the file once, so that an unwritable disk is known before the first allocation. */
    private static void requireWritableOnFirstStart(String prefix, StateStore store) {
        try {
            store.rewrite();
        } catch (IOException e) {
            if (!startsDespite(prefix, e)) {
                throw e instanceof FileSystemException named
                        ? FileTrouble.explained("cannot write", OPTION, named)
                        : new HostException(store.writeFailure().orElseThrow(), e);
            }
        }
    }

    /**
     * Whether the daemon starts although it cannot write at this prefix. It does not if it lacks
     * the permission, or if the prefix was chosen and never used: those are the operator's
     * mistakes.
     */
    static boolean startsDespite(String prefix, IOException refused) {
        return !(refused instanceof AccessDeniedException)
                && (prefix.equals(NodeConfig.DATABASE_PREFIX_DEFAULT)
                        || TRACES.stream().anyMatch(file -> Files.exists(Path.of(prefix + file))));
    }

    /** To be read only: nothing on the disk changes. */
    public static StateStore look(String prefix) throws IOException {
        try {
            return StateStore.look(prefix);
        } catch (FileSystemException e) {
            throw FileTrouble.explained("cannot read", OPTION, e);
        }
    }

    /** The file for the dataplane's counters: beside the state if there is room, else in /run. */
    public static Path countersFile(String prefix) {
        Path file = Path.of(prefix + "counters");
        Path fallback = FallbackFile.of(file);
        if (hasRoomForCounters(file) || !hasRoomForCounters(fallback)) {
            discard(fallback);
            return file;
        }
        discard(file);
        LOG.log(Level.WARNING, "cannot write " + file + "; the counters are in " + fallback);
        return fallback;
    }

    private static boolean hasRoomForCounters(Path file) {
        try {
            CountersFile.create(file).close();
            return file.toFile().getUsableSpace() >= RESERVE_BYTES;
        } catch (UncheckedIOException refused) {
            return false;
        }
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot delete " + file + ": " + FileTrouble.reason(e));
        }
    }

    /** Makes the folder of the state, if there is none. */
    public static void makeFolder(String prefix) throws IOException {
        Path folder = Path.of(prefix + "state.db").toAbsolutePath().getParent();
        if (Files.exists(folder)) {
            return;
        }
        try {
            Files.createDirectories(folder);
        } catch (FileSystemException e) {
            if (startsDespite(prefix, e)) {
                return; // the store creates it with its first successful write
            }
            throw FileTrouble.explained("cannot write", OPTION, e);
        }
        LOG.log(Level.INFO, "created the directory " + folder);
    }

    /** Stores the peer's name for the next run, at once or when the disk is writable again. */
    public static void persist(StateStore store, PeerName name) throws IOException {
        store.deferringFailures(() -> NodeName.persist(store, name));
    }
}
