package weave.gossip.ipam;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import weave.gossip.gob.GobException;

/**
 * A ring as the two ends of a join send it.
 *
 * <pre>
 *   | 1 if the sender has a ring or would create one, else 0 (1) | gob: ring |
 * </pre>
 */
final class RingDescription {
    /** A larger ring is described by its seeds, because a fact and a form have 64 KB. */
    private static final int LENGTH_MAX = 40_000;

    private RingDescription() {}

    static byte[] encode(Ring ring, boolean isElector) {
        byte[] gob = IpamCodec.encode(IpamCodec.RING, ring);
        if (gob.length > LENGTH_MAX) {
            gob = IpamCodec.encode(IpamCodec.RING, ring.with(List.of()));
        }
        byte[] description = new byte[1 + gob.length];
        description[0] = (byte) (exists(ring) || isElector ? 1 : 0);
        System.arraycopy(gob, 0, description, 1, gob.length);
        return description;
    }

    /** Empty if it is malformed. */
    static Optional<Ring> decode(byte[] description) {
        try {
            byte[] gob = Arrays.copyOfRange(description, 1, description.length);
            return Optional.of(IpamCodec.decode(IpamCodec.RING, gob)).filter(Ring::isConsistent);
        } catch (GobException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    static boolean promisesRing(byte[] description) {
        return description[0] == 1;
    }

    static boolean exists(Ring ring) {
        return !ring.isEmpty() || !ring.seeds().isEmpty();
    }
}
