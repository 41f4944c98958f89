package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.fastdp.FastMtu;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** An underlay that does not carry the containers' full packets in VXLAN, or seems not to. */
@Privileged
class FastMtuIT {
    private static final int UNDERLAY = 1400;
    private static final int ADVISED = 1316;
    private static final long TRANSFER_BYTES = 5_000_000;
    private static final int SLEEVE_OVERHEAD = 62;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldSayWhichMtuFitsAndUseTheFastDatapathWithIt() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.network(UNDERLAY, one, two);
        one.start();
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        for (Host host : java.util.List.of(one, two)) {
            host.awaitConnection("established", "fastdp .*mtu=1350 limit=path", Host.SOON);
        }
        String check = one.weave("check").stdout();
        assertTrue(check.contains("weaved --mtu=1316 on every host"), check);
        one.terminate();
        two.terminate();
        one.start("--mtu=" + ADVISED);
        two.start("--mtu=" + ADVISED, "--peers=" + one.address());
        one.awaitCarriedBy("fastdp", two);
        for (Host host : java.util.List.of(one, two)) {
            assertTrue(host.get("/status/connections").contains("mtu=1316"));
            assertTrue(host.namespace().ip("link show weave").contains("mtu 1316 "));
        }
        Container late = lab.container(one, ADVISED);
        Container other = lab.container(two, ADVISED);
        late.awaitReaches(other, Host.SOON);
        Traffic.tcpBothWays(late, other, TRANSFER_BYTES);
        one.awaitCarriedBy("fastdp", two);
        assertTrue(!one.weave("check").stdout().contains("--mtu="));

        lowerCachedMtu(one, late, two, ADVISED);
        assertUndisturbed(two, other, late, ADVISED, UNDERLAY - SLEEVE_OVERHEAD, "fastdp");
        long before = two.counter("FramesCaptured");
        Traffic.tcpBothWays(late, other, TRANSFER_BYTES);
        assertTrue(two.counter("FramesCaptured") - before < 20, "frames stay in the kernel");

        Internet.shell(two.namespace(), "iptables -A OUTPUT -p sctp -j DROP");
        Await.until(
                "direct sending ends",
                Host.SOON,
                () -> !two.get("/report").contains("from containers straight to"));
        assertUndisturbed(two, other, late, ADVISED, UNDERLAY - SLEEVE_OVERHEAD, "fastdp");
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"IPV4, 1438", "IPV6, 1418"})
    void shouldKeepTheFastDatapathWhenTheKernelCachesTheOverlaysMtu(Lab.Stack stack, int sleeveMtu)
            throws Exception {
        verifyCachedMtu(stack, sleeveMtu);
    }

    @Soak
    @InKernelLab
    @ParameterizedTest
    @CsvSource({
        "--datapath=vxlan --password=unbreakable, 1398",
        "--datapath=odp, 1438",
        "--datapath=odp --password=unbreakable, 1398"
    })
    void shouldKeepEspAndOpenVSwitchWhenTheKernelCachesTheOverlaysMtu(String flags, int sleeveMtu)
            throws Exception {
        verifyCachedMtu(Lab.Stack.IPV4, sleeveMtu, flags.split(" "));
    }

    private void verifyCachedMtu(Lab.Stack stack, int sleeveMtu, String... flags) throws Exception {
        Host one = lab.host("one", stack);
        Host two = lab.host("two", stack);
        lab.network(Lab.ETHERNET_MTU, one, two);
        String[] joining =
                Stream.concat(Stream.of(flags), Stream.of(one.address())).toArray(String[]::new);
        boolean isEncrypted = Stream.of(flags).anyMatch(flag -> flag.startsWith("--password"));
        String path = isEncrypted ? "encrypted   fastdp" : "fastdp";
        one.start(flags);
        two.start(joining);
        one.awaitCarriedBy("fastdp", two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);

        lowerCachedMtu(one, left, two, FastMtu.DEFAULT);
        assertUndisturbed(two, right, left, FastMtu.DEFAULT, sleeveMtu, path);

        two.terminate();
        two.start(joining);
        one.awaitCarriedBy("fastdp", two);
        assertUndisturbed(two, right, left, FastMtu.DEFAULT, sleeveMtu, path);

        Internet.shell(two.namespace(), "ip route flush cache; ip -6 route flush cache");
        two.awaitLog("the kernel's path MTU is 1500", Host.SOON);
        long before = two.counter("FramesCaptured");
        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        assertTrue(two.counter("FramesCaptured") - before < 20, "frames return to the kernel");
    }

    /**
     * A server on a host responds to a masqueraded container with more than the overlay's MTU,
     * which that host then caches for the gateway's address. A later response must arrive.
     */
    private static void lowerCachedMtu(Host gateway, Container client, Host host, int mtu)
            throws Exception {
        InetSocketAddress service =
                new InetSocketAddress(InetAddress.ofLiteral(host.address()), 9053);
        boolean isIpv6 = service.getAddress() instanceof Inet6Address;
        String bridge = isIpv6 ? "fd00:32::ffff" : "10.47.255.254";
        gateway.namespace().ip("addr add dev weave " + bridge + (isIpv6 ? "/64 nodad" : "/12"));
        Internet.shell(
                gateway.namespace(),
                "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1; "
                        + (isIpv6 ? "ip6tables" : "iptables")
                        + " -t nat -A POSTROUTING -p udp --dport 9053 -j MASQUERADE");
        client.namespace().ip("route add default via " + bridge);
        client.awaitEcho(bridge, "do", 8);
        try (DatagramSocket server = host.namespace().call(() -> new DatagramSocket(service));
                DatagramSocket socket = client.namespace().call(DatagramSocket::new)) {
            DatagramPacket packet = new DatagramPacket(new byte[mtu], mtu);
            server.setSoTimeout((int) Host.SOON.toMillis());
            socket.setSoTimeout((int) Host.SOON.toMillis());
            socket.send(new DatagramPacket(new byte[1], 1, service));
            server.receive(packet);
            packet.setLength(mtu);
            server.send(packet);
            host.awaitLog("the kernel's path MTU is " + mtu, Host.SOON);
            server.send(packet);
            socket.receive(packet);
            assertEquals(mtu, packet.getLength());
        }
    }

    private static void assertUndisturbed(
            Host host, Container local, Container remote, int mtu, int sleeveMtu, String path)
            throws Exception {
        local.awaitEcho(remote.ip(), "do", mtu - 28);
        local.awaitEcho(remote.ipv6(), "do", mtu - 48);
        Traffic.tcpBothWays(local, remote, TRANSFER_BYTES);
        String status = host.get("/status/connections");
        assertTrue(status.contains("established " + path), status);
        String report = host.get("/report");
        assertTrue(!report.contains("PathMtuTooSmall"), report);
        String last =
                host.log().stream()
                        .filter(line -> line.contains("effective MTU"))
                        .toList()
                        .getLast();
        assertTrue(last.endsWith(" " + sleeveMtu), last);
    }
}
