package weave.gossip.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import weave.core.peer.PeerName;

/**
 * Frees text of what editors, web pages and other systems' files put around it: marks of the
 * encoding, unseen characters, quotes. Nothing is taken from the inside of a value.
 */
public final class PlainText {
    private static final char MARK = '\uFEFF';

    /** Each opening quote, and the closing one at the same place. */
    private static final String OPENING = "\"'“‘„«";

    private static final String CLOSING = "\"'”’“»";

    private static final Pattern LINE_END = Pattern.compile("\r\n?");
    private static final Pattern OURS = Pattern.compile("([0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}");
    private static final Pattern PAIRS = Pattern.compile("([0-9a-fA-F]{2}-){5}[0-9a-fA-F]{2}");
    private static final Pattern QUADS = Pattern.compile("([0-9a-fA-F]{4}\\.){2}[0-9a-fA-F]{4}");

    private PlainText() {}

    /**
     * What a text file says, whatever editor saved it: in UTF-8 or UTF-16, with a byte-order mark
     * or without. Bytes that are neither count as Latin-1. Lines end in {@code \n}.
     */
    public static String ofFile(byte[] bytes) {
        String text = decode(bytes);
        boolean isMarked = !text.isEmpty() && text.charAt(0) == MARK;
        return LINE_END.matcher(isMarked ? text.substring(1) : text).replaceAll("\n");
    }

    private static String decode(byte[] bytes) {
        if (bytes.length >= 2) {
            int first = bytes[0] & 0xFF;
            int second = bytes[1] & 0xFF;
            // The first character is a mark, or one of ASCII.
            if (first == 0xFE && second == 0xFF || first == 0 && second != 0) {
                return new String(bytes, StandardCharsets.UTF_16BE);
            }
            if (first == 0xFF && second == 0xFE || first != 0 && second == 0) {
                return new String(bytes, StandardCharsets.UTF_16LE);
            }
        }
        Charset charset = StandardCharsets.UTF_8;
        try {
            return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** A value without the blanks, unseen characters and quotes around it. */
    public static String value(String text) {
        String stripped = strip(text);
        while (isQuoted(stripped)) {
            stripped = strip(stripped.substring(1, stripped.length() - 1));
        }
        return stripped;
    }

    /** A text without the blanks and unseen characters around it. */
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isUnseen(text.charAt(start))) {
            start++;
        }
        while (end > start && isUnseen(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Blanks of every width, and what only says how to set the text. */
    private static boolean isUnseen(char c) {
        return Character.isWhitespace(c)
                || Character.isSpaceChar(c)
                || Character.getType(c) == Character.FORMAT;
    }

    private static boolean isQuoted(String text) {
        int quote = text.length() < 2 ? -1 : OPENING.indexOf(text.charAt(0));
        if (quote < 0 || text.charAt(text.length() - 1) != CLOSING.charAt(quote)) {
            return false;
        }
        // Otherwise it is several quoted things beside each other.
        return text.indexOf(CLOSING.charAt(quote), 1) == text.length() - 1;
    }

    /** Whether it is a MAC address, in any of the ways that {@link #peerName} reads. */
    public static boolean isMac(String text) {
        return OURS.matcher(text).matches() || isForeignMac(text);
    }

    private static boolean isForeignMac(String text) {
        return PAIRS.matcher(text).matches() || QUADS.matcher(text).matches();
    }

    /**
     * Reads a peer's name, or a MAC address, also in the ways of other systems: {@code
     * 02-00-5E-00-53-01} and {@code 0200.5e00.5301}.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static PeerName peerName(String text) {
        String value = value(text);
        if (!isForeignMac(value)) {
            return PeerName.parse(value);
        }
        String digits = value.replaceAll("[-.]", "");
        return new PeerName(Long.parseLong(digits, 16));
    }
}
