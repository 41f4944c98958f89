package weave.tools.hosts;

import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Every kind of frame, on the datapaths that any kernel has. */
@Privileged
class FrameKindsIT extends FrameKindsCases {
    @Test
    void shouldForwardLikeABridgeWhenVxlanCarries() {
        compareWithBridge("fastdp", "--datapath=vxlan");
    }

    @Test
    void shouldForwardLikeABridgeWhenSleeveCarries() {
        compareWithBridge("sleeve", "--datapath=sleeve");
    }

    @Test
    @Soak
    void shouldForwardLikeABridgeWhenAfXdpCarries() {
        compareWithBridge("sleeve", "--datapath=xdp", "--uplink=eth0");
    }
}
