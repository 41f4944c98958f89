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
import weave.tools.support.FileTrouble;
import weave.tools.support.http.TlsContexts;

/** TLS for the proxy's TCP clients, with optional verification of client certificates. */
public final class ClientTls {
    /** Limits how long a peer that never completes the handshake occupies a client slot. */
    private static final int HANDSHAKE_MILLIS = 10_000;

    private final SSLContext context;
    private final boolean verifiesClients;

    private ClientTls(SSLContext context, boolean verifiesClients) {
        this.context = context;
        this.verifiesClients = verifiesClients;
    }

    /**
     * Loads the PEM files.
     *
     * @param authority the CA certificate for verifying clients; {@code null} for no verification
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
     * Performs the handshake.
     *
     * @throws IOException if the client does not use TLS or fails verification
     */
    DuplexStream accept(SocketChannel client) throws IOException {
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(client.socket(), null, true);
        try {
            socket.setNeedClientAuth(verifiesClients);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            socket.startHandshake();
            socket.setSoTimeout(0);
            return new TlsStream(socket, socket.getInputStream(), socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Half-close needs TLS 1.3; in older versions it also ends the response. */
    private record TlsStream(SSLSocket socket, InputStream in, OutputStream out)
            implements DuplexStream {
        @Override
        public int read(byte[] into) throws IOException {
            return in.read(into);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void shutdownOutput() throws IOException {
            socket.shutdownOutput();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
