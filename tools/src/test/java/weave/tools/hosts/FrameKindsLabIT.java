package weave.tools.hosts;

import org.junit.jupiter.api.Test;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Every kind of frame, with Open vSwitch and with ESP. */
@Soak
@InKernelLab
class FrameKindsLabIT extends FrameKindsCases {
    private static final String PASSWORD = "--password=unbreakable";

    @Test
    void shouldForwardLikeABridgeWhenOpenVswitchCarries() {
        compareWithBridge("fastdp", "--datapath=odp");
    }

    @Test
    void shouldForwardLikeABridgeWhenEspCarries() {
        compareWithBridge("fastdp", "--datapath=vxlan", PASSWORD);
    }

    @Test
    void shouldForwardLikeABridgeWhenOpenVswitchSendsInEsp() {
        compareWithBridge("fastdp", "--datapath=odp", PASSWORD);
    }
}
