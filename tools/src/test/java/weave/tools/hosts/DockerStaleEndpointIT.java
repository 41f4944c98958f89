package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** To remove a stale endpoint, the daemon renames its stopped container and renames it back. */
@Privileged
class DockerStaleEndpointIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldKeepTheNameWhenAStaleEndpointIsRemoved() throws IOException {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.installed(host, "--live-restore")) {
            String id = leaveStaleEndpoint(host, docker);

            host.start("--plugin", "--docker-api=" + docker.endpoint());

            host.awaitLog("removed the stale endpoint web of weave", Host.SOON);
            awaitRepaired(docker, id);
        }
    }

    @Soak
    @Test
    void shouldRestoreTheNameWhenTheDaemonWasKilledBetweenTheRenames() throws IOException {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.installed(host, "--live-restore");
                Relay relay = new Relay(host, docker)) {
            String id = leaveStaleEndpoint(host, docker);
            relay.startDaemonUntilItRemovesAnEndpoint();

            host.kill();
            assertEquals("/web.weaved-repair false", nameAndState(docker, id));
            host.start("--plugin", "--docker-api=" + docker.endpoint());

            awaitRepaired(docker, id);
        }
    }

    @Soak
    @Test
    void shouldRestoreTheNameBeforeExitingWhenTerminatedBetweenTheRenames() throws IOException {
        Host host = lab.host("one").keepMounts();
        try (Docker docker = Docker.installed(host, "--live-restore");
                Relay relay = new Relay(host, docker)) {
            String id = leaveStaleEndpoint(host, docker);
            relay.startDaemonUntilItRemovesAnEndpoint();

            host.terminate();

            assertEquals("/web false", nameAndState(docker, id));
        }
    }

    /** A container stops before a restarted Docker has loaded the driver. Returns its id. */
    private static String leaveStaleEndpoint(Host host, Docker docker) {
        host.start("--plugin", "--docker-api=" + docker.endpoint());
        Await.until(
                "the network exists",
                Host.SOON,
                () -> docker.docker("network", "inspect", "weave").exit() == 0);
        String id =
                docker.sleeper("web", "--network=weave", "--restart=always", "--stop-signal=KILL");
        host.terminate();
        docker.stop();
        docker.start();
        docker.docker("stop", id).orFail();
        assertNotEquals(0, docker.docker("start", id).exit());
        String network = docker.docker("network", "inspect", "weave").orFail();
        assertTrue(network.contains("\"ep-"), network);
        return id;
    }

    private static void awaitRepaired(Docker docker, String id) {
        Await.until(
                () -> "it runs under its own name: " + nameAndState(docker, id),
                Host.SOON,
                () -> nameAndState(docker, id).equals("/web true"));
    }

    private static String nameAndState(Docker docker, String id) {
        return docker.docker("inspect", "-f", "{{.Name}} {{.State.Running}}", id).orFail().strip();
    }

    /** Forwards the daemon's requests to Docker, but withholds those that remove an endpoint. */
    private static final class Relay implements AutoCloseable {
        private final Host host;
        private final Path path;
        private final UnixDomainSocketAddress docker;
        private final ServerSocketChannel listener;
        private final CountDownLatch withheld = new CountDownLatch(1);

        Relay(Host host, Docker docker) throws IOException {
            this.host = host;
            this.path = host.folder().resolve("relay.sock");
            this.docker = UnixDomainSocketAddress.of(docker.endpoint().replace("unix://", ""));
            this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            listener.bind(UnixDomainSocketAddress.of(path));
        }

        void startDaemonUntilItRemovesAnEndpoint() {
            Thread.ofVirtual().start(this::accept);
            host.start("--plugin", "--docker-api=unix://" + path);
            Await.until("it removes the endpoint", Host.SOON, () -> withheld.getCount() == 0);
        }

        private void accept() {
            try {
                while (true) {
                    SocketChannel client = listener.accept();
                    Thread.ofVirtual().start(() -> serve(client));
                }
            } catch (IOException _) {
                // The test has ended.
            }
        }

        private void serve(SocketChannel client) {
            try (SocketChannel server = SocketChannel.open(docker)) {
                Thread.ofVirtual().start(() -> forward(server, client));
                forward(client, server);
            } catch (IOException _) {
                // Docker has stopped.
            }
        }

        private void forward(SocketChannel from, SocketChannel to) {
            ByteBuffer bytes = ByteBuffer.allocate(16_384);
            boolean isWithheld = false;
            try (to) {
                while (from.read(bytes.clear()) >= 0) {
                    String text = StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
                    isWithheld |= text.contains("/disconnect HTTP/");
                    if (isWithheld) {
                        withheld.countDown();
                    } else {
                        to.write(bytes.rewind());
                    }
                }
            } catch (IOException _) {
                // One side has closed its connection.
            }
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
