package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Finding and keeping peers where the underlay has only IPv6. */
@Privileged
class Ipv6PeersIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Soak
    @Test
    void shouldReconnectWhenADaemonWithAnIpv6HostHandsOver() {
        Host one = lab.host("one", Lab.Stack.DUAL);
        Host two = lab.host("two", Lab.Stack.DUAL);
        lab.cable(one, two);
        String bound = "--host=" + one.ipv6Address();
        one.start(bound, "--handover", two.address());
        two.start("--handover");
        one.awaitConnection("failed", "is bound to " + one.ipv6Address(), Host.SOON);
        two.weave("connect", one.ipv6Address()).orFail();
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);

        one.handOver(bound, "--handover");
        two.handOver("--handover");

        two.awaitLogCount("connection fully established", 2, Host.SOON);
        left.awaitReaches(right, Host.SOON);
        String peer = "[" + one.ipv6Address() + "]:6783";
        String check = two.weave("check", peer).stdout();
        assertTrue(check.contains(peer + " answers"), check);
        two.weave("forget", peer).orFail();
        assertEquals("", two.get("/status/targets"));
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"--peers", "--peers-dns"})
    void shouldUseTheAaaaRecordWhenIpv4HasNoRoute(String flag) throws IOException {
        Host one = lab.host("one", Lab.Stack.DUAL);
        Host two = lab.host("two", Lab.Stack.IPV6);
        lab.cable(one, two);
        Path names =
                Files.write(
                        two.folder().resolve("hosts"),
                        List.of(one.address() + " one.test", one.ipv6Address() + " one.test"));
        one.start();

        two.with("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + names)
                .start(flag + "=one.test", "--observer");

        one.awaitConnectedTo(two);
        assertFalse(two.log().toString().contains("dial tcp4"), two.log().toString());
    }

    @Test
    void shouldSayWhyWhenIpv6IsDisabled() {
        Host one = lab.host("one");
        one.namespace().run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1").orFail();

        one.start(Lab.ipv6Address(0, 2));

        one.awaitConnection(
                "failed", "dial tcp6 .*(IPv6 was disabled|cannot assign|unreachable)", Host.SOON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fd00:48::/64"})
    void shouldBlockDockersBridgeFromTheMeshPortWhenThePrefixIs(String prefix) {
        Host one = lab.host("one", Lab.Stack.IPV6);
        Host docked = lab.host("docked", Lab.Stack.IPV6);
        NetworkNamespace.join(one.namespace(), "docker0", docked.namespace(), "eth0");
        one.address(Lab.ipv6Address(0, 1), "docker0", Lab.ETHERNET_MTU);
        docked.address(Lab.ipv6Address(0, 2), "eth0", Lab.ETHERNET_MTU);

        one.start("--ipv6-prefix=" + prefix);

        Await.until(
                "the port is closed",
                Host.SOON,
                () ->
                        docked.weave("check", one.address())
                                .stdout()
                                .contains("does not answer (Connect timed out"));
        docked.namespace().run("ping", "-nc1", one.address()).orFail();
    }

    @Soak
    @Test
    void shouldCarryFramesOverTcpWhenUdpIsBlocked() throws Exception {
        Host one = lab.host("one", Lab.Stack.IPV6);
        Host two = lab.host("two", Lab.Stack.IPV6);
        lab.cable(one, two);
        Internet.shell(one.namespace(), "ip6tables -A INPUT -p udp -j DROP");
        one.start();
        two.start(one.address());
        Container left = lab.container(one);
        Container right = lab.container(two);

        left.awaitReaches(right, Host.SOON);

        Traffic.tcpBothWays(left, right, right.ipv6(), 1_000_000);
    }

    @Soak
    @Test
    void shouldPunchAHoleWhenBothHostsAreBehindNat66() {
        Host hub = lab.host("hub", Lab.Stack.IPV6);
        Internet.shell(hub.namespace(), "sysctl -qw net.ipv6.conf.all.forwarding=1");
        Host left = behindNat(hub, "left", 0);
        Host right = behindNat(hub, "right", 2);
        hub.start();
        left.start(hub.address());
        right.start(hub.address());

        left.awaitCarriedBy("sleeve", right);

        left.awaitConnection("established", "path=punched", Host.SOON);
    }

    /** Uses two of the lab's networks, from the number {@code outer} on. */
    private Host behindNat(Host hub, String name, int outer) {
        Host router = lab.host(name + "nat", Lab.Stack.IPV6);
        Host host = lab.host(name, Lab.Stack.IPV6);
        lab.lossyCable(hub, router);
        lab.cable(router, host);
        Internet.shell(
                router.namespace(),
                """
                sysctl -qw net.ipv6.conf.all.forwarding=1; ip route add default via %2$s
                ip6tables -t nat -A POSTROUTING -o %1$s ! -p icmpv6 -j MASQUERADE
                ip6tables -A FORWARD -i %1$s -m conntrack --ctstate NEW -j DROP
                """
                        .formatted("eth" + outer, Lab.ipv6Address(outer, 1)));
        host.namespace().ip("route add default via " + Lab.ipv6Address(outer + 1, 1));
        return host;
    }
}
