package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import weave.testkit.InKernelLab;
import weave.testkit.InNewerKernelLab;

/** The probe on kernels whose features are known. */
class BigTcpScopeTest {
    @Test
    @InKernelLab
    void shouldFindNoneWhenTheKernelIsOlderThanBigTcp() {
        boolean isOld = System.getenv("WEAVED_KERNEL_LAB").matches("oldest|stable|process");
        assertEquals(isOld, BigTcpScope.probe() == BigTcpScope.NONE);
    }

    @Test
    @InNewerKernelLab
    void shouldFindOnlyRoutedPathsWhenVxlanLacksBigTcp() {
        assertEquals(BigTcpScope.ROUTED, BigTcpScope.probe());
    }
}
