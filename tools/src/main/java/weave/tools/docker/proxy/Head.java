package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The beginning of a message, up to the empty line. Its lines are kept as they came, and so are
 * headers that nobody here understands.
 */
final class Head {
    /** Begins every connection in HTTP/2, which newer clients of BuildKit speak. */
    private static final String HTTP2 = "PRI * HTTP/2.0";

    private static final int BAD_REQUEST = 400;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int BAD_GATEWAY = 502;

    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;

    private static final Pattern REQUEST = Pattern.compile("([!-~]+) ([^ ]+) HTTP/1\\.([01])");
    private static final Pattern RESPONSE = Pattern.compile("HTTP/1\\.[01] ([1-9][0-9]{2})( .*)?");
    private static final Pattern NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    private static final String CONTENT_LENGTH = "content-length";
    private static final String CONTENT_TYPE = "content-type";
    private static final String TRANSFER_ENCODING = "transfer-encoding";

    /** What tells of a body, and not of what is in it. */
    private static final Set<String> FRAMING =
            Set.of(CONTENT_LENGTH, TRANSFER_ENCODING, "trailer", "expect");

    private final byte[] bytes;
    private final String start;
    private final List<Field> fields;

    /**
     * @param line as it came, without its end
     */
    private record Field(String name, String value, String line) {}

    private Head(byte[] bytes, String start, List<Field> fields) {
        this.bytes = bytes;
        this.start = start;
        this.fields = fields;
    }

    /**
     * Reads one.
     *
     * @param bytes with the empty line at its end
     * @throws MessageException if it is malformed
     */
    static Head of(byte[] bytes) throws MessageException {
        String[] lines = new String(bytes, ISO_8859_1).split("\r?\n");
        List<Field> fields = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String line = lines[i];
            int colon = line.indexOf(':');
            if (colon < 0 || !NAME.matcher(line.substring(0, colon)).matches()) {
                throw new MessageException(BAD_REQUEST, "a malformed header");
            }
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            fields.add(new Field(name, line.substring(colon + 1).strip(), line));
        }
        return new Head(bytes, lines.length == 0 ? "" : lines[0], fields);
    }

    /** As it came. */
    byte[] bytes() {
        return bytes;
    }

    /** Whether it begins HTTP/2, and so no message that is understood here. */
    boolean isHttp2() {
        return start.equals(HTTP2);
    }

    /** The method of a request. */
    String method() throws MessageException {
        return request().group(1);
    }

    /** What a request is for. */
    String target() throws MessageException {
        return request().group(2);
    }

    private Matcher request() throws MessageException {
        Matcher matcher = REQUEST.matcher(start);
        if (!matcher.matches()) {
            throw new MessageException(BAD_REQUEST, "no request in HTTP/1.1");
        }
        return matcher;
    }

    /** The status code of an answer. */
    int status() throws MessageException {
        Matcher matcher = RESPONSE.matcher(start);
        if (!matcher.matches()) {
            throw new MessageException(BAD_GATEWAY, "what answers is not Docker");
        }
        return Integer.parseInt(matcher.group(1));
    }

    /** Whether the answer itself is still to come. */
    boolean isInterim() throws MessageException {
        return status() / 100 == 1 && status() != SWITCHING_PROTOCOLS;
    }

    /** Whether the client sends a body only when it is told to. */
    boolean expectsToContinue() {
        return values("expect").stream().anyMatch(value -> value.equalsIgnoreCase("100-continue"));
    }

    /** What follows a request. */
    Body requestBody() throws MessageException {
        List<String> codings = values(TRANSFER_ENCODING);
        List<String> lengths = values(CONTENT_LENGTH);
        if (codings.isEmpty()) {
            return Body.ofLength(lengths.isEmpty() ? 0 : length(lengths));
        }
        if (codings.size() != 1 || !codings.getFirst().equalsIgnoreCase("chunked")) {
            throw new MessageException(NOT_IMPLEMENTED, "want chunked as Transfer-Encoding");
        }
        if (!lengths.isEmpty() || request().group(3).equals("0")) {
            throw new MessageException(BAD_REQUEST, "a body whose end is not clear");
        }
        return Body.inChunks();
    }

    /**
     * What follows an answer.
     *
     * @param method of the request
     */
    Body responseBody(String method) throws MessageException {
        int status = status();
        if (status == SWITCHING_PROTOCOLS || method.equals("CONNECT") && status == OK) {
            return Body.untilClose();
        }
        if (method.equals("HEAD") || status == NO_CONTENT || status == NOT_MODIFIED) {
            return Body.ofLength(0);
        }
        List<String> codings = values(TRANSFER_ENCODING);
        if (!codings.isEmpty()) {
            boolean isChunked = codings.getLast().toLowerCase(Locale.ROOT).endsWith("chunked");
            return isChunked ? Body.inChunks() : Body.untilClose();
        }
        List<String> lengths = values(CONTENT_LENGTH);
        return lengths.isEmpty() ? Body.untilClose() : Body.ofLength(length(lengths));
    }

    private static long length(List<String> lengths) throws MessageException {
        String length = lengths.getFirst();
        if (!LENGTH.matcher(length).matches() || lengths.stream().distinct().count() > 1) {
            throw new MessageException(BAD_REQUEST, "a malformed Content-Length");
        }
        return Long.parseLong(length);
    }

    private List<String> values(String name) {
        return fields.stream()
                .filter(field -> field.name().equals(name))
                .map(Field::value)
                .toList();
    }

    /** The same in front of a body of that length, which is there as a whole. */
    byte[] withLength(int length) {
        StringBuilder text = new StringBuilder(start).append("\r\n");
        fields.stream()
                .filter(field -> !FRAMING.contains(field.name()))
                .forEach(field -> text.append(field.line()).append("\r\n"));
        boolean hadNone =
                values(TRANSFER_ENCODING).isEmpty()
                        && values(CONTENT_LENGTH).stream().allMatch("0"::equals);
        if (hadNone && values(CONTENT_TYPE).isEmpty()) {
            text.append("Content-Type: application/json\r\n");
        }
        return text.append("Content-Length: ")
                .append(length)
                .append("\r\n\r\n")
                .toString()
                .getBytes(ISO_8859_1);
    }
}
