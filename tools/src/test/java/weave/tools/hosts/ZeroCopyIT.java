package weave.tools.hosts;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Soak;

/** Intel's igb, which rounds the length of its receive buffers down to a multiple of 1,024. */
class ZeroCopyIT extends ZeroCopyCases {
    private static final String XDP = "--datapath=xdp --uplink=eth0";

    @BeforeAll
    void bootWithIgb() throws Exception {
        boot("igb");
    }

    @Test
    void shouldCarryFullSizeFramesWithZeroCopyWhenSettingsAreDefault() throws IOException {
        setMtu(Lab.ETHERNET_MTU);
        startDaemon(XDP);
        assertZeroCopy(true);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
    }

    /** Above 3,046 bytes igb refuses XDP programs, and the daemon uses generic mode. */
    @Soak
    @ParameterizedTest
    @CsvSource({"1770, true", "2100, true", "3046, true", "3500, false", "9000, false"})
    void shouldLoseNoFrameWhenTheMtuIsLarger(int mtu, boolean zeroCopy) throws IOException {
        setMtu(mtu);
        startDaemon(XDP);
        assertZeroCopy(zeroCopy);
        assertHostReceivesFramesUpTo(mtu);
        assertContainersExchangeTraffic();
    }

    @Soak
    @Test
    void shouldLoseNoFrameWhenTheMtuIsRaisedWhileItRuns() throws IOException {
        setMtu(1_000);
        startDaemon(XDP);
        setMtu(Lab.ETHERNET_MTU);
        guest.await("grep -q 'eth0 is opened again' /run/weaved.log");
        assertZeroCopy(true);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
    }

    @Soak
    @Test
    void shouldPassTheHostsFullSizeFramesWhenTheBenchReceives() {
        setMtu(Lab.ETHERNET_MTU);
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
