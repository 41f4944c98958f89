package weave.tools.policy.network;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.membership.SignedDocument;
import weave.tools.policy.file.PolicyException;

/**
 * The body of the network's signed policy. It carries earlier versions too, so that every member
 * can show them and every administrator can restore them. Numbers are big-endian.
 *
 * <pre>
 *   body      format (1) │ text │ count (1) │ earlier…
 *   earlier   version (8) │ seconds since 1970 (8) │ text
 *   text      length (4) │ zlib stream
 * </pre>
 *
 * @param versions from new to old; the first is the document's own
 */
record PolicyHistory(List<Version> versions) {
    static final int EARLIER_MAX = 10;

    /** Every member receives the body, so only the previous version may take it beyond this. */
    static final int HISTORY_BYTES_MAX = 1 << 20;

    private static final int FORMAT = 1;
    private static final int EARLIER_HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /**
     * @param time by its author's clock
     */
    record Version(long number, Instant time, PolicyText text) {}

    /**
     * @throws PolicyException if the body is malformed, or of a later format
     */
    static PolicyHistory of(SignedDocument document) {
        return decode(document.version(), document.time(), document.body());
    }

    static PolicyHistory decode(long number, Instant time, byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        try {
            if (in.get() != FORMAT) {
                throw new PolicyException(name(number) + " needs a newer weaved");
            }
            List<Version> versions = new ArrayList<>(List.of(new Version(number, time, text(in))));
            for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
                versions.add(
                        new Version(in.getLong(), Instant.ofEpochSecond(in.getLong()), text(in)));
            }
            return new PolicyHistory(List.copyOf(versions));
        } catch (BufferUnderflowException | DateTimeException e) {
            throw new PolicyException(name(number) + " is malformed", e);
        }
    }

    private static PolicyText text(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] compressed = new byte[length];
        in.get(compressed);
        return new PolicyText(compressed);
    }

    /** A version's name in messages. */
    static String name(long number) {
        return "version " + number + " of the network's policy";
    }

    /**
     * The body of a new version.
     *
     * @param earlier from new to old; those that do not fit are left out
     */
    static byte[] encode(PolicyText text, List<Version> earlier) {
        int length = text.compressedLength();
        int count = 0;
        while (count < Math.min(earlier.size(), EARLIER_MAX)) {
            length += EARLIER_HEADER_BYTES + earlier.get(count).text().compressedLength();
            if (length > (count == 0 ? PolicyText.COMPRESSED_MAX : HISTORY_BYTES_MAX)) {
                break;
            }
            count++;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            write(out, text);
            out.writeByte(count);
            for (Version one : earlier.subList(0, count)) {
                out.writeLong(one.number());
                out.writeLong(one.time().getEpochSecond());
                write(out, one.text());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, PolicyText text) throws IOException {
        out.writeInt(text.compressedLength());
        text.writeTo(out);
    }

    Version newest() {
        return versions.getFirst();
    }

    Optional<Version> find(long number) {
        return versions.stream().filter(one -> one.number() == number).findFirst();
    }

    /** The latest version whose content is not the newest one's. */
    Optional<Version> previous() {
        return versions.stream().filter(one -> !one.text().equals(newest().text())).findFirst();
    }
}
