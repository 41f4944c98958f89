package weave.tools.support.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A client that sends and sees the very bytes. */
final class RawClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 20_000;

    private final Socket socket;
    private final InputStream in;

    RawClient(HttpServer server) throws IOException {
        InetSocketAddress address = ((HttpAddress.Tcp) server.address()).address();
        socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(PATIENCE_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** {@code GET path HTTP/1.1}. */
    RawClient get(String path) throws IOException {
        return send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    RawClient post(String path, String type, byte[] body) throws IOException {
        send("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length);
        send((type.isEmpty() ? "" : "\r\nContent-Type: " + type) + "\r\n\r\n");
        socket.getOutputStream().write(body);
        return this;
    }

    RawClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return this;
    }

    InputStream in() {
        return in;
    }

    /** Up to {@code end}, which is the last that is taken. */
    String until(String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.length() < end.length()
                || read.indexOf(end, read.length() - end.length()) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("closed after: " + read);
            }
            read.append((char) next);
        }
        return read.toString();
    }

    String rest() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    /** Status and body of the next answer that has a length. */
    String answer() throws IOException {
        String head = until("\r\n\r\n");
        String length = head.replaceFirst("(?s).*content-length: ([0-9]+)\r\n.*", "$1");
        byte[] body = in.readNBytes(Integer.parseInt(length));
        return head.substring(9, 12) + " " + new String(body, ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
