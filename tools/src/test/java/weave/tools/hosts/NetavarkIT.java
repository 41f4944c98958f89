package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Podman with its default backend, netavark, and our plugin for it. */
@Privileged
@Tag("netavark")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NetavarkIT {
    /** Narrower than the range, so that other subnets need an address of the host. */
    private static final String DEFAULT_SUBNET = "--ipalloc-default-subnet=10.32.0.0/16";

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private NetavarkPodman podman;
    private Box remote;

    @BeforeAll
    void setUpBeforeTheDaemonStarts() throws IOException {
        one = lab.host("one").keepMounts();
        two = lab.host("two");
        lab.cable(one, two);
        podman = new NetavarkPodman(one);
        NetworkNamespace.Result installed = podman.setUp();
        assertTrue(installed.orFail().contains("weaved is not running"), installed.toString());
        assertFalse(installed.stderr().contains("Podman"), installed.toString());
        one.launch(flagsOfOne());
        two.start(DEFAULT_SUBNET, "--peers=" + one.address());
        one.awaitAnswers();
        one.awaitConnectedTo(two);
        remote = new Box(lab, "remote");
        two.weave("attach", remote.name(), "-h", "remote.weave.local").orFail();
    }

    private String[] flagsOfOne() {
        return new String[] {"--name=" + one.peerName(), DEFAULT_SUBNET};
    }

    @AfterEach
    void removeContainers() {
        podman.removeAll();
    }

    @Test
    void shouldBeReachableByAddressAndNameWhenAContainerRuns() {
        String id =
                podman.serve(
                                "--name=web --network=weave:ip=10.32.7.7,mac=02:00:00:00:07:07"
                                        + ",alias=www")
                        .orFail()
                        .strip();

        remote.awaitReaches("10.32.7.7");
        awaitName("web", "10.32.7.7");
        awaitName("www", "10.32.7.7");
        await("a remote name resolves", () -> podman.exec("web", "ping -c1 -W2 remote"));
        podman.exec("web", "ping -c1 -W20 " + two.address()).orFail();
        assertEquals("web 02:00:00:00:07:07 10.32.7.7/16\n", one.weave("ps", "web").orFail());
        assertEquals("10.32.7.7/16", one.get("/ip/" + id));
        assertEquals(
                "10.32.7.7\n",
                podman.run("inspect -f {{.NetworkSettings.Networks.weave.IPAddress}} web")
                        .orFail());
        assertRefused("already owned by web", podman.serve("--network=weave:ip=10.32.7.7"));

        podman.run("network disconnect weave web").orFail();
        assertEquals("", one.get("/ip/" + id));
        awaitName("web", "");
        podman.run("network connect weave web").orFail();
        remote.awaitReaches(one.get("/ip/" + id).replace("/16", ""));
    }

    @Test
    void shouldAllocateAndRouteWhenANetworkHasItsOwnSubnet() {
        podman.run("network create -d weave --subnet=10.40.9.0/24 -o mtu=1300 blue").orFail();
        String id = podman.serve("--name=db --network=blue").orFail().strip();

        String address = one.get("/ip/" + id + "/10.40.9.0/24");
        String link = podman.exec("db", "ip addr show eth0").orFail();
        assertTrue(address.endsWith("/24") && link.contains("inet " + address), address + link);
        assertTrue(link.contains("mtu 1300"), link);
        await("a remote name resolves", () -> podman.exec("db", "nslookup remote.weave.local"));
        assertRefused(
                "want an address in 10.40.9.0/24", podman.serve("--network=blue:ip=10.32.0.9"));
        assertRefused(
                "--opt is \"mut\": want mtu", podman.run("network create -d weave -o mut=1 x"));
    }

    @Test
    void shouldCatchUpWhenAContainerIsRemovedWhileTheDaemonIsDown() {
        podman.serve("--name=stays --network=weave:ip=10.32.8.1,alias=kept -p 8081:8000").orFail();
        podman.serve("--name=goes --network=weave:ip=10.32.8.2 -p 8082:8000").orFail();
        assertEquals("hello\n", fetch(two, one.address() + ":8082").orFail());
        assertEquals("hello\n", fetch(one, "127.0.0.1:8081").orFail());
        awaitName("goes", "10.32.8.2");

        one.kill();
        assertEquals("", podman.run("rm -f -t=0 goes").stderr());
        one.launch(flagsOfOne());
        one.awaitAnswers();
        one.awaitConnectedTo(two);

        Await.until("the address is free", Host.SOON, () -> !one.get("/ip").contains("10.32.8.2"));
        assertFalse(rules().contains("10.32.8.2"), rules());
        awaitName("goes", "");
        awaitName("kept", "10.32.8.1");
        assertEquals("hello\n", fetch(two, one.address() + ":8081").orFail());
        podman.removeAll();
        assertFalse(rules().matches("(?s).*(WEAVE-PORTS|127.0.0.0/8).*"), rules());
        assertEquals("0\n", routeLocalnet());
    }

    @Test
    @Soak
    void shouldKeepPortsPublishedWhenTheRulesAreFlushed() {
        podman.serve("--name=web --network=weave -p " + one.address() + ":9000-9001:7999-8000")
                .orFail();
        podman.serve("--name=client --network=weave -p 5353:53/udp").orFail();
        String published = one.address() + ":9001";
        assertEquals("hello\n", podman.exec("client", "wget -qO- " + published).orFail());
        assertNotEquals(0, fetch(one, "127.0.0.1:9001").exit());

        one.run(List.of("sh", "-c", "iptables -t nat -F && iptables -t mangle -F")).orFail();

        await("the port is published again", () -> fetch(two, published));
        assertTrue(rules().contains("-d 127.0.0.0/8 -i weave -j DROP"), rules());
    }

    @Test
    @Soak
    void shouldSetTheRequestedRoutesWhenANetworkIsInternalOrHasARouter() {
        podman.run("network create -d weave --internal inside").orFail();
        podman.run(
                        "network create -d weave --disable-dns --subnet=10.41.0.0/24"
                                + " --gateway=10.41.0.254 --route=10.99.0.0/16,10.41.0.253 routed")
                .orFail();

        NetworkNamespace.Result started = podman.serve("--name=in --network=inside -p 8090:8000");
        assertTrue(started.stderr().contains("not published on an internal"), started.toString());
        assertFalse(podman.exec("in", "ip route").orFail().contains("default"));
        await("a remote name resolves", () -> podman.exec("in", "ping -c1 -W2 remote"));

        podman.serve("--name=out --network=routed --dns=10.41.0.53").orFail();
        String routes = podman.exec("out", "ip route").orFail();
        assertTrue(routes.contains("default via 10.41.0.254"), routes);
        assertTrue(routes.contains("10.99.0.0/16 via 10.41.0.253"), routes);
        assertTrue(podman.exec("out", "cat /etc/resolv.conf").orFail().contains("10.41.0.53"));
        assertFalse(one.get("/status/dns").contains("out "), one.get("/status/dns"));
    }

    @Test
    @Soak
    void shouldKeepBothInterfacesWhenAContainerIsRestartedOrReloaded() {
        podman.run("network create -d weave --subnet=10.42.0.0/24 second").orFail();
        podman.serve("--name=both --network=weave:ip=10.32.9.1 --network=second:ip=10.42.0.77")
                .orFail();
        for (String command : List.of("restart -t=0 both", "network reload both")) {
            podman.run(command).orFail();
            remote.awaitReaches("10.32.9.1");
            Box.awaitReaches(one.namespace(), "10.42.0.77", Host.SOON);
        }
    }

    @Test
    @Soak
    void shouldSucceedOnlyWhenTheNetworkIsWrittenWherePodmanReadsIt() throws IOException {
        NetavarkPodman other = new NetavarkPodman(lab.host("other").keepMounts());
        String option = "--podman-network-dir=" + other.networks();
        assertRefused("Podman does not find the network in", other.setUp(option + "-elsewhere"));
        other.setUp(option).orFail();
    }

    private static void assertRefused(String message, NetworkNamespace.Result result) {
        assertNotEquals(0, result.exit(), result.toString());
        assertTrue(result.stderr().contains(message), result.toString());
    }

    private static void await(String what, Supplier<NetworkNamespace.Result> command) {
        Await.until(() -> what + ": " + command.get(), Host.SOON, () -> command.get().exit() == 0);
    }

    /** Waits until the other host resolves the name to this address; to none if it is empty. */
    private void awaitName(String name, String address) {
        Await.until(
                () -> name + " is '" + address + "': " + two.get("/status/dns"),
                Host.SOON,
                () ->
                        two.namespace()
                                .run("dig", "+short", "@127.0.0.1", name + ".weave.local")
                                .stdout()
                                .strip()
                                .equals(address));
    }

    private static NetworkNamespace.Result fetch(Host from, String address) {
        return from.namespace().run("curl", "-sS", "--noproxy", "*", "-m", "10", address);
    }

    private String rules() {
        return one.namespace().run("iptables-save").orFail();
    }

    private String routeLocalnet() {
        return one.namespace().run("cat", "/proc/sys/net/ipv4/conf/weave/route_localnet").orFail();
    }
}
