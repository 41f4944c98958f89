package weave.tools.docker.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSocket;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.TlsContexts;

/** A certificate that vouches for itself, for servers and clients, made by OpenSSL. */
record TestCertificates(Path certificate, Path key) {
    static TestCertificates make(Path folder) throws IOException {
        return make(folder, "own");
    }

    static TestCertificates make(Path folder, String name) throws IOException {
        TestCertificates made =
                new TestCertificates(folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
        if (Files.exists(made.certificate)) {
            return made;
        }
        Process openssl =
                new ProcessBuilder(
                                "openssl",
                                "req",
                                "-x509",
                                "-newkey",
                                "rsa:2048",
                                "-nodes",
                                "-days",
                                "2",
                                "-subj",
                                "/CN=" + name,
                                "-addext",
                                "subjectAltName=IP:127.0.0.1",
                                "-keyout",
                                made.key.toString(),
                                "-out",
                                made.certificate.toString())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(openssl.getInputStream().readAllBytes());
        try {
            if (openssl.waitFor() != 0) {
                throw new IOException(said);
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        return made;
    }

    /** Connects as a client who shows it, and wants the server to show it, too. */
    DuplexStream connect(HttpAddress address) throws Exception {
        return connect(address, this);
    }

    /** The same of a client who shows another one; {@code null} for none. */
    DuplexStream connect(HttpAddress address, TestCertificates own) throws Exception {
        SSLSocket socket =
                (SSLSocket)
                        TlsContexts.of(
                                        own == null ? null : Files.readAllBytes(own.certificate),
                                        own == null ? null : Files.readAllBytes(own.key),
                                        Files.readAllBytes(certificate))
                                .getSocketFactory()
                                .createSocket();
        socket.connect(((HttpAddress.Tcp) address).address());
        socket.startHandshake();
        InputStream in = socket.getInputStream();
        OutputStream out = socket.getOutputStream();
        return new DuplexStream() {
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
        };
    }
}
