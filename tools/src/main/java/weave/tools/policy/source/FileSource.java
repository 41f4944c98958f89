package weave.tools.policy.source;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFile;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Policies from a file, which is reloaded when it changes, however an editor saves it. If it is
 * invalid, the previous policies stay enforced.
 */
public final class FileSource implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The retry of an invalid file is delayed by one poll for each multiple of this size. */
    private static final int BYTES_PER_RETRY_STEP = 100_000;

    private final Path path;

    private final Task watch = new Task("policy file", this::poll).every(INTERVAL);

    private Runnable changed = () -> {};
    private volatile Snapshot snapshot = Snapshot.EMPTY;
    private volatile List<Finding> findings = List.of();
    private volatile String trouble;

    /** False while the file has been blank since the start. */
    private volatile boolean isLoaded;

    /** Polls until an unchanged invalid file is read again. */
    private long retryDelay;

    /** The file's stamp when it was last read; {@code null} if it was missing. */
    private FileStamp lastRead;

    /** The stamp at the last poll: a file is read only once it has stopped changing. */
    private FileStamp lastPolled;

    /** Changes when the file is modified or replaced, or a symlink to it is redirected. */
    private record FileStamp(Object file, long modified, long length) {}

    /**
     * Loads the file. A blank file leaves the previous run's policies in the kernel until it has
     * content.
     *
     * @throws PolicyException if it is invalid, so that the operator notices at start-up
     */
    public FileSource(Path path) {
        this.path = path;
        lastRead = stamp();
        try {
            adopt(load());
        } catch (PolicyFile.Blank blank) {
            if (lastRead != null && lastRead.length() == 0) {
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
        snapshot = Snapshot.of(loaded);
        findings = loaded.findings();
        trouble = null;
        isLoaded = true;
        findings.forEach(finding -> LOG.log(Level.WARNING, finding.message()));
    }

    private void reject(PolicyException broken) {
        String effect = isLoaded ? "" : "; new containers have no network";
        reportError(
                Level.WARNING,
                broken.getMessage() + effect + "; the old policies stay in force",
                null);
    }

    @Override
    public void begin(Scheduler scheduler, Runnable listener) {
        changed = listener;
        scheduler.add(watch);
    }

    /** Checks the file once. */
    void poll() {
        FileStamp now = stamp();
        boolean isStable = Objects.equals(now, lastPolled);
        lastPolled = now;
        // An I/O error may be transient, so an unchanged file is retried too.
        if (isStable
                && (!Objects.equals(now, lastRead) || (trouble != null && retryDelay-- <= 0))) {
            lastRead = now;
            retryDelay = now == null ? 0 : now.length() / BYTES_PER_RETRY_STEP;
            read();
        }
        watch.failIf(trouble());
    }

    private void read() {
        try {
            LoadedPolicies loaded = load();
            if (!Objects.equals(stamp(), lastRead)) {
                // Rewritten meanwhile: the part that was read may lack policies.
                lastRead = new FileStamp(null, -1, -1);
                return;
            }
            adopt(loaded);
            int count = snapshot.policies().size() + snapshot.tiered().size();
            int audited = snapshot.audited().names().size();
            LOG.log(
                    Level.INFO,
                    path
                            + " read; policies: "
                            + count
                            + (audited == 0 ? "" : ", audited: " + audited));
            changed.run();
        } catch (PolicyException broken) {
            reject(broken);
        } catch (RuntimeException bug) {
            reportError(Level.ERROR, path + " cannot be read: " + bug, bug);
        }
    }

    /** Logs an error once, however often it recurs. */
    private void reportError(Level level, String message, RuntimeException bug) {
        if (!message.equals(trouble)) {
            trouble = message;
            LOG.log(level, message, bug);
        }
    }

    private FileStamp stamp() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return new FileStamp(file.fileKey(), file.lastModifiedTime().toMillis(), file.size());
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
        Finding rejected =
                Finding.fail(Reasons.POLICY_FILE_REJECTED, path.toString(), rejection, remedy);
        return Stream.concat(Stream.of(rejected), findings.stream()).toList();
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public void close() {
        watch.cancel();
    }
}
