package weave.tools.tune;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What has become of interfaces since they were recorded. */
final class Renames {
    private final HostAccess host;

    /** The interfaces that still exist, by their recorded names. */
    private final Map<String, InterfaceIdentity> present = new LinkedHashMap<>();

    Renames(HostAccess host, List<InterfaceIdentity> recorded) {
        this.host = host;
        recorded.forEach(one -> one.locate(host).ifPresent(now -> present.put(one.name(), now)));
    }

    List<InterfaceIdentity> interfaces() {
        return List.copyOf(present.values());
    }

    /** The present name; empty if the interface was removed. */
    Optional<String> nameOf(String recorded) {
        return Optional.ofNullable(present.get(recorded)).map(InterfaceIdentity::name);
    }

    /** The changes under the present names, without those of removed interfaces. */
    List<Change> apply(List<Change> changes) {
        List<Change> renamed = new ArrayList<>();
        for (Change change : changes) {
            InterfaceIdentity identity = present.get(change.setting().device());
            if (identity != null) {
                renamed.add(new Change(identity.rename(host, change.setting()), change.value()));
            } else if (change.setting().device().isEmpty()) {
                renamed.add(change);
            }
        }
        return renamed;
    }
}
