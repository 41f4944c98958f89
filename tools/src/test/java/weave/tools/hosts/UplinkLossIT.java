package weave.tools.hosts;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.kernel.link.XdpPrograms;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;
import weave.xdp.socket.XdpSocketConfig;

/**
 * An uplink that loses traffic. The test has the daemon's XDP program redirect to a socket of
 * another device, so that the kernel drops each packet without counting it.
 */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UplinkLossIT {
    private static final String XDP = "--datapath=xdp";
    private static final String UPLINK = "--uplink=eth0";
    private static final String CAUSE =
            "packets were redirected to AF_XDP sockets and never arrived";
    private static final int FRAMES = 64;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Container left;
    private Container right;
    private Process load;
    private Umem umem;
    private XdpSocket stray;

    @BeforeAll
    void makeHosts() {
        left = null;
        one = lab.host("one");
        two = lab.host("two");
        String queues = " numrxqueues 1 numtxqueues 1";
        one.namespace()
                .ip(
                        "link add eth0"
                                + queues
                                + " type veth peer name eth0 netns "
                                + two.namespace().name()
                                + queues);
        one.namespace().ip("link add spare up type veth peer name spare-end");
        one.address(Lab.address(0, 1), "eth0", Lab.ETHERNET_MTU);
        two.address(Lab.address(0, 2), "eth0", Lab.ETHERNET_MTU);
        // Generic mode leaves packets with pending checksums to the kernel.
        two.namespace().run("ethtool", "-K", "eth0", "tx", "off").orFail();
    }

    private void start(String... flags) {
        one.start(flags);
        two.start(XDP, UPLINK, "--peers=" + one.address());
        one.awaitConnectedTo(two);
        if (left == null) {
            left = lab.container(one);
            right = lab.container(two);
        }
        left.awaitReaches(right, Host.SOON);
        load = right.namespace().start("ping", "-q", "-i", "0.05", left.ip());
    }

    @AfterEach
    void stop() {
        load.destroy();
        one.terminate();
        two.terminate();
        if (stray != null) {
            stray.close();
            umem.close();
            stray = null;
        }
    }

    @Test
    void shouldStepDownToTheSocketsWhenEveryModeLosesTraffic() throws Exception {
        start(XDP, UPLINK);

        misdirect();
        one.awaitLog("eth0 stepped down from copy to generic: \\d+ " + CAUSE, Host.SOON);
        one.awaitLog("eth0 was reopened, generic", Host.SOON);
        long arrived = one.counter("Datagram");
        Await.until("AF_XDP receives", Host.SOON, () -> one.counter("Datagram") > arrived + 10);
        assertEquals(0, one.counter("WrongUdpChecksum"));

        misdirect();
        String last = "eth0 stepped down from generic to the kernel's sockets";
        one.awaitLog(last, Host.SOON);
        left.awaitReaches(right, Host.SOON);
        Traffic.tcpBothWays(left, right, 1_000_000);
        assertFalse(one.namespace().ip("link show eth0").contains("xdp"));
        assertContains(one.get("/status"), last);
        assertContains(one.get("/status/dataplane"), "No copy: it lost traffic");
        assertContains(one.get("/metrics"), "weave_uplink_step_downs_total 2");
        assertContains(one.weave("check").stdout(), "warn  uplink        " + last);
    }

    @Soak
    @Test
    void shouldReportAndKeepTheModeWhenItIsForced() throws Exception {
        start(XDP, UPLINK, "--xdp-mode=copy");
        misdirect();
        // Its new connection gets no datagram through.
        two.terminate();
        two.start(XDP, UPLINK, "--peers=" + one.address());

        one.awaitLog("eth0 loses traffic: \\d+ " + CAUSE, Host.SOON);

        String check = one.weave("check").stdout();
        assertContains(check, "fail  uplink loss   eth0 loses traffic");
        assertContains(check, "fix this host's uplink loss first");
        assertFalse(check.contains("allow UDP") || check.contains("UDP blocked"), check);
        assertContains(one.get("/status/dataplane"), "Mode: copied in the driver");
        assertContains(one.get("/metrics"), "weave_uplink_losing 1");
    }

    @Soak
    @Test
    void shouldKeepTheModeWhenItIsOverloaded() throws Exception {
        start(XDP, UPLINK);
        DatagramPacket junk =
                new DatagramPacket(new byte[100], 100, new InetSocketAddress(one.address(), 6783));
        try (DatagramSocket socket = two.namespace().call(() -> new DatagramSocket())) {
            for (int round = 0; round < 4; round++) {
                long dropped = one.counter("RxRingFull");
                one.pause();
                for (int i = 0; i < 10_000; i++) {
                    socket.send(junk);
                }
                one.resume();
                assertTrue(one.counter("RxRingFull") > dropped);
                // Over a second, so that the daemon checks each flood separately.
                left.namespace().run("ping", "-q", "-c", "7", "-i", "0.2", right.ip()).orFail();
            }
        }
        assertContains(one.get("/metrics"), "weave_uplink_step_downs_total 0");
    }

    private void misdirect() throws Exception {
        if (stray == null) {
            umem = new Umem(FRAMES, ChunkSize.SMALL, false, false);
            XdpSocketConfig config = XdpSocketConfig.of("spare", index("spare"), 0);
            stray = one.namespace().call(() -> XdpSocket.open(config, umem, umem.pool(FRAMES)));
        }
        int uplink = index("eth0");
        int id =
                one.namespace()
                        .call(() -> {
                            try (XdpPrograms programs = new XdpPrograms()) {
                                return programs.on(uplink).getFirst().programId();
                            }
                        });
        int replaced = 0;
        try (BpfProgram program = BpfProgram.ofId(id);
                Arena arena = Arena.ofConfined()) {
            for (int mapId : program.description().mapIds()) {
                try (BpfMap map = BpfMap.ofId(mapId)) {
                    if (map.description().name().equals("weave_sockets")) {
                        map.update(
                                arena.allocateFrom(JAVA_INT, 0),
                                arena.allocateFrom(JAVA_INT, stray.fd()));
                        replaced++;
                    }
                }
            }
        }
        assertEquals(1, replaced);
    }

    private int index(String link) {
        return Integer.parseInt(one.namespace().ip("-o link show " + link).split(":")[0]);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
