package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerMonitor;
import weave.tools.host.SwitchPorts;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.registry.WorkloadRegistry;

/** What follows when the last step of attaching fails: a Docker's hosts file that is not there. */
@Privileged
@Timeout(120)
class AttacherTest {
    private static final Attacher.Options REWRITE_HOSTS =
            new Attacher.Options(true, true, List.of(), false, Optional.empty());
    private static final List<AddressRequest> ONE = List.of(AddressRequest.parse("10.32.0.2/12"));
    private static final List<AddressRequest> OTHER = List.of(AddressRequest.parse("10.50.0.2/24"));

    @TempDir private Path folder;
    private NetworkNamespace host;
    private NetworkNamespace box;
    private HttpServer docker;
    private AttachmentTracker attendance;
    private Attacher attacher;

    @BeforeEach
    void open() throws Exception {
        host = NetworkNamespace.create("host");
        host.ip("link add weave type bridge");
        host.ip("link set weave up");
        box = NetworkNamespace.create("box");
        long pid = box.start("sleep", "600").pid();
        Await.until(
                "the process is in its namespace",
                Duration.ofSeconds(10),
                () -> box.ip("netns pids " + box.name()).contains("" + pid));
        docker = host.call(() -> telling(pid));
        DockerMonitor client =
                new DockerMonitor(new DockerClient(new HttpAddress.Tcp(docker.getAddress())));
        WorkloadRegistry registry =
                new WorkloadRegistry(
                        HostState.KERNEL, new PeerName(1), "weave", Optional.of(client));
        attendance =
                new AttachmentTracker(StateStore.open(folder + "/w"), AddressPool.none(), registry);
        attacher =
                new Attacher(
                        "weave",
                        SwitchPorts.ofBridge(),
                        () -> 1376,
                        new ContainerFinder(client),
                        AddressPool.none(),
                        attendance,
                        NameRegistry.none(),
                        registry);
    }

    @AfterEach
    void close() {
        docker.stop(0);
        box.close();
        host.close();
    }

    @Test
    void shouldTakeAddressesBackWhenTheHostsFileCannotBeWritten() throws Exception {
        refused(ONE);
        assertFalse(host.ip("link").contains("vethw"));
        assertEquals(List.of(), attendance.present());

        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        assertEquals(List.of(Cidr.parse("10.32.0.2/12")), attach(ONE));
        assertTrue(Files.readString(folder.resolve("hosts")).contains("10.32.0.2\ta1"));
        Files.delete(folder.resolve("hosts"));
        refused(ONE);
        refused(OTHER);
        String addresses = box.ip("addr show ethwe");
        assertTrue(addresses.contains("10.32.0.2/12"), addresses);
        assertFalse(addresses.contains("10.50.0.2/24"), addresses);
        assertEquals(List.of("f00d"), attendance.present());
    }

    private void refused(List<AddressRequest> requests) {
        AttachException refused = assertThrows(AttachException.class, () -> attach(requests));
        assertTrue(refused.getMessage().startsWith("cannot write the hosts file"));
    }

    private List<Cidr> attach(List<AddressRequest> requests) throws Exception {
        return host.call(() -> attacher.attach("web", requests, REWRITE_HOSTS));
    }

    private HttpServer telling(long pid) throws Exception {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String told =
                """
                {"Id":"f00d","Name":"/web","State":{"Running":true,"Pid":%d},
                 "Config":{"Hostname":"a1","Domainname":""},"HostsPath":"%s/hosts"}
                """
                        .formatted(pid, folder);
        server.createContext(
                "/",
                exchange -> {
                    byte[] bytes = told.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        server.start();
        return server;
    }
}
