package weave.tools.docker.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Claims;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.docker.DockerClient;
import weave.tools.host.SwitchPorts;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.PoolInMemory;
import weave.tools.workload.namespace.HostEnds;

/** Addresses that Docker has not released, with a fake Docker API that has one network. */
@Privileged
class StaleResourcesTest {
    private static final String NETWORK =
            """
            {"Name": "weave", "Id": "1",
             "Containers": {"ep-2": {"EndpointID": "2", "IPv4Address": "10.47.213.3/12"}},
             "IPAM": {"Config": [{"Subnet": "10.32.0.0/12", "Gateway": "10.47.213.8",
                                  "AuxiliaryAddresses": {"printer": "10.47.213.9"}}]}}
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
                    boolean isList = exchange.getRequestURI().getPath().equals("/networks");
                    String json = isList ? "[" + NETWORK + "]" : NETWORK;
                    byte[] answer = json.getBytes(StandardCharsets.UTF_8);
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
    void shouldReleaseAnAddressOnlyWhenItIsUnlistedUnusedAndNotRecent() throws IOException {
        RecentRequests requests = new RecentRequests(() -> now);
        DockerClient client = new DockerClient(new HttpAddress.Tcp(docker.getAddress()));
        HostEnds host = new HostEnds("weave", SwitchPorts.ofBridge());
        StaleResources stale =
                new StaleResources(
                        new DockerNetworks(client), pool, HostState.KERNEL, host, requests);
        try (NetworkNamespace container = NetworkNamespace.create("leftover")) {
            container.ip("link add name x type veth peer name y");
            container.ip("addr add 10.47.213.1/12 dev x");
            for (String last : List.of("1", "2", "3", "5", "9")) {
                give("docker:10.47.213." + last, "10.47.213." + last);
            }
            give("somebody", "10.47.213.4");
            give(Claims.EXCLUDED, "10.47.213.7");
            give(Claims.EXCLUDED, "10.47.213.8");
            Set<String> all = new HashSet<>(pool.containers());

            pass(Duration.ofSeconds(15));
            assertTrue(stale.release(), "the previous daemon may have granted them");
            assertEquals(all, pool.containers());

            requests.add("docker:10.47.213.5");
            pass(Duration.ofSeconds(15));
            status = 500;
            assertThrows(IOException.class, stale::release);
            assertEquals(all, pool.containers());

            status = 200;
            assertTrue(stale.release());
            all.remove("docker:10.47.213.2");
            assertEquals(all, pool.containers());
            assertEquals(List.of(Cidr.parse("10.47.213.8/12")), pool.all(Claims.EXCLUDED));

            pass(Duration.ofSeconds(15));
            assertFalse(stale.release());
            all.remove("docker:10.47.213.5");
            assertEquals(all, pool.containers());
        }
    }
}
