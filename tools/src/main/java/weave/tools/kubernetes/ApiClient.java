package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import weave.tools.support.http.LongReply;

/**
 * HTTP client for the API server. It opens one connection per request, since requests are few and
 * the long-lived ones are watches. Responses are parsed as they arrive, not buffered. Thread-safe;
 * interrupting a virtual thread cancels its request.
 */
public final class ApiClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    /** Larger than the API server's limit for a whole object. */
    private static final int STRING_LENGTH_MAX = 4 << 20;

    /** Long lists compress to a tenth; decompressing is faster than decrypting the full size. */
    private static final String ACCEPT_GZIP = "Accept-Encoding: gzip\r\n";

    private static final int GZIP_FIRST_BYTE = 0x1f;
    private static final int GZIP_BUFFER_LENGTH = 8192;
    private static final int ERROR_LENGTH_MAX = 4096;
    private static final int DEPTH_MAX = 100;

    static final JsonFactory JSON =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(DEPTH_MAX)
                                    .maxStringLength(STRING_LENGTH_MAX)
                                    .build())
                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                    .build();

    private final ApiServerConfig access;
    private final TlsSocketFactoryCache tls;
    private final Duration defaultIdleTimeout;

    public ApiClient(ApiServerConfig access) {
        this(access, IDLE_TIMEOUT);
    }

    /**
     * @param defaultIdleTimeout the longest pause within a response
     */
    ApiClient(ApiServerConfig access, Duration defaultIdleTimeout) {
        this.access = access;
        this.tls = new TlsSocketFactoryCache(access);
        this.defaultIdleTimeout = defaultIdleTimeout;
    }

    /** Parses a response body. */
    @FunctionalInterface
    interface BodyReader<T> {
        /**
         * @param in positioned before the first token
         */
        T read(JsonParser in) throws IOException;
    }

    /**
     * Sends a GET request.
     *
     * @throws ApiException if the response has an error status
     * @throws IOException if there is no response; the message is one line
     */
    <T> T get(String path, BodyReader<T> reader) throws IOException {
        return exchange("GET", path, ACCEPT_GZIP, "", defaultIdleTimeout, REQUEST_TIMEOUT, reader);
    }

    /** Like {@link #get}, but returns empty on status 404. */
    <T> Optional<T> find(String path, BodyReader<T> reader) throws IOException {
        return emptyOn(ApiException.NOT_FOUND, () -> get(path, reader));
    }

    /** A request to the API server. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** Runs a request for which one error status is an expected outcome. */
    static <T> Optional<T> emptyOn(int status, Call<T> call) throws IOException {
        try {
            return Optional.ofNullable(call.run());
        } catch (ApiException refused) {
            if (refused.status() == status) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /**
     * Sends a GET request that has a streaming response.
     *
     * @param idleTimeout the longest time without data
     * @param totalTimeout the longest duration of the whole response
     */
    <T> T watch(String path, Duration idleTimeout, Duration totalTimeout, BodyReader<T> reader)
            throws IOException {
        return exchange("GET", path, "", "", idleTimeout, totalTimeout, reader);
    }

    /** Sends a request with a body; {@code type} is its content type. */
    <T> T send(String method, String path, String type, String body, BodyReader<T> reader)
            throws IOException {
        return exchange(
                method,
                path,
                "Content-Type: " + type + "\r\n",
                body,
                defaultIdleTimeout,
                REQUEST_TIMEOUT,
                reader);
    }

    private <T> T exchange(
            String method,
            String path,
            String headers,
            String body,
            Duration idleTimeout,
            Duration totalTimeout,
            BodyReader<T> reader)
            throws IOException {
        String head = head(method, path, headers, body);
        try (Socket socket = connect()) {
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
            LongReply response =
                    new LongReply(new DeadlineInputStream(socket, idleTimeout, totalTimeout));
            InputStream content = headers.equals(ACCEPT_GZIP) ? decompressed(response) : response;
            if (!response.isSuccess()) {
                throw errorOf(response.status(), content);
            }
            try (JsonParser json = JSON.createParser(content)) {
                return reader.read(json);
            }
        } catch (SocketTimeoutException e) {
            throw new IOException("timed out reading from the API server at " + access, e);
        } catch (EOFException | ProtocolException e) {
            throw new IOException("invalid response from the API server: " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            throw new IOException("invalid response from the API server: unexpected JSON", e);
        }
    }

    private String head(String method, String path, String headers, String body)
            throws IOException {
        StringBuilder head = new StringBuilder();
        head.append(method).append(' ').append(path).append(" HTTP/1.1\r\nHost: ").append(access);
        head.append("\r\nUser-Agent: weaved\r\nAccept: application/json\r\nConnection: close\r\n");
        if (access.token().isPresent()) {
            head.append("Authorization: Bearer ")
                    .append(token(access.token().get()))
                    .append("\r\n");
        }
        if (!body.isEmpty()) {
            int length = body.getBytes(StandardCharsets.UTF_8).length;
            head.append("Content-Length: ").append(length).append("\r\n");
        }
        return head.append(headers).append("\r\n").toString();
    }

    /** Detects gzip by the first byte, which no JSON text starts with. */
    private static InputStream decompressed(LongReply response) throws IOException {
        PushbackInputStream body = new PushbackInputStream(response);
        int first = body.read();
        if (first >= 0) {
            body.unread(first);
        }
        return first == GZIP_FIRST_BYTE ? new GZIPInputStream(body, GZIP_BUFFER_LENGTH) : body;
    }

    private static String token(CredentialSource source) throws IOException {
        String token = new String(source.read(), StandardCharsets.US_ASCII).strip();
        if (!token.matches("[!-~]+")) {
            throw new IOException("the token for the API server is empty or malformed");
        }
        return token;
    }

    private Socket connect() throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(
                    new InetSocketAddress(access.host(), access.port()),
                    (int) CONNECT_TIMEOUT.toMillis());
            plain.setSoTimeout((int) defaultIdleTimeout.toMillis());
            SSLSocket socket =
                    (SSLSocket) tls.get().createSocket(plain, access.host(), access.port(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        } catch (SSLException e) {
            plain.close();
            throw new IOException(
                    "TLS handshake failed with the API server at " + access + ": " + line(e), e);
        } catch (UnknownHostException | ConnectException | SocketTimeoutException e) {
            plain.close();
            throw new IOException(
                    "cannot connect to the API server at " + access + ": " + line(e), e);
        } catch (IOException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    /** The body is a Status object, or arbitrary text from a proxy in front of the server. */
    private static ApiException errorOf(int status, InputStream response) throws IOException {
        String text = new String(response.readNBytes(ERROR_LENGTH_MAX), StandardCharsets.UTF_8);
        String reason = text;
        try (JsonParser json = JSON.createParser(text)) {
            json.nextToken();
            Optional<String> message = JsonFields.text(json, "message");
            reason = message.orElse(text);
        } catch (JsonProcessingException _) {
            // Not JSON: report the raw text.
        }
        return new ApiException(status, oneLine(reason));
    }

    private static String line(Exception e) {
        return oneLine(String.valueOf(e.getMessage()));
    }

    static String oneLine(String text) {
        String line = text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        return line.length() <= 300 ? line : line.substring(0, 300) + "…";
    }
}
