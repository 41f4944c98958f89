package weave.gossip.membership;

import java.util.Arrays;
import weave.gossip.hash.Sha256;

/** A SHA-256 hash. It identifies a record; that of the founding record identifies the network. */
public final class Digest extends ByteString implements Comparable<Digest> {
    public static final int LENGTH = 32;

    static final Digest ZERO = new Digest(new byte[LENGTH]);

    private Digest(byte[] bytes) {
        super(bytes);
    }

    /** The hash of the concatenated parts. */
    public static Digest of(byte[]... parts) {
        return new Digest(Sha256.of(parts));
    }

    public static Digest read(FieldReader in) throws MembershipException {
        return new Digest(in.bytes(LENGTH));
    }

    @Override
    public int compareTo(Digest other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }
}
