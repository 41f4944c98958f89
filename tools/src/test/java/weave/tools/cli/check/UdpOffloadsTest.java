package weave.tools.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class UdpOffloadsTest {
    @Test
    void shouldAgreeWithEthtoolWhenProbingThisKernel() {
        try (NetworkNamespace host = NetworkNamespace.create("offloads")) {
            host.ip("tuntap add tap0 mode tap");
            String features = host.run("ethtool", "-k", "tap0").orFail();
            boolean has = !features.contains("tx-udp-segmentation: off [fixed]");
            assertEquals(new UdpOffloads(true, Optional.of(has)), UdpOffloads.probe());
        }
    }

    @Test
    @InKernelLab
    void shouldAgreeWithEthtoolWhenProbingAnOlderKernel() {
        shouldAgreeWithEthtoolWhenProbingThisKernel();
    }
}
