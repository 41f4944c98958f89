package weave.tools.tune;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/**
 * The record of old and applied values. It is in {@code /run}, so it ends with a reboot as they do.
 * An old value is recorded before the setting is written.
 */
final class Journal {
    private final HostAccess host;
    private final Path file;
    private final Consumer<String> notes;

    /**
     * @param notes receives a line for each interface that an update finds renamed or removed
     */
    Journal(HostAccess host, Consumer<String> notes) {
        this.host = host;
        this.notes = notes;
        file = host.path("/run/weave/tune@" + ServiceRecord.namespaceOf("self") + ".json");
    }

    /** The content, for the interfaces as they are now. */
    JournalContent read() {
        return stored().following(host);
    }

    /** Also true for values of an interface that was removed since the last update. */
    boolean hasApplied() {
        return !stored().applied().isEmpty();
    }

    private JournalContent stored() {
        return Files.exists(file)
                ? TuneJson.read(file, JournalContent.class)
                : JournalContent.EMPTY;
    }

    private void noteInterfaces(JournalContent stored) {
        Renames renames = stored.renames(host);
        for (String name : Change.devices(stored.original())) {
            Optional<String> now = renames.nameOf(name);
            if (now.isEmpty()) {
                notes.accept(forgotten(name, stored));
            } else if (!now.get().equals(name)) {
                notes.accept(name + " is now called " + now.get() + ".");
            }
        }
    }

    private String forgotten(String name, JournalContent stored) {
        if (host.exists(Nic.folder(name))) {
            return "Forgot the values of " + name + ": another interface has that name now.";
        }
        if (stored.interfaces().stream().anyMatch(one -> one.name().equals(name))) {
            return "Forgot the values of " + name + ", which no longer exists.";
        }
        // Version 0.2.0 recorded only the name.
        return stored.original().stream()
                .filter(old -> old.setting().device().equals(name))
                .filter(old -> Change.valueOf(stored.applied(), old.setting()).isPresent())
                .map(old -> old.setting().command(host, old.value()))
                .collect(
                        Collectors.joining(
                                "; ",
                                "Forgot the values of %s, which was removed or renamed. They were: "
                                        .formatted(name),
                                ""));
    }

    /** Locked, because the watchdog is another process. */
    void update(UnaryOperator<JournalContent> change) {
        Path lockFile = file.resolveSibling("tune.lock");
        try {
            Files.createDirectories(file.getParent());
            try (FileChannel lock = FileChannel.open(lockFile, CREATE, WRITE)) {
                lock.lock();
                JournalContent stored = stored();
                noteInterfaces(stored);
                // The second step records the identities of interfaces that the change adds.
                JournalContent next = change.apply(stored.following(host)).following(host);
                if (next.equals(JournalContent.EMPTY)) {
                    Files.deleteIfExists(file);
                } else {
                    TuneJson.write(file, next);
                }
            }
        } catch (IOException e) {
            throw new HostException("cannot write " + file + ": " + FileTrouble.reason(e), e);
        }
    }
}
