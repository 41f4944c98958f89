package weave.tools.tune;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A setting with a value for it: a new one, or one to restore. */
public record Change(Setting setting, String value) {
    public Change {
        Objects.requireNonNull(setting, "setting");
        Objects.requireNonNull(value, "value");
    }

    /** The interfaces that changes concern. */
    public static List<String> devices(List<Change> changes) {
        return changes.stream()
                .map(change -> change.setting.device())
                .filter(device -> !device.isEmpty())
                .distinct()
                .toList();
    }

    /** The value that changes have for a setting. */
    static Optional<String> valueOf(List<Change> changes, Setting setting) {
        return changes.stream()
                .filter(change -> change.setting.equals(setting))
                .map(Change::value)
                .findFirst();
    }

    /** The changes whose settings are not among the others'. */
    static List<Change> without(List<Change> changes, List<Change> others) {
        return changes.stream().filter(one -> valueOf(others, one.setting).isEmpty()).toList();
    }

    /** The changes, with the others added or in place of those for the same settings. */
    static List<Change> with(List<Change> changes, List<Change> others) {
        return Stream.concat(without(changes, others).stream(), others.stream()).toList();
    }
}
