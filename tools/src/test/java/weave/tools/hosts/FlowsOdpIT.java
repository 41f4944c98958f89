package weave.tools.hosts;

import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Flows where Open vSwitch carries frames. */
@InKernelLab
@Soak
class FlowsOdpIT {
    @RegisterExtension final Lab lab = new Lab();

    @ParameterizedTest
    @ValueSource(strings = {"--datapath=odp", "--datapath=odp --no-bridged-fastdp"})
    void shouldCountEachConnectionOnceWhenOpenVswitchForwards(String flags) throws Exception {
        FlowProbes.assertCountedOnce(lab, 20, flags);
    }
}
