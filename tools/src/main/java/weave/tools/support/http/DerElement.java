package weave.tools.support.http;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** An element of ASN.1's Distinguished Encoding Rules, with a one-byte tag and at most 64 KB. */
final class DerElement {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xa0;

    /** Set in the first length byte if its other bits count the length bytes that follow. */
    private static final int LONG_FORM = 0x80;

    private final int tag;
    private final byte[] content;

    private DerElement(int tag, byte[] content) {
        this.tag = tag;
        this.content = content;
    }

    /** Encodes an element whose content is the concatenation of the parts. */
    static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (length > 0xff) {
            element.write(LONG_FORM | 2);
            element.write(length >> 8);
        } else if (length >= LONG_FORM) {
            element.write(LONG_FORM | 1);
        }
        element.write(length);
        element.writeBytes(content.toByteArray());
        return element.toByteArray();
    }

    /** Decodes the elements that follow each other in the bytes. */
    static List<DerElement> decode(byte[] bytes) throws GeneralSecurityException {
        List<DerElement> elements = new ArrayList<>();
        try {
            for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
                int tag = in.get() & 0xff;
                byte[] content = new byte[length(in)];
                in.get(content);
                elements.add(new DerElement(tag, content));
            }
        } catch (BufferUnderflowException e) {
            throw new GeneralSecurityException("truncated DER element", e);
        }
        return elements;
    }

    private static int length(ByteBuffer in) throws GeneralSecurityException {
        int first = in.get() & 0xff;
        if (first < LONG_FORM) {
            return first;
        }
        return switch (first - LONG_FORM) {
            case 1 -> in.get() & 0xff;
            case 2 -> in.getShort() & 0xffff;
            default -> throw new GeneralSecurityException("unsupported DER length");
        };
    }

    int tag() {
        return tag;
    }

    byte[] content() {
        return content.clone();
    }
}
