package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import weave.testkit.InKernelLab;

/** The probe on Linux 6.1. */
class BigTcpScopeTest {
    @Test
    @InKernelLab
    void shouldFindNoneWhenTheKernelIsOlderThanBigTcp() {
        boolean isOld = System.getenv("WEAVED_KERNEL_LAB").matches("oldest|stable|process");
        assertEquals(isOld, BigTcpScope.probe() == BigTcpScope.NONE);
    }
}
