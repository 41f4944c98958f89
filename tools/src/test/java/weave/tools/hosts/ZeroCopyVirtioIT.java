package weave.tools.hosts;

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

    /** With zero copy on the queues that attaching adds, the kernel crashes when they are gone. */
    @Test
    void shouldLeaveTheDriverIntactWhenKilled() {
        startDaemon(XDP);
        awaitUplink("/CardQueues", "4");
        awaitAllQueuesServed();
        guest.await("[ $(ss --xdp -ae | grep -c zc:1) = 2 ]");

        guest.run("kill -9 $(cat /run/weaved.pid); rm /run/weaved.pid").orFail();

        guest.await("! ip link show eth0 | grep xdp");
        guest.run("ip link set eth0 down; ip link set eth0 up").orFail();
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
    }
}
