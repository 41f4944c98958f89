package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Whom a host connects to, and how it was told. */
@Privileged
class PeersIT {
    private static final Duration BEFORE_THE_KERNEL_WOULD = Duration.ofSeconds(20);
    private static final Duration RETRY_TIME = Duration.ofSeconds(120);

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldConnectAndForgetWhenTold() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start();
        assertEquals("", one.weave("status", "connections").orFail().strip());
        one.weave("connect", two.address()).orFail();
        one.awaitConnectedTo(two);
        assertEquals(two.address(), one.weave("status", "targets").orFail().strip());
        one.weave("forget", two.address()).orFail();
        assertEquals("", one.weave("status", "targets").orFail().strip());
        // Forgotten, but not cut off.
        assertTrue(one.connectedTo(two));
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        two.kill();
        left.awaitCutOffFrom(right, BEFORE_THE_KERNEL_WOULD);
        Await.until("the connection is gone", Host.SOON, () -> one.connections().isEmpty());
    }

    @Soak
    @Test
    void shouldKnowPeersByTheirNames() throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        try (HostsFile hosts = new HostsFile(one)) {
            hosts.write(one.address() + " one", two.address() + " two");
            one.start("one", "two", "hots2");
            two.start();
            one.awaitConnectedTo(two);
            String trouble = "cannot look up hots2: no such host";
            assertTrue(one.get("/status").contains("Trouble: hots2: " + trouble));
            assertEquals("two\nhots2  " + trouble + "\n", one.get("/status/targets"));
            one.awaitConnection("failed", trouble, Host.SOON);
            one.weave("forget", "one", "hots2").orFail();
            assertEquals("two\n", one.get("/status/targets"));
            two.kill();
            two.namespace().ip("addr flush dev eth0");
            two.namespace().ip("addr add 10.99.0.7/24 dev eth0");
            two.start();
            hosts.write("10.99.0.7 two");
            one.awaitConnectedTo(two);
            assertEquals("10.99.0.7:6783", one.connections().getFirst().address());
        }
    }

    @Test
    void shouldAskForThePasswordOnBothSides() {
        Host one = lab.host("one").with("WEAVE_PASSWORD", "wfvAwt7sj");
        Host two = lab.host("two").with("WEAVE_PASSWORD", "something else");
        lab.cable(one, two);
        one.start();
        two.start(one.address());
        one.awaitConnection("failed", "different password\\?", Host.SOON);
        two.awaitConnection("failed", "different password\\?", Host.SOON);
        String trouble = "Trouble: " + two.address() + ": different password? ";
        assertTrue(one.get("/status").contains(trouble), one.get("/status"));
    }

    @Soak
    @Test
    void shouldSayOnBothSidesWhichHostBlocksUdp() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        two.namespace().run("iptables", "-A", "INPUT", "-p", "udp", "-j", "DROP").orFail();
        one.start("--no-tcp-fallback");
        two.start(one.address());
        one.awaitConnection("pending", "UDP blocked on that host", Host.SOON);
        two.awaitConnection("established", "UDP blocked on this host", Host.SOON);
    }

    /** What a host alone finds in {@code /etc/hosts}, and no nameserver. */
    private static final class HostsFile implements AutoCloseable {
        private final Path folder;

        HostsFile(Host host) throws IOException {
            // ip netns exec puts what is here in the place of the files in /etc.
            folder = Path.of("/etc/netns", host.namespace().name());
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("nsswitch.conf"), "hosts: files\n");
        }

        void write(String... lines) throws IOException {
            Files.write(folder.resolve("hosts"), List.of(lines));
        }

        @Override
        public void close() throws IOException {
            Files.delete(folder.resolve("hosts"));
            Files.delete(folder.resolve("nsswitch.conf"));
            Files.delete(folder);
        }
    }

    @Test
    void shouldLeaveDataInTheClearBetweenTrustedSubnets() {
        Host one = lab.host("one").with("WEAVE_PASSWORD", "for those who are not trusted");
        Host two = lab.host("two").with("WEAVE_PASSWORD", "for those who are not trusted");
        lab.cable(one, two);
        one.start("--trusted-subnets=10.99.0.0/16");
        two.start("--trusted-subnets=10.99.0.0/16", one.address());
        one.awaitConnectedTo(two);
        assertTrue(one.connections().getFirst().info().startsWith("unencrypted"));
        Container left = lab.container(one);
        left.awaitReaches(lab.container(two), Host.SOON);
        assertTrue(one.weave("status").orFail().contains("TrustedSubnets: 10.99.0.0/16"));
    }

    @Test
    void shouldRefuseMoreConnectionsThanItsLimit() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        Host three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
        one.start("--conn-limit=1", "--no-discovery");
        two.start("--no-discovery", one.address());
        one.awaitConnectedTo(two);
        three.start("--no-discovery", one.address());
        one.awaitLog("Connection limit reached", Host.SOON);
        assertFalse(one.connectedTo(three));
        assertTrue(one.connectedTo(two));
        two.terminate();
        three.awaitConnectedTo(one);
    }

    @Test
    void shouldServeOnAUnixSocket() {
        Host one = lab.host("one");
        lab.cable(one, lab.host("two"));
        String socket = lab.folder().resolve("weave.sock").toString();
        one.launch("--name=" + one.peerName(), "--http-addr=" + socket);
        String[] ask = {"curl", "-s", "--unix-socket", socket, "http://weave/status"};
        Await.until(
                "the socket answers",
                Host.SOON,
                () -> one.namespace().run(ask).stdout().contains("Service: router"));
    }

    @Soak
    @Test
    void shouldComeBackWhenTheUnderlayWasDown() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start(one.address());
        one.awaitConnectedTo(two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        one.namespace().ip("link set eth0 down");
        left.awaitCutOffFrom(right, Host.SOON);
        one.namespace().ip("link set eth0 up");
        left.awaitReaches(right, RETRY_TIME);
        one.awaitConnectedTo(two);
    }
}
