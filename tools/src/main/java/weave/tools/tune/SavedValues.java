package weave.tools.tune;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.support.ShellWord;

/** The values of {@code --persist}, fitted to the host as it has booted. */
public final class SavedValues {
    private final HostAccess host;
    private final List<String> peers;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();

    /** The present name of each saved interface that exists. */
    private final Map<String, String> names = new HashMap<>();

    SavedValues(HostAccess host, BootUnit.Saved saved) {
        this.host = host;
        this.peers = saved.peers();
        for (String name : Change.devices(saved.changes())) {
            locate(saved, name).ifPresentOrElse(now -> follow(name, now), () -> missing.add(name));
        }
        saved.changes().stream()
                .filter(change -> !missing.contains(change.setting().device()))
                .filter(change -> !isExceeded(renamed(change)))
                .forEach(changes::add);
    }

    /** Without a saved identity, the name must do. */
    private Optional<String> locate(BootUnit.Saved saved, String name) {
        return saved.interfaces().stream()
                .filter(identity -> identity.name().equals(name))
                .findFirst()
                .map(identity -> identity.locate(host))
                .orElseGet(() -> Optional.of(name).filter(_ -> host.exists(Nic.folder(name))));
    }

    private void follow(String name, String now) {
        names.put(name, now);
        if (!now.equals(name)) {
            notes.add(name + " is now called " + now + ".");
        }
    }

    private Change renamed(Change change) {
        String saved = change.setting().device();
        String now = names.getOrDefault(saved, saved);
        return now.equals(saved)
                ? change
                : new Change(change.setting().movedTo(host, now, List.of(saved)), change.value());
    }

    /** Sizes are only ever raised, so a larger one is somebody's later decision. */
    private boolean isExceeded(Change change) {
        Setting setting = change.setting();
        String now = setting.isCapacity() ? setting.read(host).orElse("") : "";
        if (size(now) <= size(change.value())) {
            return false;
        }
        notes.add(
                "Kept %s at %s, which is above the saved value."
                        .formatted(setting.text(), ShellWord.of(now)));
        return true;
    }

    /** The last number, which for TCP's buffers is the limit; -1 if there is none. */
    private static long size(String value) {
        String last = value.substring(value.lastIndexOf(' ') + 1);
        return last.matches("[0-9]{1,18}") ? Long.parseLong(last) : -1;
    }

    /** The changes to make. Interrupts are looked up on each call, as a restart may add some. */
    public List<Change> changes() {
        return changes.stream().map(this::renamed).toList();
    }

    /** The addresses that the watchdog probes besides the gateways. */
    public List<String> peers() {
        return peers;
    }

    /** A line for each renamed interface, and each value that is left as it is. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** The saved names of the interfaces that this host no longer has. */
    public List<String> missing() {
        return List.copyOf(missing);
    }
}
