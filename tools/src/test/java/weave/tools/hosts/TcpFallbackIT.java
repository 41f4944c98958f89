package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Frames over TCP while a firewall drops UDP. */
@Privileged
class TcpFallbackIT {
    private static final long TRANSFER_BYTES = 20_000_000;
    private static final String PASSWORD = "for frames in a stream";
    private static final Pattern DAMAGE =
            Pattern.compile("\"Receive(Forged|Malformed|Replayed)\": *[1-9]");

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldUseTcpOnlyWhileUdpIsBlocked() throws Exception {
        alternate("fastdp", "", "--datapath=vxlan");
    }

    @Test
    void shouldSealFramesWhenSeveralThreadsShareATunnel() throws Exception {
        alternate("sleeve", PASSWORD, "--datapath=sleeve", "--queues=2", "--threads=dedicated");
    }

    @Soak
    @Test
    void shouldPreferARelayWhenItHasUdp() {
        List<Host> hosts = List.of(lab.host("left"), lab.host("right"), lab.host("relay"));
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        Host left = hosts.get(0);
        Host right = hosts.get(1);
        Host relay = hosts.get(2);
        dropUdp(left, "-s " + right.address());
        left.start("--datapath=sleeve");
        right.start("--datapath=sleeve", "--peers=" + left.address());
        Container from = lab.container(left);
        Container to = lab.container(right);
        awaitTunnel(left, right);

        relay.start("--datapath=sleeve", "--peers=" + left.address());

        right.awaitConnection("pending", "\\(left\\)", Host.SOON);
        from.awaitReaches(to, Host.SOON);
        left.awaitTrace(right, "(relay)");

        relay.terminate();

        awaitTunnel(left, right);
        from.awaitReaches(to, Host.SOON);
    }

    @Test
    @Soak
    void shouldTestIdleLinksWhenAnotherLinkLosesUdp() {
        List<Host> hosts = Stream.of("blocked", "busy", "idle").map(lab::host).toList();
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        String peers = "--peers=" + hosts.getFirst().address();
        hosts.forEach(host -> host.start("--datapath=sleeve", peers));
        hosts.getFirst().awaitConnectedTo(hosts.get(1), hosts.get(2));
        Container blocked = lab.container(hosts.get(0));
        Container busy = lab.container(hosts.get(1));
        busy.awaitReaches(blocked, Host.SOON);

        dropUdp(hosts.getFirst(), "");
        busy.reaches(blocked);

        awaitTunnel(hosts.get(0), hosts.get(1));
        awaitTunnel(hosts.get(0), hosts.get(2));
        assertTrue(hosts.getFirst().log().stream().noneMatch(line -> line.contains("timed out")));
    }

    /** Each tunnel is a detour for the others, which must not count as a UDP route. */
    @Test
    @Soak
    void shouldKeepEveryTunnelWhenTwoSitesHaveNoUdpBetweenThem() throws Exception {
        List<Host> hosts = Stream.of("a1", "a2", "b1", "b2").map(lab::host).toList();
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        List<Host> near = hosts.subList(0, 2);
        List<Host> far = hosts.subList(2, 4);
        near.forEach(a -> far.forEach(b -> dropUdp(a, "-s " + b.address())));
        String peers = "--peers=" + hosts.getFirst().address();
        hosts.forEach(host -> host.start("--datapath=sleeve", peers));
        near.forEach(a -> far.forEach(b -> awaitTunnel(a, b)));
        long opened = tunnelsOpened(hosts);

        // Longer than sleeve waits for a heartbeat.
        try (SteadyStream stream =
                SteadyStream.between(lab.container(near.getLast()), lab.container(far.getLast()))) {
            stream.awaitMore(3_500, Duration.ofMinutes(3));
        }

        assertEquals(opened, tunnelsOpened(hosts));
        near.forEach(a -> far.forEach(b -> assertTrue(usesTunnel(a, b))));
    }

