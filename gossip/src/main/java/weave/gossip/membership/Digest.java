package weave.gossip.membership;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** A SHA-256 hash. It identifies a record; that of the founding record identifies the network. */
public final class Digest implements Comparable<Digest> {
    public static final int LENGTH = 32;

    static final Digest ZERO = new Digest(new byte[LENGTH]);

    private final byte[] bytes;
    private final int hash;

    private Digest(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    /** The hash of the concatenated parts. */
    public static Digest of(byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (byte[] part : parts) {
                digest.update(part);
            }
            return new Digest(digest.digest());
        } catch (NoSuchAlgorithmException everyJdkHasIt) {
            throw new AssertionError(everyJdkHasIt);
        }
    }

    public static Digest read(FieldReader in) throws MembershipException {
        return new Digest(in.bytes(LENGTH));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** The first 16 hexadecimal digits, for people to read. */
    public String abbreviated() {
        return HexFormat.of().formatHex(bytes, 0, Long.BYTES);
    }

    @Override
    public int compareTo(Digest other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Digest digest && Arrays.equals(bytes, digest.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** 64 hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
