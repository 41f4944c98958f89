package weave.tools.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.FileTrouble;

/**
 * A source and its last good list. The list is saved, so that a host that starts while the source
 * fails finds its peers. One thread polls; any thread may read.
 */
final class PolledSource {
    static final int PEERS_MAX = 4096;

    private static final Logger LOG = System.getLogger("weaved.discovery");

    private final PeerSource source;
    private final StateStore store;
    private final String key;

    /** The first line of the saved list, so that the list of another source is not used. */
    private final String label;

    private volatile List<String> peers;
    private volatile String failure = "";

    /** When the last poll ended; empty if it failed, or there was none. */
    private volatile OptionalLong answeredNanos = OptionalLong.empty();

    PolledSource(PeerSource source, StateStore store) {
        this.source = source;
        this.store = store;
        this.key = "listed" + source.flag().substring(1);
        this.label = oneLine(source.flag() + "=" + source.value());
        List<String> saved = new String(store.get(key).orElse(new byte[0]), UTF_8).lines().toList();
        this.peers = saved.indexOf(label) == 0 ? saved.subList(1, saved.size()) : List.of();
    }

    String flag() {
        return source.flag();
    }

    /** Empty only if the source has never answered. */
    List<String> peers() {
        return peers;
    }

    /** Reads the source. A failure or an empty list leaves the peers as they are. */
    void poll() throws InterruptedException {
        try {
            accept(source.read().stream().distinct().sorted().toList());
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            fail(FileTrouble.reason(e));
        } catch (RuntimeException e) {
            fail(e.toString());
        }
    }

    private void accept(List<String> answer) throws IOException {
        if (answer.isEmpty()) {
            throw new IOException("the list is empty");
        }
        if (answer.size() > PEERS_MAX) {
            throw new IOException("the list has more than " + PEERS_MAX + " peers");
        }
        boolean isNew = !answer.equals(peers);
        if (isNew || !failure.isEmpty()) {
            LOG.log(Level.INFO, label + ": peers listed: " + answer.size());
        }
        if (isNew) {
            peers = answer;
            store.putOrDefer(key, (label + "\n" + String.join("\n", answer)).getBytes(UTF_8));
        }
        failure = "";
        answeredNanos = OptionalLong.of(System.nanoTime());
    }

    /** Whether the last poll succeeded, no longer ago than this. */
    boolean hasAnsweredWithin(Duration age) {
        return answeredNanos.stream().anyMatch(at -> System.nanoTime() - at <= age.toNanos());
    }

    private void fail(String reason) {
        String message = label + ": " + oneLine(reason);
        if (!message.equals(failure)) {
            LOG.log(Level.WARNING, message + "; retrying");
        }
        failure = message;
        answeredNanos = OptionalLong.empty();
    }

    Optional<Finding> finding() {
        String remedy =
                peers.isEmpty()
                        ? "fix the source; this host creates no IPAM ring until it lists a peer"
                        : "fix the source; its last list stays in use";
        return Optional.of(failure)
                .filter(message -> !message.isEmpty())
                .map(message ->
                        Finding.warn(Reasons.PEER_SOURCE_FAILING, source.flag(), message, remedy));
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
