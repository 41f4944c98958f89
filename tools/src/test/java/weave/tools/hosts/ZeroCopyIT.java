package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Soak;

/** Intel's igb, which rounds the length of its receive buffers down to a multiple of 1,024. */
class ZeroCopyIT extends ZeroCopyCases {
    @BeforeAll
    void bootWithIgb() throws Exception {
        boot("igb");
    }

    @Soak
    @Test
    void shouldStepDownWhenTheNicTruncatesFrames() {
        startDaemon(XDP + " --xdp-chunk-size=2048");
        awaitUplink("/Mode", "copied in the driver");
        awaitAllQueuesServed();
        assertZeroCopy(false);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
        String status = guest.run("busybox wget -Y off -qO- http://127.0.0.1:6784/status").orFail();
        assertTrue(
                status.contains("eth0 stepped down from zero-copy to copy: the NIC truncated"),
                status);
    }

    @Soak
    @Test
    void shouldReceiveOnSeveralQueuesWhenOnePeerUsesLanes() throws Exception {
        configure("ethtool -N eth0 rx-flow-hash udp4 sdfn", "ethtool -N eth0 rx-flow-hash udp4 sd");
        startDaemon(XDP + " --no-fastdp");
        awaitAllQueuesServed();
        assertContainersExchangeTraffic();

        Await.until(
                () -> "lanes reach two queues: " + peer.get("/status/connections") + uplink(),
                Guest.SOON,
                () -> {
                    sendDatagrams(
                            peer.get("/status/connections").contains("lanes=") ? 300 : 10_000);
                    return uplink().at("/ReceivedBy")
                                    .valueStream()
                                    .filter(one -> one.asLong() > 300)
                                    .count()
                            > 1;
                });
    }

    @Soak
    @Test
    void shouldResizeTheFillRingsWhenQueuesAndRingsGrow() {
        configure(
                "ethtool -L eth0 combined 1", "ethtool -L eth0 combined 2; ethtool -G eth0 rx 256");
        startDaemon(XDP);
        guest.run("ethtool -L eth0 combined 4").orFail();
        awaitUplink("/CardQueues", "4");
        awaitAllQueuesServed();
        guest.run("ethtool -G eth0 rx 2048").orFail();
        guest.await("[ $(ss --xdp -ae | grep -c 'fr(entries:8192') = 4 ]");
        assertContainersExchangeTraffic();
        assertZeroCopy(true);
        assertNoStepDown();
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"zero-copy, needs multi-buffer support", "copy, may exceed the driver"})
    void shouldNameTheMtuWhenItRulesTheModeOut(String mode, String reason) {
        setMtu(JUMBO_MTU);
        String output =
                guest.run("weaved --db-prefix=/run/weave " + XDP + " --xdp-mode=" + mode).stdout();
        assertTrue(output.contains("MTU 9000 " + reason), output);
        assertTrue(output.contains("; lower the MTU of eth0"), output);
    }

    /** Sleeve fills its datagrams up to the path MTU. */
    @Soak
    @Test
    void shouldSendJumboDatagramsByAfXdp() {
        // With UDP segmentation the emulated NIC loses large datagrams of the kernel's sockets.
        configure(
                "ethtool -K eth0 tx-udp-segmentation off",
                "ethtool -K eth0 tx-udp-segmentation on");
        setMtu(JUMBO_MTU);
        startDaemon(XDP + " --no-fastdp");
        guest.await(
                "busybox wget -Y off -qO- http://127.0.0.1:6784/status/connections | grep mtu=89");
        long before = uplink().at("/Departed/TooLong").asLong();
        assertContainersExchangeTraffic();
        assertEquals(before, uplink().at("/Departed/TooLong").asLong());
    }

    /** Above 3,046 bytes igb refuses XDP programs, and the daemon uses generic mode. */
    @Soak
    @ParameterizedTest
    @CsvSource({"1770, true", "2100, true", "3046, true", "3500, false", "9000, false"})
    void shouldLoseNoFrameWhenTheMtuIsLarger(int mtu, boolean zeroCopy) {
        setMtu(mtu);
        startDaemon(XDP);
        assertZeroCopy(zeroCopy);
        assertHostReceivesFramesUpTo(mtu);
        assertContainersExchangeTraffic();
    }

    @Soak
    @Test
    void shouldLoseNoFrameWhenTheMtuIsRaisedWhileItRuns() {
        setMtu(1_000);
        startDaemon(XDP);
        setMtu(Lab.ETHERNET_MTU);
        guest.await("grep -q 'eth0 was reopened' /run/weaved.log");
        assertZeroCopy(true);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
    }

    @Soak
    @Test
    void shouldPassTheHostsFullSizeFramesWhenTheBenchReceives() {
        guest.run(
                        "weave-bench xdp rxdrop --device eth0 --program overlay --mode zero-copy"
                                + " --queues 2 --seconds 60 >/run/weaved.log 2>&1 & echo $!"
                                + " >/run/weaved.pid")
                .orFail();
        // The sockets with which it probes for features have rings of 64 entries.
        Await.until(
                () -> "the bench receives: " + guest.run("cat /run/weaved.log").stdout(),
                Guest.SOON,
                () -> guest.run("ss --xdp -ae").stdout().contains("entries:2048"));
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        guest.await("ss --xdp -ae | grep -q zc:1");
    }
}
