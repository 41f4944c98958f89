package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import weave.testkit.InNewerKernelLab;

/** The probe on Linux 6.12. */
class BigTcpScopeBackportsTest {
    @Test
    @InNewerKernelLab
    void shouldFindOnlyRoutedPathsWhenVxlanLacksBigTcp() {
        assertEquals(BigTcpScope.ROUTED, BigTcpScope.probe());
    }
}
