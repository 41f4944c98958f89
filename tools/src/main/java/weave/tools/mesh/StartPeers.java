package weave.tools.mesh;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import weave.gossip.store.StateStore;

/**
 * Whom to connect to at the start, and what the next start finds of that. A daemon that is started
 * again as it was, after a crash, a signal or a reboot, goes on with the peers it had, those of
 * {@code weave connect} and {@code weave forget} included; one that was ended by {@code weave
 * stop}, or is started with other peers, begins with those of its command line and the issuer of
 * its token.
 */
public final class StartPeers {
    private static final Logger LOG = System.getLogger("weaved");

    /** The peers that are connected to, one a line. */
    private static final String DIRECT = "direct-peers";

    /** Those of the command line, as long as nobody stopped the daemon for good. */
    private static final String SUPPLIED = "supplied-peers";

    /** The peer through which this host has joined. */
    private static final String ISSUER = "issuer-peer";

    private final StateStore store;

    public StartPeers(StateStore store) {
        this.store = store;
    }

    /** Whether an earlier run has written to this state. */
    public static boolean hasRun(StateStore store) {
        return store.get(DIRECT).isPresent();
    }

    /**
     * Chooses, and writes the choice down.
     *
     * @param resume whether to go on with the last run's in any case
     */
    public List<String> choose(List<String> supplied, boolean resume) {
        boolean isRestart = store.get(SUPPLIED).isPresent() && read(SUPPLIED).equals(supplied);
        List<String> chosen = resume || isRestart ? read(DIRECT) : withIssuer(supplied);
        LOG.log(
                Level.INFO,
                resume || isRestart
                        ? "Restart/resume detected - using persisted peer list: " + chosen
                        : "Launch detected - using supplied peer list: " + chosen);
        keep(chosen);
        write(SUPPLIED, supplied);
        return chosen;
    }

    /** An issuer that was forgotten stays so. */
    private List<String> withIssuer(List<String> supplied) {
        List<String> last = read(DIRECT);
        Stream<String> issuer =
                read(ISSUER).stream().filter(it -> last.contains(it) && !supplied.contains(it));
        return Stream.concat(supplied.stream(), issuer).toList();
    }

    void keepIssuer(String peer) {
        write(ISSUER, List.of(peer));
    }

    /** Stores the current peers, at once or when the disk is writable again. */
    void keep(List<String> peers) {
        write(DIRECT, peers);
    }

    /**
     * The next start is a new one.
     *
     * @throws IOException if that cannot be written
     */
    public void forgetStart() throws IOException {
        store.remove(SUPPLIED);
    }

    private List<String> read(String key) {
        byte[] text = store.get(key).orElse(new byte[0]);
        return new String(text, StandardCharsets.UTF_8).lines().toList();
    }

    private void write(String key, List<String> peers) {
        store.putOrDefer(key, String.join("\n", peers).getBytes(StandardCharsets.UTF_8));
    }
}
