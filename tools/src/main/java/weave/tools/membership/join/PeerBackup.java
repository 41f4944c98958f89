package weave.tools.membership.join;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.store.StateStore;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.mesh.PeersService;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * Keeps a copy of a member's peers beside its key, and restores them after the state file is lost.
 * A host behind NAT could not find the mesh otherwise. Each line has a state key, a tab and one
 * line of its value.
 */
public final class PeerBackup {
    private static final Logger LOG = System.getLogger("weaved");

    private static final int LENGTH_MAX = 1 << 20;
    private static final String MEMBERS = PeersService.MEMBERS;
    private static final String TARGETS = "direct-peers";
    private static final String ISSUER = "issuer-peer";
    private static final List<String> DIRECT = List.of(TARGETS, "supplied-peers", ISSUER);

    private final IdentitySettings identity;
    private final StateStore store;
    private final Path file;
    private final Map<String, String> copy;

    /** What the file has; {@code null} before the first write. Guarded by this object. */
    private String written;

    private boolean hasFailed;

    /** Restores the remembered members. To be called before any service reads the state. */
    public PeerBackup(IdentitySettings identity, StateStore store) {
        this.identity = identity;
        this.store = store;
        this.file = identity.peersFile();
        this.copy = identity.isInUse() ? read() : Map.of();
        if (lacks(MEMBERS)) {
            restore(MEMBERS);
        }
    }

    /**
     * Restores the direct peers, and from then on copies each change. To be called after the
     * allocator has started, because it recognises a lost state by their absence.
     */
    public void begin() {
        // A state file from before the host joined has direct peers, but no issuer.
        if (lacks(TARGETS) || lacks(ISSUER)) {
            DIRECT.forEach(this::restore);
        }
        store.onWritten(this::save);
        save();
    }

    private boolean lacks(String key) {
        return copy.containsKey(key) && store.get(key).isEmpty();
    }

    private void restore(String key) {
        if (copy.containsKey(key)) {
            store.putOrDefer(key, copy.get(key).getBytes(StandardCharsets.UTF_8));
        }
    }

    private Map<String, String> read() {
        Map<String, String> values = new HashMap<>();
        try (InputStream in = Files.newInputStream(file)) {
            new String(in.readNBytes(LENGTH_MAX), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\t", 2))
                    .filter(fields -> fields.length == 2)
                    .forEach(fields -> values.merge(fields[0], fields[1], (a, b) -> a + "\n" + b));
        } catch (NoSuchFileException _) {
            // The host has joined with an earlier version.
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot read " + file + ": " + FileTrouble.reason(e));
        }
        return values;
    }

    private synchronized void save() {
        String text =
                Stream.concat(DIRECT.stream(), Stream.of(MEMBERS))
                        .flatMap(this::linesOf)
                        .collect(Collectors.joining());
        if (!identity.isInUse() || text.equals(written)) {
            return;
        }
        try {
            AtomicFile.replacePrivately(file, text.getBytes(StandardCharsets.UTF_8));
            written = text;
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.log(Level.WARNING, "cannot write " + file + ": " + FileTrouble.reason(e));
            }
            hasFailed = true;
        }
    }

    /** An empty value has one line, because it differs from a missing one. */
    private Stream<String> linesOf(String key) {
        return store.get(key).stream()
                .map(value -> new String(value, StandardCharsets.UTF_8).strip())
                .flatMap(value -> Stream.of(value.split("\n", -1)))
                .map(line -> key + "\t" + line + "\n");
    }
}
