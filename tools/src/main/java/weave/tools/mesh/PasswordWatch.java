package weave.tools.mesh;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import weave.gossip.crypto.Password;
import weave.gossip.text.PlainText;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Polls {@code --password-file}. A change counts when two polls in a row read the same, because a
 * half-written file would expel peers. While the file is unusable the last passwords stay in use.
 */
public final class PasswordWatch implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Path path;
    private final Task polls = new Task("password file", this::poll).every(INTERVAL);
    private Consumer<List<Password>> listener = _ -> {};
    private volatile PasswordFile current;
    private volatile String failure;
    private volatile boolean isMember;
    private Reading previous;

    /** The result of one poll; one of the two is {@code null}. */
    private record Reading(PasswordFile file, String failure) {}

    /**
     * Reads the file for the first time.
     *
     * @throws IOException if it is unusable
     */
    public PasswordWatch(Path path, boolean isMember) throws IOException {
        this.isMember = isMember;
        this.path = path;
        this.current = PasswordFile.read(path, isMember);
        log(current.passwords());
    }

    /** Sets the listener for each new list, which is called on the polling thread. */
    public void onChange(Consumer<List<Password>> value) {
        listener = value;
    }

    /** Accepts a file without passwords from now on. */
    void becameMember() {
        isMember = true;
    }

    /** Starts polling. */
    public void start(Scheduler scheduler) {
        scheduler.add(polls);
    }

    public Path path() {
        return path;
    }

    /** The last usable content. */
    public PasswordFile current() {
        return current;
    }

    /** Why the file is unusable at present. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    void poll() {
        Reading reading = read();
        boolean isStable = reading.equals(previous);
        previous = reading;
        if (!isStable) {
            return;
        }
        if (reading.failure() != null && !reading.failure().equals(failure)) {
            LOG.log(Level.WARNING, reading.failure() + "; the previous passwords stay in use");
        }
        failure = reading.failure();
        if (reading.file() != null) {
            boolean isChanged = !reading.file().passwords().equals(current.passwords());
            current = reading.file();
            if (isChanged) {
                log(current.passwords());
                listener.accept(current.passwords());
            }
        }
    }

    private Reading read() {
        try {
            return new Reading(PasswordFile.read(path, isMember), null);
        } catch (IOException e) {
            return new Reading(null, e.getMessage());
        }
    }

    private void log(List<Password> passwords) {
        LOG.log(Level.INFO, "Passwords from " + path + ": " + passwords);
        for (Password password : passwords) {
            String text = new String(password.bytes(), StandardCharsets.UTF_8);
            if (!PlainText.value(text).equals(text)) {
                LOG.log(
                        Level.WARNING,
                        "password "
                                + password.label()
                                + " begins or ends with a newline, spaces or quotes: they are part"
                                + " of it and must match on every host");
            }
        }
    }

    @Override
    public void close() {
        polls.cancel();
    }
}
