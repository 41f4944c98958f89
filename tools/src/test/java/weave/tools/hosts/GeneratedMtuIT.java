package weave.tools.hosts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.MtuChecker.Variant;

/** The {@link MtuChecker} on each datapath. */
@Privileged
class GeneratedMtuIT {
    private static final int ROUNDS = 4;

    @RegisterExtension final Lab lab = new Lab();

    private void check(int rounds, Variant variant, String flags) throws Exception {
        long seed = Seed.next(GeneratedMtuIT.class);
        MtuChecker.check(lab, seed, rounds, variant, flags.split(" "));
    }

    @Test
    void shouldCarryEverythingInTheKernelWhenMtusChange() throws Exception {
        check(2, Variant.USUAL, "--datapath=vxlan");
    }

    @Soak
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--datapath=vxlan --no-bypass",
                "--datapath=xdp --uplink=uplink",
                "--datapath=sleeve",
                "--datapath=sleeve --password=unbreakable"
            })
    void shouldCarryEverythingWhenMtusChangeOnOtherPaths(String flags) throws Exception {
        check(ROUNDS, Variant.USUAL, flags);
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=vxlan", "--datapath=sleeve"})
    void shouldCarryEverythingWhenMtusChangeOverIpv6(String flags) throws Exception {
        check(ROUNDS, Variant.IPV6_UNDERLAY, flags);
    }

    @Soak
    @Tag("released")
    @Tag("later")
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=vxlan", "--datapath=sleeve"})
    void shouldKeepTheMeshsMtuWhenOneHostRunsTheRelease(String flags) throws Exception {
        check(ROUNDS, Variant.WITH_RELEASE, flags);
    }
}
