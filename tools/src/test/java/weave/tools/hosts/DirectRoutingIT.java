package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.DirectHosts.awaitStatus;
import static weave.tools.hosts.DirectHosts.shell;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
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

/** Direct routing between real daemons, observed and disturbed on their switch. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DirectRoutingIT {
    @RegisterExtension final Lab lab = Lab.vxlan();

    private DirectHosts hosts;
    private Host one;
    private Host two;
    private Container left;
    private Container right;

    @BeforeAll
    void start() {
        hosts = new DirectHosts(lab);
        one = hosts.one;
        two = hosts.two;
        left = hosts.left;
        right = hosts.right;
    }

    @BeforeEach
    void awaitDirect() {
        hosts.awaitDirect();
    }

    @Test
    void shouldDeliverIdenticalFramesAndNoProbeWhenRoutingDirectly() {
        Container other = lab.attached(two);
        RawLink sent =
                new RawLink(left.namespace(), "ethwe")
                        .capture(lab.folder(), "icmp and host " + other.ip());
        RawLink received = new RawLink(other.namespace(), "ethwe").capture(lab.folder(), "ip");
        hosts.awaitRouted(left, other);
        left.awaitEcho(other.ip(), "do", Lab.CONTAINER_MTU - 28);
        left.awaitEcho(other.ip(), "dont", 3000);

        Await.until(
                () -> hex(sent) + " equals " + hex(received),
                Host.SOON,
                () -> hex(sent).size() >= 10 && hex(sent).equals(hex(received)));
        other.detach(two);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-s 10.32.0.0/12", "-d RIGHT", "-s RIGHT -m length --length 1000:"})
    void shouldFallBackWithoutAResetWhenTheSwitchDropsContainerAddresses(String match)
            throws Exception {
        try (SteadyStream stream = SteadyStream.between(/* left= */ right, /* right= */ left)) {
            hosts.dropOnSwitch(match.replace("RIGHT", right.ip()));

            awaitStatus(two, "direct routing is blocked: probes between the container addresses");
            stream.awaitMore(10, Host.SOON);
            assertTrue(two.get("/report").contains("DirectRoutingBlocked"));

            hosts.awaitDirect();
            stream.awaitMore(10, Host.SOON);
        }
    }

    @Test
    @Soak
    void shouldFallBackWhenTheSwitchPassesOnlyProbes() {
        hosts.dropOnSwitch("-s 10.32.0.0/12 ! -p udp");
        try (Pings pings = Pings.between(left, right, "0.05")) {
            awaitStatus(one, "blocked: frames were lost");
            pings.awaitMore(10);
        }
    }

    @Test
    void shouldCaptureEachPacketOnceAndCountItWhenItIsRoutedDirectly() throws Exception {
        Path capture =
                SwitchCapture.take(
                        one,
                        List.of(),
                        4,
                        () -> shell(left.namespace(), "ping -nc2 -i0.2 " + right.ip()));

        String request = left.namespace().name() + "|" + left.ip() + "|" + right.ip();
        String reply = "two|" + right.ip() + "|" + left.ip();
        assertEquals(List.of(request, reply, request, reply), SwitchCapture.pings(capture));
        String metrics = one.get("/metrics");
        assertTrue(
                metrics.contains("weave_direct_routing_connections{state=\"active\"} 1"), metrics);
        assertTrue(DirectHosts.routedBytes(one, "sent") > 0, metrics);
        assertTrue(DirectHosts.routedBytes(one, "received") > 0, metrics);
    }

    @Test
    void shouldUseVxlanWhenTheSourceAddressIsNotTheContainersOwn() {
        left.namespace().ip("address add 10.33.0.1/12 dev ethwe");

        long routed =
                hosts.countOnSwitch(
                        "-p icmp",
                        () ->
                                shell(
                                        left.namespace(),
                                        "ping -nc3 -i0.1 -w60 -I 10.33.0.1 " + right.ip()));

        assertEquals(0, routed);
        left.namespace().ip("address del 10.33.0.1/12 dev ethwe");
    }

    @Test
    void shouldFollowAnAddressWhenItMovesToTheOtherHost() {
        Container moving = lab.attached(two);
        hosts.awaitRouted(left, moving);

        moving.detach(two);
        moving.attach(one);

        hosts.awaitRouted(moving, right);
        moving.awaitReaches(left, Host.SOON);
        moving.detach(one);
    }

    @Test
    void shouldApplyBridgeRulesWhenTheReceivingHostHasThem() {
        shell(
                two.namespace(),
                "sysctl -qw net.bridge.bridge-nf-call-iptables=1 && iptables -t mangle -A FORWARD"
                        + " -p icmp -m length --length 528 -j DROP");

        Await.until(
                "the rule applies", Host.SOON, () -> left.ping(right.ip(), "do", 500).exit() != 0);
        hosts.awaitRouted(left, right);
        shell(two.namespace(), "iptables -t mangle -F FORWARD");
    }

    @Test
    void shouldUseVxlanInBothDirectionsWhenOneHostHasOutputRules() {
        shell(two.namespace(), "iptables -A OUTPUT -p udp --dport 9 -j DROP");

        awaitStatus(two, "this host has output rules");
        awaitStatus(one, "the peer cannot use it");
        assertEquals(0, hosts.countOnSwitch("-p icmp", () -> left.awaitReaches(right, Host.SOON)));
        shell(two.namespace(), "iptables -F OUTPUT");
    }

    @Soak
    @Test
    void shouldKeepAStreamAndSuggestTheFlagWhenAHostRestartsWithoutIt() throws Exception {
        try (SteadyStream stream = SteadyStream.between(left, right)) {
            UnattendedCases.kill(two, one);
            stream.awaitMore(10, Host.SOON);
            two.start("--peers=" + one.address());

            one.awaitCarriedBy("fastdp", two);
            awaitStatus(one, "the peer has not enabled it");
            assertTrue(two.weave("check").stdout().contains(DirectHosts.FLAG));
            assertFalse(one.weave("check").stdout().contains(DirectHosts.FLAG));

            two.terminate();
            two.start(DirectHosts.FLAG, "--peers=" + one.address());
            hosts.awaitDirect();
            stream.awaitMore(10, Host.SOON);
        }
    }

    private static List<String> hex(RawLink link) {
        return link.captured().stream().map(HexFormat.of()::formatHex).sorted().toList();
    }
}
