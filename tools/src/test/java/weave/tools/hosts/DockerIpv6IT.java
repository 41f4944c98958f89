package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Docker's networks and the proxy on a host with an IPv6 prefix. */
@Privileged
@Tag(Sid.TAG)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerIpv6IT {
    private static final String CREATE =
            "network create --driver=weavemesh --ipam-driver=weavemesh --ipv6 ";

    /** The addresses of a container on a network without IPv4, which needs Docker 28. */
    private int ipv6OnlyCount;

    @RegisterExtension final Lab lab = new Lab();

    private Host host;
    private Docker docker;
    private Box client;

    @BeforeAll
    void start() throws IOException {
        host = lab.host("one").keepMounts();
        docker = Docker.newest(host);
        String version = run("version -f {{.Server.Version}}").orFail();
        ipv6OnlyCount = Integer.parseInt(version.substring(0, version.indexOf('.'))) >= 28 ? 1 : 2;
        startDaemon();
        client = new Box(lab, "client");
        host.weave("attach", "net:default", "10.33.1.200/24", client.name()).orFail();
    }

    private void startDaemon(String... more) {
        Stream<String> flags =
                Stream.of(
                        "--ipv6-prefix=fd48::/64",
                        "--plugin",
                        "--proxy",
                        "--rewrite-inspect",
                        "-H=" + proxy(),
                        "--docker-api=" + docker.endpoint());
        host.start(Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
        awaitDefaultNetwork();
    }

    private void awaitDefaultNetwork() {
        Await.until(
                "the network weave exists",
                Host.SOON,
                () -> run("network inspect weave").exit() == 0);
    }

    private String proxy() {
        return "unix://" + host.folder().resolve("proxy.sock");
    }

    @AfterAll
    void stop() {
        docker.close();
    }

    @Test
    void shouldFollowTheFlagsWhenTheDefaultNetworkIsCreated() {
        docker.sleeper("both", "--network=weave");
        awaitAddresses("both", 2).forEach(client::awaitReaches);
        run("rm -f both").orFail();

        host.terminate();
        startDaemon("--ipv6-only");
        Await.until(
                "the existing network is reported",
                Host.SOON,
                () -> host.get("/report").contains("is dual-stack, but weaved is configured as"));
        run("network rm weave").orFail();
        awaitDefaultNetwork();
        docker.sleeper("six", "--network=weave");

        String address = awaitAddresses("six", ipv6OnlyCount).getLast();
        assertTrue(address.startsWith("fd48::"), address);
        client.awaitReaches(address);
    }

    @Test
    void shouldHoldTheTwinUntilRemovalWhenAContainerHasAnIpv6Address() {
        String ipv4 = ipv6OnlyCount == 1 ? "--ipv4=false" : "--subnet=10.33.3.0/24";
        run(CREATE + ipv4 + " --subnet=fd48::a21:100/120 blue").orFail();
        docker.sleeper("db", "--network=blue", "--ip6=fd48::a21:107", "--dns=172.17.0.1");
        client.awaitReaches("fd48::a21:107");

        host.kill();
        startDaemon();

        assertEquals("fd48::a21:107", awaitAddresses("db", ipv6OnlyCount).getLast());
        docker.exec("db", "ping", "-c1", "-W20", "db.weave.local").orFail();
        assertRefused("already owned", host.weave("attach", "10.33.1.7/24", client.name()));
        assertRefused(
                "its twin 10.33.1.7 is in use",
                run("run --rm --network=blue --ip6=fd48::a21:107 busy sleep 0"));
        run("rm -f db").orFail();
        host.weave("attach", "10.33.1.7/24", client.name()).orFail();
    }

    @Test
    void shouldUseTheTwinOfTheIpv4SubnetWhenANetworkNamesNoIpv6Subnet() {
        run(CREATE + "--subnet=10.33.4.0/24 --ip-range=10.33.4.128/25 green").orFail();
        docker.sleeper("apart", "--network=green");

        String addresses = docker.exec("apart", "ip", "-6", "addr").orFail();
        assertTrue(addresses.matches("(?s).* fd48::a21:4[89a-f][0-9a-f]/120 .*"), addresses);
        run("rm -f apart").orFail();
    }

    @Test
    void shouldRefuseANetworkWhenItsSubnetIsNotMapped() {
        assertRefused(
                "a subnet of fd48::a20:0/108",
                run(CREATE + "--subnet=10.33.2.0/24 --subnet=fd48::/64 wide"));
    }

    @Test
    void shouldAttachWithIpv6WhenAContainerIsStartedThroughTheProxy() {
        String command = "docker -H " + proxy();
        host.run(
                        List.of(
                                (command
                                                + " run -d --name=web -e WEAVE_CIDR=10.33.1.9/24"
                                                + " busy sleep 999")
                                        .split(" ")))
                .orFail();

        client.awaitReaches("fd48::a21:109");
        String inspected = host.namespace().run((command + " inspect web").split(" ")).orFail();
        assertTrue(inspected.contains("\"GlobalIPv6Address\": \"fd48::a21:109\""), inspected);
    }

    private List<String> awaitAddresses(String name, int count) {
        Await.until(
                () -> name + " is registered: " + lookUp(name),
                Host.SOON,
                () -> lookUp(name).size() == count);
        return lookUp(name);
    }

    private List<String> lookUp(String name) {
        return host.weave("dns-lookup", name).stdout().lines().toList();
    }

    private NetworkNamespace.Result run(String arguments) {
        return docker.docker(arguments.split(" "));
    }

    private static void assertRefused(String reason, NetworkNamespace.Result result) {
        assertTrue(result.exit() != 0 && result.stderr().contains(reason), result.toString());
    }
}
