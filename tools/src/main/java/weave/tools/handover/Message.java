package weave.tools.handover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * One message of a handover: {@code <type> <key> <value>} in UTF-8, padded with zeros. Receivers
 * ignore unknown types and keys, because the two daemons may be of different versions.
 *
 * @param descriptors those that travel with it
 */
record Message(String type, String key, String value, List<Integer> descriptors) {
    static final int LENGTH = 512;

    /** The value of {@link #REQUEST}. It changes only if older daemons must refuse. */
    static final String VERSION = "1";

    static final String TERMS = "TERMS";
    static final String REQUEST = "REQUEST";
    static final String RESOURCE = "RESOURCE";
    static final String NEIGHBOURS = "NEIGHBOURS";
    static final String VARIABLE = "VARIABLE";
    static final String OFFER = "OFFER";
    static final String STOP = "STOP";
    static final String STOPPED = "STOPPED";
    static final String DONE = "DONE";

    static Message of(String type) {
        return of(type, "", "");
    }

    static Message of(String type, String key, String value) {
        return new Message(type, key, value, List.of());
    }

    static Message decode(byte[] bytes, List<Integer> descriptors) {
        String text = new String(bytes, UTF_8).replace("\0", "");
        String[] words = text.split(" ", 3);
        return new Message(
                words[0],
                words.length > 1 ? words[1] : "",
                words.length > 2 ? words[2] : "",
                descriptors);
    }

    byte[] encode() throws IOException {
        byte[] text = (type + " " + key + " " + value).getBytes(UTF_8);
        if (text.length > LENGTH) {
            throw new IOException("the message " + type + " " + key + " is too long");
        }
        return Arrays.copyOf(text, LENGTH);
    }

    boolean is(String wanted) {
        return type.equals(wanted);
    }
}
