package weave.tools.mesh.hosts;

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

    /** The only release whose entries have no labels. */
    private static final String UNLABELLED = "0.1.0";

    /** Another peer's text reaches terminals. */
    private static final Pattern VALID = Pattern.compile("[0-9][0-9A-Za-z.+~_-]{0,63}");

    private AnnouncedVersion() {}

    static Map<String, String> labels(String version, long uid) {
        return Map.of(VERSION, version, UID, Long.toUnsignedString(uid));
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
