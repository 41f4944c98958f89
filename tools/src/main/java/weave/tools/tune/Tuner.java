package weave.tools.tune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import weave.tools.support.ShellWord;

/** Applies runtime settings, and restores their old values. */
public final class Tuner {
    /** What {@link #revert} has done. */
    public enum Outcome {
        RESTORED("The old values are restored."),
        PARTLY_RESTORED("The other old values are restored."),
        NOTHING_LEFT("No applied value is in effect any more."),
        NOTHING_APPLIED("No value was applied.");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private static final Comparator<Change> ORDER =
            Comparator.comparing(change -> change.setting().kind());

    private final HostAccess host;
    private final Journal journal;
    private final Consumer<String> progress;
    private final List<String> failures = new ArrayList<>();

    /**
     * @param progress receives each command before it takes effect, and what is left alone
     */
    public Tuner(HostAccess host, Consumer<String> progress) {
        this.host = host;
        this.journal = new Journal(host, progress);
        this.progress = progress;
    }

    /** One line for each setting that could not be written. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** The values that are in effect because of {@link #apply}. */
    public List<Change> applied() {
        JournalContent content = journal.read();
        return content.applied().stream()
                .filter(change -> present(change).filter(content::isOurs).isPresent())
                .toList();
    }

    /** The same as {@link #applied}, but it names those that have been changed since. */
    public List<Change> appliedToSave() {
        journal.update(UnaryOperator.identity());
        List<Change> ours = applied();
        for (Change change : Change.without(journal.read().applied(), ours)) {
            present(change).ifPresent(now -> progress.accept(changedSince("Left out", now) + "."));
        }
        return ours;
    }

    private static String changedSince(String verb, Change present) {
        return "%s %s, which was set to %s after --apply"
                .formatted(verb, present.setting().text(), ShellWord.of(present.value()));
    }

    private Optional<Change> present(Change change) {
        return change.setting().read(host).map(value -> new Change(change.setting(), value));
    }

    /** Why the watchdog reverted the last changes; empty if it did not. */
    public String watchdogVerdict() {
        return journal.read().watchdog();
    }

    /** Those of the changes that are still to be made, and may or may not reset a link. */
    public List<Change> pending(List<Change> changes, boolean resetsLink) {
        return changes.stream()
                .filter(change -> change.setting().mayResetLink(host) == resetsLink)
                .filter(change -> !isInEffect(change))
                .toList();
    }

    private boolean isInEffect(Change change) {
        return present(change)
                .filter(now -> change.setting().isSame(now.value(), change.value()))
                .isPresent();
    }

    /**
     * The present values of the settings that these changes affect. A driver that restarts also
     * resets the affinities of its interrupts and queues.
     */
    public List<Change> affected(List<Change> changes) {
        List<Setting> settings = new ArrayList<>(changes.stream().map(Change::setting).toList());
        List<String> restarted =
                settings.stream()
                        .filter(setting -> setting.mayResetLink(host))
                        .map(Setting::device)
                        .distinct()
                        .toList();
        restarted.forEach(nic -> settings.addAll(affinities(nic)));
        return settings.stream()
                .distinct()
                .flatMap(setting ->
                        setting.read(host).map(value -> new Change(setting, value)).stream())
                .toList();
    }

    private List<Setting> affinities(String nic) {
        List<Setting> settings = new ArrayList<>();
        if (!Managers.read(host).irqbalance()) {
            for (Interrupt irq : Interrupt.of(host, nic)) {
                settings.add(new Setting(Setting.Kind.IRQ, nic, irq.name()));
            }
        }
        String queues = Nic.folder(nic) + "queues/";
        for (String queue : host.list(queues, "[rt]x-[0-9]+")) {
            String file = queue.startsWith("rx") ? "/rps_cpus" : "/xps_cpus";
            settings.add(Setting.file(nic, queues + queue + file));
        }
        return settings;
    }

    /** Records the old values, then writes the new ones. A failure does not stop the others. */
    public void apply(List<Change> changes) {
        if (changes.isEmpty()) {
            return;
        }
        List<Change> old = affected(changes);
        journal.update(content -> content.intending(old, changes));
        for (Change change : changes.stream().sorted(ORDER).toList()) {
            if (old.stream().noneMatch(value -> value.setting().equals(change.setting()))) {
                failures.add(command(change) + ": this host does not have that setting");
            } else if (write(change)) {
                journal.update(content -> content.withApplied(change));
            }
        }
        // A restart renames the interrupts of a renamed interface.
        List<Change> now =
                journal.read().renames(host).apply(old).stream()
                        .flatMap(value -> present(value).stream())
                        .toList();
        journal.update(content -> content.withObserved(now));
    }

    /**
     * Restores the recorded values that nobody has changed since. Those that fail stay recorded.
     */
    public Outcome revert() {
        boolean wasApplied = journal.hasApplied();
        journal.update(UnaryOperator.identity());
        boolean isAnyOurs = !applied().isEmpty();
        List<String> kept = restore(journal.read().original(), "");
        if (!wasApplied) {
            return Outcome.NOTHING_APPLIED;
        }
        if (!isAnyOurs) {
            return Outcome.NOTHING_LEFT;
        }
        return kept.isEmpty() ? Outcome.RESTORED : Outcome.PARTLY_RESTORED;
    }

    /**
     * Writes earlier values where the present ones are ours.
     *
     * @param verdict the watchdog's, to which those are added that are kept; else empty
     * @return a line for each value that is kept
     */
    List<String> restore(List<Change> values, String verdict) {
        JournalContent content = journal.read();
        // This is decided first, because restoring one setting may reset others.
        List<Change> foreign =
                values.stream()
                        .flatMap(old -> present(old).filter(now -> !now.equals(old)).stream())
                        .filter(now -> !content.isOurs(now))
                        .toList();
        List<String> kept = foreign.stream().map(now -> changedSince("Kept", now)).toList();
        kept.forEach(line -> progress.accept(line + "."));
        List<Change> restored = new ArrayList<>();
        // Within a kind in reverse, because offloads depend on those before them.
        for (Change value : values.reversed().stream().sorted(ORDER).toList()) {
            Setting setting = value.setting();
            // Somebody else's value is written only if a restart has just reset it.
            String wanted = Change.valueOf(foreign, setting).orElse(value.value());
            List<Change> renamed =
                    content.renames(host).apply(List.of(new Change(setting, wanted)));
            if (renamed.stream().allMatch(this::establish)) {
                restored.add(value);
            }
        }
        String whole =
                verdict.isEmpty() || kept.isEmpty()
                        ? verdict
                        : verdict + ". " + String.join(". ", kept);
        journal.update(now -> {
            Renames renames = content.renames(host);
            return now.withRestored(renames.apply(restored), renames.apply(foreign), whole);
        });
        return kept;
    }

    private boolean establish(Change change) {
        Optional<String> now = change.setting().read(host);
        // An interrupt or queue that no longer exists has nothing to restore.
        boolean isGone = now.isEmpty() && change.setting().kind().compareTo(Setting.Kind.IRQ) >= 0;
        return isGone || now.equals(Optional.of(change.value())) || write(change);
    }

    private String command(Change change) {
        return change.setting().command(host, change.value());
    }

    private boolean write(Change change) {
        String command = command(change);
        progress.accept(command);
        try {
            change.setting().write(host, change.value());
            return true;
        } catch (IOException e) {
            failures.add(command + ": " + e.getMessage());
            return false;
        }
    }
}
