package weave.tools.policy.network;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import weave.gossip.membership.SignedDocument;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFile;

/** The content of a policy file, compressed with zlib. Immutable. */
public final class PolicyText {
    /** Leaves room in a signed document for the fields of a {@link PolicyHistory}. */
    static final int COMPRESSED_MAX = SignedDocument.BODY_MAX - 1024;

    private final byte[] compressed;

    /** The bytes are checked only when they are read. */
    PolicyText(byte[] compressed) {
        this.compressed = compressed;
    }

    /**
     * @param source the file's name, for messages
     * @throws PolicyException if it is too large for the network
     */
    public static PolicyText of(String source, byte[] content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return limited(source, bytes.toByteArray());
    }

    /**
     * The inverse of {@link #toBase64}.
     *
     * @throws PolicyException if it is malformed or too large
     */
    public static PolicyText fromBase64(byte[] text) {
        try {
            return limited("the policy", Base64.getMimeDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new PolicyException("the policy is not in base64", e);
        }
    }

    private static PolicyText limited(String source, byte[] compressed) {
        if (compressed.length > COMPRESSED_MAX) {
            throw new PolicyException(
                    "%s exceeds %d MB when compressed: shorten it, or use --policy on each host"
                            .formatted(source, SignedDocument.BODY_MAX >> 20));
        }
        return new PolicyText(compressed);
    }

    public String toBase64() {
        return Base64.getEncoder().encodeToString(compressed);
    }

    int compressedLength() {
        return compressed.length;
    }

    void writeTo(OutputStream out) throws IOException {
        out.write(compressed);
    }

    /** The file's bytes. */
    public InputStream open() {
        return new InflaterInputStream(new ByteArrayInputStream(compressed));
    }

    /**
     * Loads it as a daemon loads its {@code --policy} file.
     *
     * @throws PolicyException if it is invalid
     */
    LoadedPolicies load(String source) {
        LoadedPolicies loaded =
                new LoadedPolicies(source, "correct it, and run weave policy apply again");
        PolicyFile.read(source, this::open, loaded);
        return loaded;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PolicyText text && Arrays.equals(compressed, text.compressed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(compressed);
    }
}
