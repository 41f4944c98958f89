package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Faults that heartbeats do not show, or that another host can route around. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PathHealthIT {
    private static final String PLAIN = "plain kernel path to ";

    @RegisterExtension final Lab lab = Lab.vxlan();
    private Host one;
    private Host two;
    private Host three;
    private Container left;
    private Container right;

    @BeforeAll
    void start() {
        one = lab.host("one");
        two = lab.host("two");
        three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
        one.start();
        two.start("--peers=" + one.address());
        three.start("--peers=" + one.address());
        left = lab.container(one);
        right = lab.container(two);
    }

    @BeforeEach
    void awaitHealth() {
        on(two, "iptables -F INPUT");
        one.awaitCarriedBy("fastdp", two, three);
        two.awaitCarriedBy("fastdp", three);
        awaitPlain(false);
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    void shouldUseThePlainKernelPathWhenAFilterDropsSteeredPackets() {
        on(two, "iptables -A INPUT -p udp --sport 1024:65535 -j ACCEPT");
        on(two, "iptables -A INPUT -p udp --dport 6784 -j DROP");

        awaitPlain(true);
        one.awaitCarriedBy("fastdp", two);
        left.awaitReaches(right, Host.SOON);

        on(two, "iptables -F INPUT");
        awaitPlain(false);
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    void shouldUseSleeveWhenOnlyHeartbeatsPassTheFastDatapath() {
        // Heartbeats have 60, 68 or 1426 bytes.
        on(two, "iptables -A INPUT -p udp --dport 6784 -m length --length 69:1400 -j DROP");

        one.awaitCarriedBy("sleeve", two);
        left.awaitReaches(right, Host.SOON);
        String report = one.get("/report");
        assertTrue(report.contains("probes on the path of container frames are lost"), report);
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "udp"})
    void shouldRelayAndReturnWhenTheDirectPathIsCut(String protocol) {
        on(two, "iptables -A INPUT -p " + protocol + " -s " + one.address() + " -j DROP");

        one.awaitConnection("pending", Pattern.quote("(two)"), Host.SOON);
        left.awaitReaches(right, Host.SOON);

        on(two, "iptables -F INPUT");
        one.awaitCarriedBy("fastdp", two);
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    @Soak
    void shouldStayRelayedWhenOnlyHeartbeatsPass() {
        String from = "INPUT -p udp -s " + one.address();
        String probes = from + " --dport 6784 -m length --length 69:1400 -j DROP";
        on(two, "iptables -A " + from + " --dport 6783 -j DROP");
        on(two, "iptables -A " + probes);
        one.awaitConnection("pending", Pattern.quote("(two)"), Host.SOON);
        left.awaitReaches(right, Host.SOON);
        long connections = lines(one, "(two)]: connection added");
        // Sleeve times out after a minute and ends the connection; the next one must not carry.
        String pings = left.namespace().run("ping", "-qi", "0.2", "-c", "400", right.ip()).stdout();
        assertTrue(pings.contains(" 0% packet loss"), pings + one.log());
        assertTrue(lines(one, "(two)]: connection added") > connections, one.log().toString());

        // Sleeve stays blocked, so only a probe can end the detour.
        on(two, "iptables -D " + probes);
        one.awaitCarriedBy("fastdp", two);
        left.awaitReaches(right, Host.SOON);

        // The other tests need sleeve, which this connection has yet to establish.
        on(two, "iptables -F INPUT");
        on(two, "iptables -A " + probes);
        one.awaitCarriedBy("sleeve", two);
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    @Soak
    void shouldKeepThePlainPathWhenTheDaemonRestarts() {
        on(two, "iptables -A INPUT -p udp --sport 0 -s " + one.address() + " -j DROP");
        awaitPlain(true);
        long switches = lines(two, PLAIN);
        two.terminate();
        two.start("--peers=" + one.address());
        one.awaitCarriedBy("fastdp", two);
        assertTrue(two.get("/status/dataplane").contains(PLAIN + one.peerName()));
        assertEquals(switches, lines(two, PLAIN), "inherited, not found out again");
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    void shouldKeepTheConnectionWhenTheNeighbourIsOnlyStalled() {
        long before = interruptions();
        try {
            two.pauseUntilMissedBy(one);
            assertTrue(one.connectedTo(two));
        } finally {
            two.resume();
        }
        one.awaitCarriedBy("fastdp", two);
        assertEquals(before, interruptions());
    }

    private long interruptions() {
        return lines(one, "connection interrupted");
    }

    private static long lines(Host host, String text) {
        return host.log().stream().filter(line -> line.contains(text)).count();
    }

    private void awaitPlain(boolean isPlain) {
        Await.until(
                () -> "plain path " + isPlain + ": " + two.get("/status/dataplane"),
                Host.SOON,
                () -> two.get("/status/dataplane").contains(PLAIN + one.peerName()) == isPlain);
    }

    private static void on(Host host, String command) {
        host.namespace().run(command.split(" ", -1)).orFail();
    }
}
