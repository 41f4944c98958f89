package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The proxy's TCP port accepts no client that a real dockerd would refuse. */
@Privileged
class ProxyTlsIT {
    private static final String ADDRESS = "10.99.0.1";
    private static final int DOCKER_PORT = 2376;
    private static final InetSocketAddress PROXY = new InetSocketAddress(ADDRESS, 12_375);
    private static final String LISTEN = "-H=tcp://" + ADDRESS;
    private static final String DOCKER_TCP = "tcp://" + ADDRESS + ":" + DOCKER_PORT;

    /** With it dockerd does not pause for 15 s before it serves plain TCP. */
    private static final String PLAIN = "{\"tls\": false}";

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private NetworkNamespace outside;
    private Path certificate;
    private Path key;
    private Path config;

    @BeforeEach
    void makeHost() {
        host = lab.host("one").keepMounts();
        outside = lab.namespace("outside");
        host.plug(outside, "eth0", ADDRESS, Lab.ETHERNET_MTU);
        outside.ip("addr add 10.99.0.2/24 dev eth0");
        certificate = host.folder().resolve("cert.pem");
        key = host.folder().resolve("key.pem");
        config = host.folder().resolve("daemon.json");
        String openssl =
                "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=docker -addext"
                        + " subjectAltName=IP:%s -keyout %s -out %s"
                                .formatted(ADDRESS, key, certificate);
        outside.run(openssl.split(" ")).orFail();
    }

    @Test
    void shouldRefuseAClientWithoutCertificateInEveryStartOrder() throws Exception {
        Files.writeString(config, tls("\"tlsverify\": true"));
        try (ProxyIntruder intruder = new ProxyIntruder(outside, PROXY, certificate)) {
            host.start("--proxy", LISTEN);
            awaitReport("ProxyTlsUnknown");
            try (Docker docker = dockerd()) {
                assertTrue(servesCertificate(PROXY.getPort()));
                assertFalse(host.get("/report").contains("ProxyTlsUnknown"));
                assertEquals(0, intruder.served(), "weaved before dockerd");

                Files.writeString(config, PLAIN);
                host.kill();
                host.start("--proxy", LISTEN);
                awaitReport("has changed since dockerd started");
                assertEquals(0, intruder.served(), "the file no longer describes dockerd");

                docker.stop();
                Files.writeString(config, tls("\"tls\": true"));
                docker.start();
                assertTrue(servesCertificate(PROXY.getPort()));
                assertEquals(0, intruder.served(), "tls alone");
            }
            assertEquals(0, intruder.served(), "dockerd stopped");
        }
    }

    @Test
    void shouldStopServingPlainTcpWhenDockerdRestartsWithTls() throws Exception {
        Files.writeString(config, PLAIN);
        try (Docker docker = dockerd()) {
            host.with("DOCKER_HOST", DOCKER_TCP).start("--proxy");
            try (Socket busy = connect();
                    Socket idle = connect()) {
                assertTrue(ProxyIntruder.isServed(busy));
                awaitReport("ProxyUnauthenticated");
                docker.stop();
                Files.writeString(config, tls("\"tlsverify\": true"));
                try (ProxyIntruder intruder = new ProxyIntruder(outside, PROXY, certificate)) {
                    docker.start();
                    assertFalse(ProxyIntruder.isServed(idle));
                    assertTrue(servesCertificate(PROXY.getPort()));
                    assertEquals(0, intruder.served());
                }
            }
        }
    }

    /** DOCKER_HOST may name a TLS terminator in front of a dockerd that has only a unix socket. */
    @Soak
    @Test
    void shouldServePlainTcpOnlyOnRequestWhenDockerdHasNoTcp() throws Exception {
        try (Docker _ = Docker.installed(host)) {
            host.with("DOCKER_HOST", DOCKER_TCP).start("--proxy");
            awaitReport("does not serve plain TCP");
            assertFalse(servesPlain());
            for (String flag : new String[] {LISTEN, "--no-detect-tls"}) {
                host.terminate();
                host.start("--proxy", flag);
                assertTrue(servesPlain(), flag);
                awaitReport("ProxyUnauthenticated");
            }
        }
    }

    @Soak
    @Test
    void shouldAgreeWithDockerdWhenTlsverifyIsFalseOrAbsent() throws Exception {
        Files.writeString(config, tls("\"tls\": true"));
        host.start("--proxy", LISTEN);
        try (Docker docker = dockerd()) {
            assertFalse(servesTls(DOCKER_PORT));
            assertFalse(servesTls(PROXY.getPort()));
            docker.stop();
            Files.writeString(config, tls("\"tlsverify\": false"));
            docker.start();
            assertTrue(servesTls(DOCKER_PORT));
            assertTrue(servesTls(PROXY.getPort()));
            assertFalse(servesPlain());
        }
    }

    private Docker dockerd() throws IOException {
        return Docker.installed(host, "--config-file", config.toString(), "--host=" + DOCKER_TCP);
    }

    private String tls(String mode) {
        return "{%s, \"tlscacert\": \"%s\", \"tlscert\": \"%s\", \"tlskey\": \"%s\"}"
                .formatted(mode, certificate, certificate, key);
    }

    private Socket connect() throws Exception {
        return outside.call(() -> new Socket(PROXY.getAddress(), PROXY.getPort()));
    }

    private boolean servesPlain() throws Exception {
        try (Socket socket = connect()) {
            return ProxyIntruder.isServed(socket);
        }
    }

    private boolean servesTls(int port) {
        return ps(port, "");
    }

    private boolean servesCertificate(int port) {
        return ps(port, " --tlscert=" + certificate + " --tlskey=" + key);
    }

    private boolean ps(int port, String identity) {
        String command =
                "env no_proxy=* docker --host=tcp://%s:%d --tlsverify --tlscacert=%s%s ps"
                        .formatted(ADDRESS, port, certificate, identity);
        return outside.run(command.split(" ")).exit() == 0;
    }

    private void awaitReport(String text) {
        Await.until(
                () -> text + " in " + host.get("/status"),
                Host.SOON,
                () -> host.get("/report").contains(text));
    }
}
