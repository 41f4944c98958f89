package weave.tools.docker.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.docker.DockerClient;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.PoolInMemory;

/** Addresses that Docker has not given back; a server stands for it that has one network. */
@Privileged
class LeftoversTest {
    private static final String NETWORKS =
            """
            [{"Name": "weave", "IPAM": {"Config": [
                {"Subnet": "10.32.0.0/12", "AuxiliaryAddresses": {"printer": "10.47.213.9"}}]}}]
            """;

    private final PoolInMemory pool = new PoolInMemory();
    private HttpServer docker;
    private int status = 200;
    private long now;

    @BeforeEach
    void listen() throws IOException {
        docker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        docker.createContext(
                "/",
                exchange -> {
                    byte[] answer = NETWORKS.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        docker.start();
    }

    @AfterEach
    void stop() {
        docker.stop(0);
    }

    private void give(String ident, String address) {
        pool.claim(ident, Cidr.parse(address + "/12"));
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    @Test
    void shouldFreeWhatNobodyHasForMinutesAndNoNetworkKeeps() throws IOException {
        Leftovers leftovers =
                new Leftovers(
                        pool,
                        new DockerNetworks(
                                new DockerClient(new HttpAddress.Tcp(docker.getAddress()))),
                        () -> now);
        try (NetworkNamespace container = NetworkNamespace.create("leftover")) {
            container.ip("link add name x type veth peer name y");
            container.ip("addr add 10.47.213.1/12 dev x");
            give("docker:10.47.213.1", "10.47.213.1");
            give("docker:10.47.213.2", "10.47.213.2");
            give("docker:10.47.213.9", "10.47.213.9");
            give("somebody", "10.47.213.4");
            Set<String> all = pool.containers();

            leftovers.look();
            pass(Duration.ofMinutes(2));
            leftovers.look();
            assertEquals(all, pool.containers());

            pass(Duration.ofMinutes(2));
            status = 500;
            assertThrows(IOException.class, leftovers::look);
            assertEquals(all, pool.containers());

            status = 200;
            leftovers.look();
            assertEquals(
                    Set.of("docker:10.47.213.1", "docker:10.47.213.9", "somebody"),
                    pool.containers());
        }
    }
}
