package weave.tools.policy.file;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Decodes a YAML or JSON file for the YAML parser. It detects UTF-8, UTF-16 and UTF-32, drops byte
 * order marks, and replaces the tabs of JSON documents, which the parser rejects, with spaces.
 */
public final class YamlDecoder extends Reader {
    /** The parser's time and memory grow with the square of a token's length. */
    private static final int TOKEN_MAX = 1 << 20;

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** Stands for undecodable bytes; YAML forbids this character. */
    private static final char MALFORMED = '\uFFFF';

    private static final String DOCUMENT_START = "---";

    private final Reader in;
    private int line = 1;
    private int column;
    private char previous;
    private boolean isLineBlank = true;
    private boolean isInComment;
    private boolean hasComment;

    /** Whether the current document has had only white space and comments. */
    private boolean isDocumentBlank = true;

    private boolean isJson;
    private int leadingDashes;

    /** Characters since {@link #tokenRead}, without indentation and comment lines. */
    private int pending;

    private int pendingInLine;

    /** Input that must not reach the parser; the message names the line and quotes no content. */
    public static final class Unreadable extends IOException {
        private static final long serialVersionUID = 1L;

        Unreadable(String message) {
            super(message);
        }
    }

    public YamlDecoder(InputStream bytes) throws IOException {
        in = characters(bytes);
    }

    /** The text as it was written, in whichever encoding. */
    public static Reader characters(InputStream bytes) throws IOException {
        InputStream buffered = new BufferedInputStream(bytes);
        buffered.mark(Integer.BYTES);
        Charset charset = charset(HexFormat.of().formatHex(buffered.readNBytes(Integer.BYTES)));
        buffered.reset();
        return new InputStreamReader(
                buffered,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(MALFORMED)));
    }

    /** Detects it by the byte order mark, or by the zero bytes of a leading ASCII character. */
    private static Charset charset(String head) {
        if (head.matches("0000feff|000000..")) {
            return StandardCharsets.UTF_32BE;
        }
        if (head.matches("fffe0000|..000000")) {
            return StandardCharsets.UTF_32LE;
        }
        if (head.matches("(feff|00..).*")) {
            return StandardCharsets.UTF_16BE;
        }
        return head.matches("(fffe|..00).*") ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    /** The parser has produced a token, so the length limit starts again. */
    void tokenRead() {
        pending = 0;
        pendingInLine = 0;
    }

    /** Whether a comment line has been read. */
    boolean hasComment() {
        return hasComment;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int end = offset;
        while (end == offset && length > 0) {
            // SnakeYAML needs a free place to complete a surrogate pair at the end of its buffer.
            int count = in.read(buffer, offset, Math.max(1, length - 1));
            if (count < 0) {
                return -1;
            }
            for (int i = offset; i < offset + count; i++) {
                char next = buffer[i];
                if (next != BYTE_ORDER_MARK || column > 0) {
                    check(next);
                    advance(next);
                    buffer[end++] = next == '\t' && (isJson || isDocumentBlank) ? ' ' : next;
                }
            }
        }
        return end - offset;
    }

    private void check(char next) throws Unreadable {
        if (!Character.isSurrogate(next) && !StreamReader.isPrintable(next)) {
            throw new Unreadable(
                    "line %d has a control character or another encoding: save the file as UTF-8"
                            .formatted(line));
        }
        if (pending > TOKEN_MAX || pendingInLine > TOKEN_MAX) {
            throw new Unreadable(
                    "line %d has a value or comment of more than %d MB: shorten it"
                            .formatted(line, TOKEN_MAX >> 20));
        }
    }

    private void advance(char next) {
        boolean isSecondOfCrLf = previous == '\r' && next == '\n';
        previous = next;
        if (next == '\n' || next == '\r') {
            line += isSecondOfCrLf ? 0 : 1;
            column = 0;
            leadingDashes = 0;
            pendingInLine = 0;
            isLineBlank = true;
            isInComment = false;
            return;
        }
        pendingInLine++;
        if (next == '-' && leadingDashes == column && column < DOCUMENT_START.length()) {
            leadingDashes++;
            isDocumentBlank = leadingDashes == DOCUMENT_START.length();
            isJson = false;
        } else if (next == '#' && (isLineBlank || isDocumentBlank)) {
            isInComment = true;
            hasComment = true;
        } else if (next != ' ' && next != '\t' && !isInComment) {
            isJson |= isDocumentBlank && next == '{';
            isDocumentBlank = false;
            isLineBlank = false;
        }
        pending += isLineBlank ? 0 : 1;
        column++;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
