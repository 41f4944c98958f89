package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the {@link Journal} holds. Version 0.2.0 wrote neither observed values nor interfaces.
 *
 * @param original the value that each setting had before it became ours
 * @param observed the values as they read after the changes. The kernel may round one, and a driver
 *     that restarts resets others
 * @param watchdog why the watchdog last reverted changes; empty if it has not
 */
record JournalContent(
        List<Change> original,
        List<Change> applied,
        List<Change> observed,
        List<InterfaceIdentity> interfaces,
        String watchdog) {
    static final JournalContent EMPTY =
            new JournalContent(List.of(), List.of(), List.of(), List.of(), "");

    JournalContent {
        original = List.copyOf(original);
        applied = List.copyOf(applied);
        observed = observed == null ? List.of() : List.copyOf(observed);
        List<String> devices = Change.devices(original);
        interfaces =
                interfaces == null
                        ? List.of()
                        : interfaces.stream().filter(one -> devices.contains(one.name())).toList();
        watchdog = watchdog == null ? "" : watchdog;
    }

    /** Whether a present value is the result of our changes, and not of somebody's later one. */
    boolean isOurs(Change present) {
        Setting setting = present.setting();
        List<String> ours =
                Stream.of(observed, applied)
                        .flatMap(values -> Change.valueOf(values, setting).stream())
                        .toList();
        if (ours.isEmpty()) {
            // A driver may have reset it, and the result was not recorded.
            return setting.isAffinity() && Change.valueOf(original, setting).isPresent();
        }
        return ours.stream().anyMatch(value -> setting.isSame(value, present.value()));
    }

    /** Under the present names of the interfaces, and without those that were removed. */
    JournalContent following(HostAccess host) {
        Renames renames = renames(host);
        return new JournalContent(
                renames.apply(original),
                renames.apply(applied),
                renames.apply(observed),
                renames.interfaces(),
                watchdog);
    }

    /** An interface that has no recorded identity is taken to be the one that has its name. */
    Renames renames(HostAccess host) {
        List<InterfaceIdentity> all = new ArrayList<>(interfaces);
        for (InterfaceIdentity named : InterfaceIdentity.of(host, original)) {
            if (interfaces.stream().noneMatch(one -> one.name().equals(named.name()))) {
                all.add(named);
            }
        }
        return new Renames(host, all);
    }

    /**
     * Before changes are written. A value that is not ours becomes the one to restore.
     *
     * @param present the values of all settings that the changes affect
     */
    JournalContent intending(List<Change> present, List<Change> changes) {
        List<Change> foreign = present.stream().filter(value -> !isOurs(value)).toList();
        List<Change> possible =
                changes.stream()
                        .filter(change -> Change.valueOf(present, change.setting()).isPresent())
                        .toList();
        return new JournalContent(
                Change.with(original, foreign),
                Change.without(applied, foreign),
                Change.with(Change.without(observed, present), possible),
                interfaces,
                "");
    }

    JournalContent withApplied(Change change) {
        List<Change> all = Change.with(applied, List.of(change));
        return new JournalContent(original, all, observed, interfaces, watchdog);
    }

    JournalContent withObserved(List<Change> values) {
        List<Change> all = Change.with(observed, values);
        return new JournalContent(original, applied, all, interfaces, watchdog);
    }

    /**
     * @param restored settings that have these earlier values again
     * @param abandoned settings that are no longer ours
     */
    JournalContent withRestored(List<Change> restored, List<Change> abandoned, String verdict) {
        List<Change> ended =
                Change.with(abandoned, restored.stream().filter(original::contains).toList());
        // A value of an earlier --apply is in effect again.
        List<Change> earlier = Change.without(restored, ended);
        List<Change> reapplied =
                earlier.stream()
                        .filter(value -> Change.valueOf(applied, value.setting()).isPresent())
                        .toList();
        return new JournalContent(
                Change.without(original, ended),
                Change.with(Change.without(applied, ended), reapplied),
                Change.with(Change.without(observed, ended), earlier),
                interfaces,
                verdict);
    }
}
