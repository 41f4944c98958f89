package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * AF_XDP between IPv6-only hosts, which find their uplink by the default route.
 *
 * <pre>
 *   left ─ one ─eth1───eth1─ router ─eth2───eth2─ two ─ right
 * </pre>
 */
@Privileged
class Ipv6UplinkIT {
    private static final String XDP = "--datapath=xdp";
    private static final long TRANSFER_BYTES = 2_000_000;
    private static final int DATAGRAMS_MIN = 200;
    private static final int UDP_ATTEMPTS = 40;

    @RegisterExtension final Lab lab = new Lab();

    private NetworkNamespace router;
    private Host one;
    private Host two;
    private Container left;
    private Container right;

    @BeforeEach
    void makeHosts() {
        router = lab.namespace("router");
        router.run("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1").orFail();
        one = lab.host("one");
        two = lab.host("two");
    }

    @Test
    void shouldCarrySleeveWhenThePathMtuShrinks() throws Exception {
        plugBoth(Lab.ETHERNET_MTU);
        one.start(XDP, "--password=secret", "--frame-cipher=aes-256-gcm");
        two.start(XDP, "--password=secret", "--xdp-mode=generic", one.address());
        awaitContainers("sleeve");
        one.awaitConnection("established", "mtu=1394", Host.SOON);
        assertCarriedByXdp(one, "Frame", "Datagram");
        assertCarriedByXdp(two, "Frame", "Datagram");

        router.ip("route replace fd98:2::/64 dev eth2 metric 1 mtu lock 1400");
        assertCarriedByXdp(one, "Frame", "Datagram");
        one.awaitConnection("established", "mtu=1294", Host.SOON);
    }

    @Soak
    @Test
    void shouldCarryJumboFramesWhenTheNeighbourUsesSockets() throws Exception {
        plugBoth(9_000);
        one.start(XDP, "--host=" + one.address());
        two.start("--datapath=sleeve", one.address());
        awaitContainers("sleeve");
        one.awaitConnection("established", "mtu=8918", Host.SOON);

        assertCarriedByXdp(one, "Frame", "Datagram");
    }

    private void plugBoth(int mtu) {
        plug(one, 1, mtu);
        plug(two, 2, mtu);
    }

    private void plug(Host host, int network, int mtu) {
        String end = "eth" + network;
        host.plug(router, end, "fd98:" + network + "::2", mtu);
        router.ip("link set " + end + " mtu " + mtu);
        router.ip("addr add fd98:" + network + "::1/64 nodad dev " + end);
        router.ip("addr add fe80::1/64 nodad dev " + end);
        // Single packets with complete checksums, as on a real link.
        router.run("ethtool", "-K", end, "tx", "off").orFail();
        host.namespace().ip("route add default via fe80::1 dev " + end);
    }

    private void awaitContainers(String overlay) {
        one.awaitCarriedBy(overlay, two);
        left = lab.container(one);
        right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
    }

    /** Repeats the transfer, as the sockets carry it until the next hop is known. */
    private void assertCarriedByXdp(Host host, String... counters) throws Exception {
        for (String counter : counters) {
            long before = host.counter(counter);
            Await.until(
                    () -> counter + " grows: " + host.get("/report"),
                    Host.SOON,
                    () -> {
                        transfer();
                        return host.counter(counter) > before + DATAGRAMS_MIN;
                    });
        }
        for (int size : List.of(1, 1_300, 65_000)) {
            Traffic.udpEcho(left, right, size, UDP_ATTEMPTS);
        }
        assertEquals(0, host.counter("WrongUdpChecksum"));
    }

    private void transfer() {
        try {
            Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
