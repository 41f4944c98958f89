package weave.tools.cli.capture;

import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;

/** The running kernel's verifier accepts the socket filter of {@code weave capture}. */
@Privileged
class CaptureProgramLoadTest {
    private static final int SNAPSHOT_LENGTH = 128;

    @Test
    void shouldLoadWhenCreated() {
        new InterfaceFilter(SNAPSHOT_LENGTH).close();
    }
}
