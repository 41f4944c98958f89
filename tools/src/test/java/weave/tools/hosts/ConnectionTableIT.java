package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** One container overflows the connection table while no daemon runs. */
@Privileged
class ConnectionTableIT {
    private static final int TABLE_SIZE = 262_144;
    private static final int SOURCE_PORTS = 6;
    private static final int DESTINATION_PORTS = 50_000;
    private static final int FIRST_PORT = 10_000;
    private static final int PORT = 8080;
    private static final int IDLE_CONNECTIONS = 100;

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host host;
    private Container quiet;
    private Container busy;
    private Container server;

    @BeforeEach
    void isolateTheClients() throws Exception {
        host = lab.host("host");
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), "# None yet.\n");
        host.start("--policy=" + file);
        quiet = lab.attached(host);
        busy = lab.attached(host);
        server = lab.attached(host);
        Files.writeString(file, policy(quiet.ip(), busy.ip()));
        Await.until("isolation", Host.SOON, () -> host.get("/policy").contains("default/clients"));
        busy.awaitReaches(server, Host.SOON);
    }

    @Test
    void shouldKeepOtherConnectionsWhenUdpFlowsOverflowTheTable() throws Exception {
        assertOthersSurvive(this::sendDatagrams, 2);
    }

    @Soak
    @Test
    void shouldKeepOtherConnectionsWhenRefusedConnectionsOverflowTheTable() throws Exception {
        assertOthersSurvive(this::connectToClosedPorts, 1);
    }

    private void assertOthersSurvive(Callable<Void> flood, int packetsPerFlow) throws Exception {
        List<TcpPair> idle = new ArrayList<>();
        try (ServerSocket listener = TcpPair.listen(server.namespace(), PORT);
                ServerSocket _ = TcpPair.listen(quiet.namespace(), PORT)) {
            for (int i = 0; i < IDLE_CONNECTIONS; i++) {
                idle.add(TcpPair.open(quiet.namespace(), server.ip(), PORT, listener));
            }
            host.kill();
            // Keeps the flood out of netfilter's own table, if br_netfilter is loaded.
            host.namespace().run("sysctl", "-w", "net.bridge.bridge-nf-call-iptables=0");

            busy.call(flood);

            long received = packetsReceivedBy(server) / packetsPerFlow;
            assertTrue(received > TABLE_SIZE, "only " + received + " flows arrived");
            for (TcpPair pair : idle) {
                assertTrue(pair.serverSends(), "an idle connection was evicted");
            }
            try (TcpPair next = TcpPair.open(quiet.namespace(), server.ip(), PORT, listener)) {
                assertTrue(next.serverSends(), "a new connection gets no replies");
            }
            assertFalse(TcpPair.connects(busy.namespace(), quiet.ip(), PORT), "isolation is lost");
        } finally {
            for (TcpPair pair : idle) {
                pair.close();
            }
        }
    }

    private Void sendDatagrams() throws Exception {
        InetAddress target = InetAddress.getByName(server.ip());
        ByteBuffer payload = ByteBuffer.allocateDirect(1);
        for (int source = 0; source < SOURCE_PORTS; source++) {
            try (DatagramChannel channel = DatagramChannel.open()) {
                channel.bind(new InetSocketAddress(FIRST_PORT + source));
                for (int port = 0; port < DESTINATION_PORTS; port++) {
                    InetSocketAddress to = new InetSocketAddress(target, FIRST_PORT + port);
                    // Twice: an LRU table would prefer to evict entries that were never used.
                    channel.send(payload.clear(), to);
                    channel.send(payload.clear(), to);
                }
            }
        }
        return null;
    }

    private Void connectToClosedPorts() throws Exception {
        InetAddress target = InetAddress.getByName(server.ip());
        for (int source = 0; source < SOURCE_PORTS; source++) {
            for (int port = 0; port < DESTINATION_PORTS; port++) {
                try (SocketChannel channel = SocketChannel.open()) {
                    channel.configureBlocking(false);
                    channel.bind(new InetSocketAddress(FIRST_PORT + source));
                    channel.connect(new InetSocketAddress(target, FIRST_PORT + port));
                } catch (ConnectException _) {
                    // The reset can arrive before the call returns.
                }
            }
        }
        return null;
    }

    /** IP's counter, because the interface's misses packets that bypass the port. */
    private static long packetsReceivedBy(Container container) {
        String counters = container.namespace().run("nstat", "-asz", "IpInReceives").orFail();
        return Long.parseLong(counters.replaceFirst("(?s).*IpInReceives +(\\d+).*", "$1"));
    }

    /** Both clients accept no connection, so replies reach them only by the table's entries. */
    private static String policy(String quiet, String busy) {
        return """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: clients}
        spec:
          podSelector: {subnets: [%s/32, %s/32]}
          policyTypes: [Ingress]
        """
                .formatted(quiet, busy);
    }
}
