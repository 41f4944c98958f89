package weave.gossip.wire;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One run of a peer, with its claim to the peer name at one moment.
 *
 * @param uid unsigned
 * @param ageMillis the time spent in this standing, by the peer's monotonic clock
 */
public record Incarnation(long uid, Standing standing, long ageMillis) {
    /** The feature by which a peer announces its standing and that it takes identity messages. */
    public static final String FEATURE = "WeavedIdentity";

    /** The limit of an age, which leaves room for additions. */
    static final long AGE_MAX = 999_999_999_999_999L;

    private static final Pattern VALUE =
            Pattern.compile("(yielded|alone|joined) ([0-9]{1,15})( .*)?");

    /** The strength of a claim to a name, weakest first. */
    public enum Standing {
        /** It has found that another running host has the better claim. */
        YIELDED,
        /** It has had no neighbour yet. */
        ALONE,
        /** It has or had a neighbour. */
        JOINED
    }

    /**
     * The incarnation that a peer announces; empty if it lacks {@link #FEATURE}.
     *
     * @throws WireException if the value is malformed
     */
    public static Optional<Incarnation> of(Features features) throws WireException {
        String value = features.others().get(FEATURE);
        if (value == null) {
            return Optional.empty();
        }
        Matcher words = VALUE.matcher(value);
        if (!words.matches()) {
            throw new WireException("field " + FEATURE + ": expected a standing and an age");
        }
        Standing standing = Standing.valueOf(words.group(1).toUpperCase(Locale.ROOT));
        return Optional.of(
                new Incarnation(features.uid(), standing, Long.parseLong(words.group(2))));
    }

    /** The value of {@link #FEATURE}. */
    public String toFeature() {
        return standing.name().toLowerCase(Locale.ROOT) + " " + ageMillis;
    }

    /** Whether this one keeps the name: by standing, then by age, then by the lower UID. */
    public boolean outranks(Incarnation other) {
        if (standing != other.standing) {
            return standing.compareTo(other.standing) > 0;
        }
        return ageMillis == other.ageMillis ? winsTieWith(other) : ageMillis > other.ageMillis;
    }

    public boolean winsTieWith(Incarnation other) {
        return Long.compareUnsigned(uid, other.uid) < 0;
    }

    public Incarnation olderBy(long millis) {
        return new Incarnation(uid, standing, Math.min(ageMillis + millis, AGE_MAX));
    }
}
