package weave.tools.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class UdpOffloadsTest {
    private static void assertProbeAgreesWithEthtool() {
        try (NetworkNamespace host = NetworkNamespace.create("offloads")) {
            host.ip("tuntap add tap0 mode tap");
            String features = host.run("ethtool", "-k", "tap0").orFail();
            boolean has = !features.contains("tx-udp-segmentation: off [fixed]");
            assertEquals(new UdpOffloads(true, Optional.of(has)), UdpOffloads.probe());
        }
    }

    @Test
    void shouldAgreeWithEthtoolWhenProbingThisKernel() {
        assertProbeAgreesWithEthtool();
    }

    @Test
    @InKernelLab
    void shouldAgreeWithEthtoolWhenProbingAnOlderKernel() {
        assertProbeAgreesWithEthtool();
    }
}
