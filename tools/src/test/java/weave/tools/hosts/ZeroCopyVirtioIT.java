package weave.tools.hosts;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import weave.testkit.Soak;

/** virtio-net with several queues. */
@Soak
class ZeroCopyVirtioIT extends ZeroCopyCases {
    @BeforeAll
    void bootWithVirtio() throws Exception {
        boot("virtio");
    }

    @Test
    void shouldCarryFullSizeFramesWithZeroCopyWhenSettingsAreDefault() throws IOException {
        setMtu(Lab.ETHERNET_MTU);
        startDaemon("--datapath=xdp --uplink=eth0");
        assertZeroCopy(true);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
    }
}
