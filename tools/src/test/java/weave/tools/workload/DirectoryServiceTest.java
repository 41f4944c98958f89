package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.testkit.VirtualLoop;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerContainer;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.ContainerListener.Arrival;

/** What the mesh is told of containers that come, change and go. */
class DirectoryServiceTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final Map<String, String> LABELS = Map.of("tier", "web");

    private final VirtualLoop loop = new VirtualLoop();
    private HttpServer docker;
    private int status = 200;
    private int questions;
    private DirectoryService containers;

    @BeforeEach
    void start() throws IOException {
        docker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        docker.createContext(
                "/containers/" + ID,
                exchange -> {
                    questions++;
                    String body =
                            "{\"Id\":\"%s\",\"Name\":\"/web\",\"Config\":{\"Labels\":%s}}"
                                    .formatted(ID, "{\"tier\":\"web\"}");
                    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        docker.start();
        PeerName self = new PeerName(1);
        containers =
                new DirectoryService(
                        new ContainerDirectory(self, loop, self::equals, () -> 1_700_000_000L),
                        loop,
                        Optional.of(
                                new DockerClient(
                                        HttpAddress.parse(
                                                "127.0.0.1:" + docker.getAddress().getPort()))),
                        Runnable::run);
    }

    @AfterEach
    void stop() {
        docker.stop(0);
    }

    private static List<Cidr> cidrs(String... texts) {
        return Stream.of(texts).map(Cidr::parse).toList();
    }

    private void attached(String ident, DockerContainer told, String... addresses) {
        containers.attached(
                new Arrival(
                        ident,
                        7,
                        "",
                        Optional.ofNullable(told),
                        cidrs(addresses),
                        false,
                        Optional.empty()));
    }

    private List<Entry> known() {
        loop.runSeconds(0.1);
        return containers.directory().all();
    }

    @Test
    void shouldTellWhatDockerHasToldAlready() {
        DockerContainer told = new DockerContainer(ID, "db", 7, "h", "", Path.of("/h"), LABELS);
        attached(ID, told, "10.32.0.1/12");
        assertEquals(List.of(new Entry(ID, "", "db", LABELS, List.of("10.32.0.1"))), known());
        assertEquals(0, questions);
    }

    @Test
    void shouldFollowTheAddressesOfAContainerUntilItHasNone() {
        attached(ID, null, "10.32.0.1/12");
        attached(ID, null, "fd00::1/64", "10.32.0.1/12");
        assertEquals(
                List.of(new Entry(ID, "", "web", LABELS, List.of("10.32.0.1", "fd00::1"))),
                known());
        assertEquals(1, questions);
        containers.detached(ID, cidrs("10.32.0.1/12"));
        assertEquals(List.of("fd00::1"), known().getFirst().addresses());
        containers.detached(ID, cidrs("fd00::1/64"));
        assertEquals(List.of(), known());
        attached(ID, null, "10.32.0.2/12");
        assertEquals(List.of("10.32.0.2"), known().getFirst().addresses());
        containers.ended(ID);
        containers.ended(ID);
        assertEquals(List.of(), known());
    }

    @Test
    void shouldTellOfWhoeverIsOnTheSwitchButNotOfPods() {
        attached("cni:" + ID + ":eth0", null, "10.32.0.1/12");
        attached("cni-ipam:" + ID + ":eth0", null, "10.32.0.2/12");
        assertEquals(List.of(), known());
        attached("box", null, "10.32.0.3/12");
        assertEquals(List.of(new Entry("box", "", "", Map.of(), List.of("10.32.0.3"))), known());
        assertEquals(0, questions);
    }

    @Test
    void shouldAskAgainWhenDockerDidNotAnswer() {
        status = 500;
        attached(ID, null, "10.32.0.1/12");
        assertEquals(Map.of(), known().getFirst().labels());
        loop.runSeconds(40);
        status = 200;
        loop.runSeconds(30);
        assertEquals(LABELS, known().getFirst().labels());
        assertEquals(3, questions);
        loop.runSeconds(100);
        assertEquals(3, questions, "it has answered");
    }
}
