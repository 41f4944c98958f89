package weave.tools.support.http;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** What a handler answers. */
public final class Response {
    public static final int OK = 200;
    public static final int NO_CONTENT = 204;
    public static final int NOT_MODIFIED = 304;
    public static final int BAD_REQUEST = 400;
    static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    public static final int CONFLICT = 409;
    static final int CONTENT_TOO_LARGE = 413;
    static final int UNSUPPORTED_MEDIA_TYPE = 415;
    public static final int INTERNAL_SERVER_ERROR = 500;
    public static final int SERVICE_UNAVAILABLE = 503;
    static final int HTTP_VERSION_NOT_SUPPORTED = 505;

    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String CONTENT_TYPE = "content-type";

    private final int status;
    private final Map<String, String> headers;
    private final Content content;

    /** What follows the head. */
    sealed interface Content {
        /** All of it, there already. */
        record Whole(byte[] bytes) implements Content {}

        /** {@code first}, and all that the stream has behind {@code since}. */
        record Events(EventStream stream, byte[] first, EventStream.Event since, Set<String> wishes)
                implements Content {}
    }

    private Response(int status, Map<String, String> headers, Content content) {
        this.status = status;
        this.headers = headers;
        this.content = content;
    }

    /**
     * @param status the HTTP status code
     * @param body text, sent as UTF-8
     */
    public Response(int status, String contentType, String body) {
        this(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * @param status the HTTP status code
     * @param body not to be changed any more
     */
    public Response(int status, String contentType, byte[] body) {
        this(status, Map.of(CONTENT_TYPE, contentType), new Content.Whole(body));
    }

    public static Response text(int status, String body) {
        return new Response(status, TEXT, body);
    }

    public static Response json(String body) {
        return new Response(OK, "application/json", body);
    }

    /** A refusal in one line, whatever the reason held. */
    public static Response refusal(int status, String reason) {
        return text(status, String.valueOf(reason).replaceAll("\\s*[\r\n]+\\s*", " ") + "\n");
    }

    static Response events(Content.Events events) {
        return new Response(
                OK, Map.of(CONTENT_TYPE, "text/event-stream", "cache-control", "no-store"), events);
    }

    /** The same with one more header, such as an {@code ETag}. */
    public Response with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new Response(status, more, content);
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    /** The text of an answer that is there as a whole; else empty. */
    public String body() {
        return content instanceof Content.Whole whole
                ? new String(whole.bytes(), StandardCharsets.UTF_8)
                : "";
    }

    Map<String, String> headers() {
        return headers;
    }

    Content content() {
        return content;
    }
}
