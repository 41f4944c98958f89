package weave.tools.hosts;

import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.InKernelLab;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.MtuChecker.Variant;

/** The {@link MtuChecker} with ESP and Open vSwitch. */
@Soak
@InKernelLab
class GeneratedMtuKernelIT {
    @RegisterExtension final Lab lab = new Lab();

    @ParameterizedTest
    @ValueSource(strings = {"--datapath=vxlan --password=unbreakable", "--datapath=odp"})
    void shouldCarryEverythingInTheKernelWhenMtusChange(String flags) throws Exception {
        MtuChecker.check(
                lab, Seed.next(GeneratedMtuKernelIT.class), 2, Variant.USUAL, flags.split(" "));
    }
}