    @Test
    @Soak
    void shouldUseTcpWhenAfXdpCarries() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        NetworkNamespace wire = lab.network(Lab.ETHERNET_MTU, one, two);
        Internet.shell(
                wire,
                "nft 'add table bridge t; add chain bridge t c { type filter hook forward priority"
                        + " 0; }; add rule bridge t c ip protocol udp drop'");
        one.start("--datapath=xdp", "--uplink=port1");
        two.start("--datapath=xdp", "--uplink=port2", "--peers=" + one.address());

        awaitTunnel(one, two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
    }

    @Test
    @Soak
    void shouldOpenANewTunnelWhenAHostHandsOver() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        dropUdp(one, "");
        String[] flags = {"--handover", "--datapath=sleeve", "--peers=" + one.address()};
        one.start("--datapath=sleeve");
        two.start(flags);
        awaitTunnel(one, two);

        try (SteadyStream stream = SteadyStream.between(lab.container(one), lab.container(two))) {
            two.handOver(flags);

            one.awaitLogCount("using tcp", 2, Host.SOON);
            stream.awaitMore(5, Host.SOON);
        }
    }

    private void alternate(String overlay, String password, String... flags) throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        if (!password.isEmpty()) {
            List.of(one, two).forEach(host -> host.with("WEAVE_PASSWORD", password));
        }
        dropUdp(one, "");
        dropUdp(two, "");
        one.start(flags);
        two.start(
                Stream.concat(Stream.of(flags), Stream.of("--peers=" + one.address()))
                        .toArray(String[]::new));
        Container left = lab.container(one);
        Container right = lab.container(two);

        awaitTunnel(one, two);
        left.awaitReaches(right, Host.SOON);
        Traffic.ofAllKinds(left, right, TRANSFER_BYTES, 10);
        Await.until(
                () -> "a finding: " + two.get("/report"),
                Host.SOON,
                () -> two.get("/report").contains("UdpBlocked"));

        try (SteadyStream stream = SteadyStream.between(left, right)) {
            allowUdp(one, two);
            one.awaitCarriedBy(overlay, two);
            stream.awaitMore(5, Host.SOON);

            dropUdp(one, "");
            awaitTunnel(one, two);
            stream.awaitMore(5, Host.SOON);

            allowUdp(one, two);
            one.awaitCarriedBy(overlay, two);
            stream.awaitMore(5, Host.SOON);
        }
        Await.until(
                "only the mesh's own TCP connection is left",
                Host.SOON,
                () -> sockets(one) == 1 && sockets(two) == 1);
        assertEquals(
                1, two.log().stream().filter(line -> line.contains("connection added")).count());
        String reports = one.get("/report") + two.get("/report");
        assertFalse(DAMAGE.matcher(reports).find(), reports);
    }

    /** Without an interface, so loopback has no UDP either. */
    private static void dropUdp(Host host, String match) {
        Internet.shell(host.namespace(), "iptables -A INPUT -p udp " + match + " -j DROP");
    }

    private static void allowUdp(Host... hosts) {
        List.of(hosts).forEach(host -> Internet.shell(host.namespace(), "iptables -F INPUT"));
    }

    private static void awaitTunnel(Host left, Host right) {
        Await.until(
                () -> "a tunnel: " + left.get("/status/connections"),
                Host.SOON,
                () -> usesTunnel(left, right) && usesTunnel(right, left));
    }

    private static boolean usesTunnel(Host host, Host neighbour) {
        return host.connections().stream()
                .filter(line -> line.state().equals("established") && line.names(neighbour))
                .anyMatch(line -> line.info().matches("(\\w+ +)?tcp .*"));
    }

    private static long tunnelsOpened(List<Host> hosts) {
        return hosts.stream()
                .flatMap(host -> host.log().stream())
                .filter(line -> line.contains("using tcp"))
                .count();
    }

    private static long sockets(Host host) {
        return host.namespace()
                .run("ss", "-Htn", "state", "established", "sport = :6783 or dport = :6783")
                .orFail()
                .lines()
                .count();
    }
}
