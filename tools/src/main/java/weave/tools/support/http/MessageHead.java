package weave.tools.support.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static weave.tools.support.http.InvalidMessageException.badRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The start line and headers of an HTTP/1 message. It keeps the received bytes, so that a proxy can
 * forward them unchanged. Every {@code weave} command runs this code once, so it avoids regular
 * expressions and streams, which are slow on first use.
 */
public final class MessageHead {
    /** Begins every HTTP/2 connection. Newer BuildKit clients use HTTP/2. */
    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0";

    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int BAD_GATEWAY = 502;

    private static final int STATUS_START = "HTTP/1.1 ".length();
    private static final int STATUS_END = "HTTP/1.1 200".length();

    /** Cannot overflow a long. */
    private static final int LENGTH_DIGITS_MAX = 18;

    private static final String CONTENT_LENGTH = "content-length";
    private static final String CONTENT_TYPE = "content-type";
    private static final String TRANSFER_ENCODING = "transfer-encoding";

    /** Headers that describe how a body is transferred, as opposed to its content. */
    private static final Set<String> FRAMING =
            Set.of(CONTENT_LENGTH, TRANSFER_ENCODING, "trailer", "expect");

    private final byte[] bytes;
    private final String startLine;
    private final List<Field> fields;

    /**
     * @param name in lower case
     * @param line as received, without its line terminator
     */
    private record Field(String name, String value, String line) {}

    private MessageHead(byte[] bytes, String startLine, List<Field> fields) {
        this.bytes = bytes;
        this.startLine = startLine;
        this.fields = fields;
    }

    /**
     * @param bytes including the empty line at the end
     * @throws InvalidMessageException if a header is malformed
     */
    static MessageHead parse(byte[] bytes) throws InvalidMessageException {
        String[] lines = new String(bytes, ISO_8859_1).replace("\r\n", "\n").split("\n");
        List<Field> fields = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String line = lines[i];
            int colon = line.indexOf(':');
            if (colon < 0 || !isToken(line.substring(0, colon))) {
                throw badRequest("malformed header");
            }
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            fields.add(new Field(name, line.substring(colon + 1).strip(), line));
        }
        return new MessageHead(bytes, lines.length == 0 ? "" : lines[0], fields);
    }

    /** Whether the text is valid as a method or header name (RFC 9110, section 5.6.2). */
    static boolean isToken(String text) {
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next <= ' ' || next > '~' || "\"(),/:;<=>?@[\\]{}".indexOf(next) >= 0) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private static boolean isDecimal(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= LENGTH_DIGITS_MAX;
    }

    /** The head as received. */
    public byte[] bytes() {
        return bytes;
    }

    /** Whether the connection continues in HTTP/2, which this parser does not understand. */
    public boolean isHttp2() {
        return startLine.equals(HTTP2_PREFACE);
    }

    /** The start line of a request. */
    public RequestLine requestLine() throws InvalidMessageException {
        return RequestLine.parse(startLine);
    }

    /** The status code of a response. */
    public int status() throws InvalidMessageException {
        boolean isStatusLine =
                (startLine.startsWith("HTTP/1.1 ") || startLine.startsWith("HTTP/1.0 "))
                        && (startLine.length() == STATUS_END
                                || startLine.startsWith(" ", STATUS_END));
        String code = isStatusLine ? startLine.substring(STATUS_START, STATUS_END) : "";
        if (!isDecimal(code) || code.startsWith("0")) {
            throw notAResponse();
        }
        return Integer.parseInt(code);
    }

    static InvalidMessageException notAResponse() {
        return new InvalidMessageException(BAD_GATEWAY, "the response is not HTTP/1.1");
    }

    /** Whether this is a 1xx response, which the final response will follow. */
    public boolean isInterim() throws InvalidMessageException {
        return status() / 100 == 1 && status() != SWITCHING_PROTOCOLS;
    }

    /** Whether the client waits for {@code 100 Continue} before it sends the body. */
    public boolean expectsContinue() {
        for (String value : values("expect")) {
            if (value.equalsIgnoreCase("100-continue")) {
                return true;
            }
        }
        return false;
    }

    /** The value of the first header with this name, in any case. */
    public Optional<String> header(String name) {
        List<String> values = values(name.toLowerCase(Locale.ROOT));
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
    }

    /**
     * The framing of a request's body. Ambiguous framing is rejected: a server behind a proxy might
     * resolve it differently, which allows request smuggling.
     */
    public BodyFraming requestBody() throws InvalidMessageException {
        List<String> codings = values(TRANSFER_ENCODING);
        List<String> lengths = values(CONTENT_LENGTH);
        if (codings.isEmpty()) {
            return BodyFraming.ofLength(lengths.isEmpty() ? 0 : length(lengths));
        }
        if (codings.size() != 1 || !codings.getFirst().equalsIgnoreCase("chunked")) {
            throw new InvalidMessageException(
                    NOT_IMPLEMENTED, "unsupported Transfer-Encoding: use chunked");
        }
        if (!lengths.isEmpty() || requestLine().isHttp10()) {
            throw badRequest("Transfer-Encoding is not allowed with Content-Length or HTTP/1.0");
        }
        return BodyFraming.chunked();
    }

    /**
     * The framing of a response's body.
     *
     * @param method of the request
     */
    public BodyFraming responseBody(String method) throws InvalidMessageException {
        int status = status();
        if (status == SWITCHING_PROTOCOLS || (method.equals("CONNECT") && status == Response.OK)) {
            return BodyFraming.untilClose();
        }
        if (method.equals("HEAD")
                || status == Response.NO_CONTENT
                || status == Response.NOT_MODIFIED) {
            return BodyFraming.ofLength(0);
        }
        List<String> codings = values(TRANSFER_ENCODING);
        if (!codings.isEmpty()) {
            boolean isChunked = codings.getLast().toLowerCase(Locale.ROOT).endsWith("chunked");
            return isChunked ? BodyFraming.chunked() : BodyFraming.untilClose();
        }
        List<String> lengths = values(CONTENT_LENGTH);
        return lengths.isEmpty() ? BodyFraming.untilClose() : BodyFraming.ofLength(length(lengths));
    }

    private static long length(List<String> lengths) throws InvalidMessageException {
        for (String length : lengths) {
            if (!isDecimal(length) || !length.equals(lengths.getFirst())) {
                throw badRequest("malformed Content-Length");
            }
        }
        return Long.parseLong(lengths.getFirst());
    }

    private List<String> values(String name) {
        List<String> values = new ArrayList<>();
        for (Field field : fields) {
            if (field.name().equals(name)) {
                values.add(field.value());
            }
        }
        return values;
    }

    /** This head, rewritten for a JSON body of the given length that replaces the original. */
    public byte[] withJsonBody(int length) {
        StringBuilder text = new StringBuilder(startLine).append("\r\n");
        for (Field field : fields) {
            if (!FRAMING.contains(field.name())) {
                text.append(field.line()).append("\r\n");
            }
        }
        boolean hadNoBody =
                values(TRANSFER_ENCODING).isEmpty()
                        && header(CONTENT_LENGTH).orElse("0").equals("0");
        if (hadNoBody && values(CONTENT_TYPE).isEmpty()) {
            text.append("Content-Type: application/json\r\n");
        }
        return text.append("Content-Length: ")
                .append(length)
                .append("\r\n\r\n")
                .toString()
                .getBytes(ISO_8859_1);
    }
}
