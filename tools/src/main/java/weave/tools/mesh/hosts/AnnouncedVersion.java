package weave.tools.mesh.hosts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The software version in the labels of a host's entry. The entry outlives a restart, after which
 * the host may run software that announces nothing, so the labels also name the peer's uid.
 */
final class AnnouncedVersion {
    private static final String VERSION = "version";
    private static final String UID = "uid";

    private static final String FEATURES = "features";

    /** The feature of a daemon that does not enforce audited policies. */
    private static final String AUDIT = "audit";

    /** The only release whose entries have no labels. */
    private static final String UNLABELLED = "0.1.0";

    /** Another peer's text reaches terminals. */
    private static final Pattern VALID = Pattern.compile("[0-9][0-9A-Za-z.+~_-]{0,63}");

    private AnnouncedVersion() {}

    static Map<String, String> labels(String version, long uid) {
        return Map.of(VERSION, version, UID, Long.toUnsignedString(uid), FEATURES, AUDIT);
    }

    /** Whether the peer's current daemon knows audit mode. */
    static boolean hasAudit(Map<String, String> labels, long uid) {
        return read(labels, uid).isPresent()
                && List.of(labels.getOrDefault(FEATURES, "").split(",", -1)).contains(AUDIT);
    }

    /** Empty if the labels are invalid, or if a previous daemon of the peer has announced them. */
    static Optional<String> read(Map<String, String> labels, long uid) {
        if (labels.isEmpty()) {
            return Optional.of(UNLABELLED);
        }
        return Optional.ofNullable(labels.get(VERSION))
                .filter(_ -> Long.toUnsignedString(uid).equals(labels.get(UID)))
                .filter(VALID.asMatchPredicate());
    }
}
