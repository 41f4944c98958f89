package weave.tools.docker.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import weave.tools.host.FileTrouble;
import weave.tools.support.http.TlsContexts;

/** Encrypts what clients and the proxy say to each other, and may ask clients who they are. */
public final class ClientTls {
    /** Who is no client of Docker's does not keep a place for longer. */
    private static final int HANDSHAKE_MILLIS = 10_000;

    private final SSLContext context;
    private final boolean verifiesClients;

    private ClientTls(SSLContext context, boolean verifiesClients) {
        this.context = context;
        this.verifiesClients = verifiesClients;
    }

    /**
     * Reads what it takes.
     *
     * @param authority who signs clients' certificates; {@code null} if they need none
     * @throws IOException if a file cannot be used; the message is one line
     */
    public static ClientTls of(Path certificate, Path key, Path authority) throws IOException {
        byte[] trusted = authority == null ? null : read(authority);
        try {
            return new ClientTls(
                    TlsContexts.of(read(certificate), read(key), trusted), trusted != null);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "cannot use "
                            + certificate
                            + " with "
                            + key
                            + (authority == null ? "" : " and " + authority)
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    boolean verifiesClients() {
        return verifiesClients;
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + FileTrouble.reason(e), e);
        }
    }

    /**
     * Agrees with a client.
     *
     * @throws IOException if he speaks something else, or is not to be let in
     */
    Wire accept(SocketChannel client) throws IOException {
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(client.socket(), null, true);
        try {
            socket.setNeedClientAuth(verifiesClients);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            socket.startHandshake();
            socket.setSoTimeout(0);
            return new TlsWire(socket, socket.getInputStream(), socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** One direction can end without the other from TLS 1.3 on: before, the answer ends, too. */
    private record TlsWire(SSLSocket socket, InputStream in, OutputStream out) implements Wire {
        @Override
        public int read(byte[] into) throws IOException {
            return in.read(into);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void end() throws IOException {
            socket.shutdownOutput();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
