package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Containers of one host resolve a {@code db} that another host has in each of three networks. The
 * upstream server is a third daemon, whose counters show what was forwarded.
 */
@Privileged
@Tag(Sid.TAG)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerDnsIT {
    private static final String SERVER = "172.17.0.1";
    private static final String DOCKER_RESOLVER = "127.0.0.11";

    /** Debian 12's Docker forwards no query of a container that has only internal networks. */
    private static final String INNER_RESOLVER = Sid.USR.isPresent() ? DOCKER_RESOLVER : SERVER;

    private static final String SHOP_DB = "10.33.1.20";
    private static final String WEAVE_DB = "10.32.9.20";
    private static final String INNER_DB = "10.33.3.20";
    private static final List<String> ALL = List.of(WEAVE_DB, SHOP_DB, INNER_DB);

    /** A name outside the first host's domain, which the upstream server has. */
    private static final String OUTSIDE = "www.example.com";

    private static final String OUTSIDE_ADDRESS = "192.0.2.80";

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Host upstream;
    private Docker first;
    private Docker second;

    @BeforeAll
    void start() throws IOException {
        one = lab.host("one").keepMounts();
        two = lab.host("two").keepMounts();
        upstream = lab.host("upstream");
        lab.network(Lab.ETHERNET_MTU, one, two, upstream);
        upstream.start("--dns-domain=example.com.", "--dns-allow=" + one.address());
        upstream.weave("dns-add", OUTSIDE_ADDRESS, "-h", OUTSIDE).orFail();
        first = Docker.newest(one);
        second = Docker.newest(two);
        startFirstDaemon();
        two.start("--plugin", "--docker-api=" + second.endpoint());
        one.awaitConnectedTo(two);
        for (Docker docker : List.of(first, second)) {
            Await.until(
                    "the network weave exists",
                    Host.SOON,
                    () -> docker.docker("network", "inspect", "weave").exit() == 0);
            create(docker, "--subnet=10.33.1.0/24", "shop");
            create(docker, "--subnet=10.33.3.0/24", "--internal", "inner");
        }
        database("shop", SHOP_DB);
        database("weave", WEAVE_DB);
        database("inner", INNER_DB);
        Await.until(
                () -> "db has three addresses: " + one.weave("status", "dns").stdout(),
                Host.SOON,
                () ->
                        Dig.at(one.namespace(), SERVER, "+short", "db").stream()
                                .sorted()
                                .toList()
                                .equals(ALL));
    }

    @AfterAll
    void stop() {
        try (Docker _ = first;
                Docker _ = second) {
            // Closes both, even if one fails.
        }
    }

    private void startFirstDaemon() {
        one.start(
                "--plugin",
                "--proxy",
                "--dns-listen-address=bridges",
                "-H=unix://" + one.folder().resolve("proxy.sock"),
                "--docker-api=" + first.endpoint(),
                "--dns-upstream=" + upstream.address(),
                "--peers=" + two.address());
    }

    private static void create(Docker docker, String... options) {
        docker.docker(
                        with(
                                List.of(options),
                                "network",
                                "create",
                                "--driver=weavemesh",
                                "--ipam-driver=weavemesh"))
                .orFail();
    }

    private static String[] with(List<String> last, String... start) {
        return Stream.concat(Stream.of(start), last.stream()).toArray(String[]::new);
    }

    private void database(String network, String address) {
        second.sleeper(
                network + "-db", "--network=" + network, "--ip=" + address, "--network-alias=db");
    }

    /** Starts a container on the first host; returns its pid. */
    private String client(String name, String network, String... options) {
        String dns = "--dns=" + SERVER;
        first.sleeper(
                name,
                with(List.of(options), "--network=" + network, dns, "--dns-search=weave.local"));
        return pid(name);
    }

    private String pid(String container) {
        return first.docker("inspect", "-f", "{{.State.Pid}}", container).orFail().strip();
    }

    private String inNamespace(String pid, String... command) {
        return one.run(List.of(with(List.of(command), "nsenter", "-t", pid, "-n"))).stdout();
    }

    private List<String> resolve(String pid, String server, String transport, String name) {
        return inNamespace(pid, "dig", "@" + server, "+short", "+time=2", transport, name)
                .lines()
                .sorted()
                .toList();
    }

    private void awaitResolves(String pid, String server, String name, List<String> addresses) {
        for (String transport : List.of("+notcp", "+tcp")) {
            Await.until(
                    () -> name + " " + transport + ": " + resolve(pid, server, transport, name),
                    Host.SOON,
                    () -> resolve(pid, server, transport, name).equals(addresses));
        }
    }

    /** The addresses that a container's first query for {@code db} returns. */
    private List<String> firstResponse(String network) {
        String output =
                first.docker(
                                "run",
                                "--rm",
                                "--network=" + network,
                                "--dns=" + SERVER,
                                Docker.IMAGE,
                                "busybox",
                                "nslookup",
                                "-type=a",
                                "db.weave.local",
                                network.equals("inner") ? INNER_RESOLVER : DOCKER_RESOLVER)
                        .stdout();
        return ALL.stream().filter(output::contains).toList();
    }

    private List<String> upstreamCounters() {
        return upstream.get("/metrics")
                .lines()
                .filter(line -> line.startsWith("weave_dns_queries_total"))
                .toList();
    }

    @Test
    void shouldFollowTheClientsNetworksWhenItIsConnectedAndDisconnected() {
        String web = client("web", "shop");
        awaitResolves(web, DOCKER_RESOLVER, "db", List.of(SHOP_DB));
        awaitResolves(web, DOCKER_RESOLVER, "weave-db", List.of(WEAVE_DB));
        first.docker("network", "connect", "inner", "web").orFail();
        awaitResolves(web, DOCKER_RESOLVER, "db", List.of(SHOP_DB, INNER_DB));
        awaitResolves(web, DOCKER_RESOLVER, OUTSIDE, List.of(OUTSIDE_ADDRESS));
        first.docker("network", "disconnect", "shop", "web").orFail();
        awaitResolves(web, INNER_RESOLVER, "db", List.of(INNER_DB));
        assertEquals("REFUSED", status(web, OUTSIDE));
    }

    private String status(String pid, String name) {
        return Dig.status(inNamespace(pid, "dig", "@" + SERVER, name).lines().toList());
    }

    @Test
    void shouldOmitOtherNetworksWhenTheClientsSubnetSpansThem() {
        first.sleeper("wide", "--network=weave", "--ip=10.33.1.77", "--dns=" + SERVER);
        awaitResolves(pid("wide"), DOCKER_RESOLVER, "db", List.of(WEAVE_DB));
    }

    @Test
    void shouldUseTheAttachedSubnetWhenTheQueryComesFromDocker0() {
        String plain = client("plain", "bridge");
        awaitResolves(plain, SERVER, "db", ALL);
        one.weave("attach", "10.33.1.99/24", "plain").orFail();
        awaitResolves(plain, SERVER, "db", List.of(SHOP_DB));
        one.weave("detach", "10.33.1.99/24", "plain").orFail();
        awaitResolves(plain, SERVER, "db", ALL);
    }

    @Test
    void shouldUseTheClientsSubnetWhenTheProxyAttachedIt() {
        one.namespace()
                .run(
                        "docker",
                        "--host=unix://" + one.folder().resolve("proxy.sock"),
                        "run",
                        "-d",
                        "--name=proxied",
                        "--env=WEAVE_CIDR=10.33.1.98/24",
                        Docker.IMAGE,
                        "sleep",
                        "600")
                .orFail();
        awaitResolves(pid("proxied"), SERVER, "db", List.of(SHOP_DB));
    }

    @Test
    void shouldResolveRemoteNamesButForwardNothingWhenTheNetworkIsInternal() throws IOException {
        Path settings = lab.folder().resolve("inner-resolv.conf");
        Files.writeString(settings, "nameserver " + SERVER + "\nsearch weave.local.\n");
        String inside =
                INNER_RESOLVER.equals(SERVER)
                        ? client("inside", "inner", "--volume=" + settings + ":/etc/resolv.conf:ro")
                        : client("inside", "inner");
        awaitResolves(inside, INNER_RESOLVER, "db", List.of(INNER_DB));
        Await.until(
                "it reaches the other host's container by name",
                Host.SOON,
                () -> first.exec("inside", "ping", "-c1", "-W1", "inner-db").exit() == 0);

        List<String> before = upstreamCounters();
        assertFalse(before.isEmpty());
        assertEquals("REFUSED", status(inside, OUTSIDE));
        assertEquals(List.of(), resolve(inside, DOCKER_RESOLVER, "+tcp", OUTSIDE));
        assertEquals(before, upstreamCounters());
        for (String address : List.of(SERVER, one.address())) {
            assertNotEquals(0, first.exec("inside", "ping", "-c1", "-W1", address).exit());
        }
        assertEquals(1, inNamespace(inside, "ip", "route").lines().count());
        assertFalse(inNamespace(inside, "ss", "-Hlntu").contains(":53 "), "port 53 stays free");

        one.kill();
        startFirstDaemon();
        awaitResolves(inside, INNER_RESOLVER, "db", List.of(INNER_DB));
        assertEquals("REFUSED", status(inside, OUTSIDE));

        // Open sockets would keep the namespace of a removed container alive.
        String daemon = "pid=" + one.pid() + ",";
        assertTrue(inNamespace(inside, "ss", "-Hlntup").contains(daemon));
        first.docker("network", "disconnect", "inner", "inside").orFail();
        Await.until(
                "the daemon closes its sockets",
                Host.SOON,
                () -> !inNamespace(inside, "ss", "-Hlntup").contains(daemon));
    }

    /** Depends on timing: the daemon has a second to identify the client. */
    @Test
    @Soak
    void shouldSelectTheOwnNetworkWhenTheQueryIsTheContainersFirstAction() {
        List<List<String>> expected = new ArrayList<>();
        List<List<String>> responses = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            expected.addAll(List.of(List.of(SHOP_DB), List.of(WEAVE_DB), List.of(INNER_DB)));
            Stream.of("shop", "weave", "inner").map(this::firstResponse).forEach(responses::add);
        }
        assertEquals(expected, responses);
    }
}
