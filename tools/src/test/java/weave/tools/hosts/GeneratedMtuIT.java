package weave.tools.hosts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** The {@link MtuChecker} on each datapath. */
@Privileged
class GeneratedMtuIT {
    private static final int ROUNDS = 4;

    @RegisterExtension final Lab lab = new Lab();

    private void check(int rounds, boolean withReleased, String flags) throws Exception {
        long seed = Seed.next(GeneratedMtuIT.class);
        MtuChecker.check(lab, seed, rounds, withReleased, flags.split(" "));
    }

    @Test
    void shouldCarryEverythingInTheKernelWhenMtusChange() throws Exception {
        check(2, false, "--datapath=vxlan");
    }

    @Soak
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--datapath=vxlan --no-bypass",
                "--datapath=sleeve",
                "--datapath=sleeve --password=unbreakable"
            })
    void shouldCarryEverythingWhenMtusChangeOnOtherPaths(String flags) throws Exception {
        check(ROUNDS, false, flags);
    }

    @Soak
    @Tag("released")
    @Tag("later")
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=vxlan", "--datapath=sleeve"})
    void shouldKeepTheMeshsMtuWhenOneHostRunsTheRelease(String flags) throws Exception {
        check(ROUNDS, true, flags);
    }
}
