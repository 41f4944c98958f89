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
 * Asks the API server, one connection a request: there are few, and those that last are watches.
 * Answers are read as they arrive and kept nowhere. May be used by several threads at once;
 * interrupting a virtual one ends its request.
 */
public final class ApiClient {
    private static final Duration CONNECT = Duration.ofSeconds(10);
    private static final Duration SILENCE = Duration.ofSeconds(30);
    private static final Duration WHOLE = Duration.ofMinutes(5);

    /** More than the API server takes for an object as a whole. */
    private static final int STRING_LENGTH_MAX = 4 << 20;

    /** Long lists of objects become a tenth, which is quicker than to decrypt them as they are. */
    private static final String MAY_BE_ZIPPED = "Accept-Encoding: gzip\r\n";

    private static final int ZIPPED = 0x1f;
    private static final int ZIP_BUFFER_LENGTH = 8192;
    private static final int REFUSAL_LENGTH_MAX = 4096;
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

    private final ClusterAccess access;
    private final Tls tls;
    private final Duration silence;

    public ApiClient(ClusterAccess access) {
        this(access, SILENCE);
    }

    /**
     * @param silence how long the server may say nothing in the middle of an answer
     */
    ApiClient(ClusterAccess access, Duration silence) {
        this.access = access;
        this.tls = new Tls(access);
        this.silence = silence;
    }

    /** Reads the body of an answer. */
    @FunctionalInterface
    interface Reader<T> {
        /**
         * @param in before the first token
         */
        T read(JsonParser in) throws IOException;
    }

    /**
     * Asks for something.
     *
     * @throws ApiException if it is refused
     * @throws IOException if nobody answers; the message is one line
     */
    <T> T get(String path, Reader<T> reader) throws IOException {
        return exchange("GET", path, MAY_BE_ZIPPED, "", silence, WHOLE, reader);
    }

    /** Asks for something that need not be there. */
    <T> Optional<T> find(String path, Reader<T> reader) throws IOException {
        try {
            return Optional.ofNullable(get(path, reader));
        } catch (ApiException refused) {
            if (refused.status() == ApiException.NOT_FOUND) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /**
     * Asks for something whose answer goes on.
     *
     * @param patience how long nothing may come
     * @param whole how long it lasts at most
     */
    <T> T follow(String path, Duration patience, Duration whole, Reader<T> reader)
            throws IOException {
        return exchange("GET", path, "", "", patience, whole, reader);
    }

    /** Changes something; {@code type} says what the body is. */
    <T> T send(String method, String path, String type, String body, Reader<T> reader)
            throws IOException {
        return exchange(
                method, path, "Content-Type: " + type + "\r\n", body, silence, WHOLE, reader);
    }

    private <T> T exchange(
            String method,
            String path,
            String headers,
            String body,
            Duration patience,
            Duration whole,
            Reader<T> reader)
            throws IOException {
        String head = head(method, path, headers, body);
        try (Socket socket = connect()) {
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
            LongReply answer = new LongReply(new PatientInput(socket, patience, whole));
            InputStream content = headers.equals(MAY_BE_ZIPPED) ? unzipped(answer) : answer;
            if (!answer.isSuccess()) {
                throw refusal(answer.status(), content);
            }
            try (JsonParser json = JSON.createParser(content)) {
                return reader.read(json);
            }
        } catch (SocketTimeoutException e) {
            throw new IOException("the API server at " + access + " does not go on answering", e);
        } catch (EOFException | ProtocolException e) {
            throw new IOException("the API server: " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            throw new IOException("the API server's answer is no JSON of the kind expected", e);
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

    /** An answer that is zipped begins like no JSON does. */
    private static InputStream unzipped(LongReply answer) throws IOException {
        PushbackInputStream body = new PushbackInputStream(answer);
        int first = body.read();
        if (first >= 0) {
            body.unread(first);
        }
        return first == ZIPPED ? new GZIPInputStream(body, ZIP_BUFFER_LENGTH) : body;
    }

    private static String token(Material material) throws IOException {
        String token = new String(material.read(), StandardCharsets.US_ASCII).strip();
        if (!token.matches("[!-~]+")) {
            throw new IOException("the token for the API server is empty or damaged");
        }
        return token;
    }

    private Socket connect() throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(
                    new InetSocketAddress(access.host(), access.port()), (int) CONNECT.toMillis());
            plain.setSoTimeout((int) silence.toMillis());
            SSLSocket socket =
                    (SSLSocket)
                            tls.sockets().createSocket(plain, access.host(), access.port(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        } catch (SSLException e) {
            plain.close();
            throw new IOException(
                    "no secure connection to the API server at " + access + ": " + line(e), e);
        } catch (UnknownHostException | ConnectException | SocketTimeoutException e) {
            plain.close();
            throw new IOException("no API server at " + access + ": " + line(e), e);
        } catch (IOException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    /** A refusal explains itself by an object, or it comes from something before the server. */
    private static ApiException refusal(int status, InputStream answer) throws IOException {
        String text = new String(answer.readNBytes(REFUSAL_LENGTH_MAX), StandardCharsets.UTF_8);
        String reason = text;
        try (JsonParser json = JSON.createParser(text)) {
            json.nextToken();
            Optional<String> message = Fields.text(json, "message");
            reason = message.orElse(text);
        } catch (JsonProcessingException _) {
            // Whatever it is, it is what there is.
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
