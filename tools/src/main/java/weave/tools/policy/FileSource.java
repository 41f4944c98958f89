package weave.tools.policy;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.NamespacePolicy;
import weave.tools.daemon.findings.Finding;

/**
 * Policies in a file, which is read again when it has changed, however an editor saves it. A broken
 * one leaves the old ones in force.
 */
public final class FileSource implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Each so many bytes of a broken file delay the next attempt by a step. */
    private static final int BYTES_PER_RETRY_STEP = 100_000;

    private final Path path;

    /** A platform thread: parsing a long file would block a carrier of virtual threads. */
    private final Thread watch =
            Thread.ofPlatform().daemon().name("weaved-policy-file").unstarted(this::run);

    private Runnable changed = () -> {};
    private volatile List<NamespacePolicy> policies = List.of();
    private volatile List<Finding> findings = List.of();
    private volatile String trouble;

    /** False while the file has been blank since the start. */
    private volatile boolean isLoaded;

    /** Steps until an unchanged broken file is read again. */
    private long retryDelay;

    /** By which a file is known to be as it was; {@code null} if there is none. */
    private Look read;

    /** As it was at the last look: only one that nobody is writing is read. */
    private Look seen;

    /** What changes with a file, links to it included. */
    private record Look(Object file, long modified, long length) {}

    /**
     * Reads it. A blank file leaves the previous run's policies in the kernel until it has content.
     *
     * @throws PolicyException if it is broken now: an operator who starts with it wants to know
     */
    public FileSource(Path path) {
        this.path = path;
        read = look();
        try {
            adopt(load());
        } catch (PolicyFile.Blank blank) {
            if (read != null && read.length() == 0) {
                throw blank;
            }
            reject(blank);
        }
    }

    private LoadedPolicies load() {
        LoadedPolicies loaded = new LoadedPolicies(path.toString());
        PolicyFile.read(path, loaded);
        return loaded;
    }

    private void adopt(LoadedPolicies loaded) {
        policies = loaded.policies();
        findings = loaded.findings();
        trouble = null;
        isLoaded = true;
        findings.forEach(finding -> LOG.log(Level.WARNING, finding.message()));
    }

    private void reject(PolicyException broken) {
        String effect = isLoaded ? "" : "; new containers have no network";
        complain(
                Level.WARNING,
                broken.getMessage() + effect + "; the old policies stay in force",
                null);
    }

    @Override
    public void begin(Runnable listener) {
        changed = listener;
        watch.start();
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                step();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Looks now. */
    void step() {
        Look now = look();
        boolean isStill = Objects.equals(now, seen);
        seen = now;
        // What the system refused may work a moment later, with the file as it was.
        if (isStill && (!Objects.equals(now, read) || (trouble != null && retryDelay-- <= 0))) {
            read = now;
            retryDelay = now == null ? 0 : now.length() / BYTES_PER_RETRY_STEP;
            read();
        }
    }

    private void read() {
        try {
            LoadedPolicies loaded = load();
            if (!Objects.equals(look(), read)) {
                // Rewritten meanwhile: the part that was read may lack policies.
                read = new Look(null, -1, -1);
                return;
            }
            adopt(loaded);
            LOG.log(Level.INFO, path + " read; policies: " + policies.size());
            changed.run();
        } catch (PolicyException broken) {
            reject(broken);
        } catch (RuntimeException bug) {
            complain(Level.ERROR, path + " cannot be read: " + bug, bug);
        }
    }

    /** Logs what is wrong once, however often it is found. */
    private void complain(Level level, String what, RuntimeException bug) {
        if (!what.equals(trouble)) {
            trouble = what;
            LOG.log(level, what, bug);
        }
    }

    private Look look() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return new Look(file.fileKey(), file.lastModifiedTime().toMillis(), file.size());
        } catch (IOException gone) {
            return null;
        }
    }

    @Override
    public boolean isReady() {
        return isLoaded;
    }

    @Override
    public List<Finding> findings() {
        String rejection = trouble;
        if (rejection == null) {
            return findings;
        }
        String remedy = "correct the file; for all problems: weave policy check " + path;
        Finding rejected = Finding.fail("PolicyFileRejected", path.toString(), rejection, remedy);
        return Stream.concat(Stream.of(rejected), findings.stream()).toList();
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(policies, Map.of(), List.of());
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public void close() {
        watch.interrupt();
    }
}
