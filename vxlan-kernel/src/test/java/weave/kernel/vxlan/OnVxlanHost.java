package weave.kernel.vxlan;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Tests that each have a {@link VxlanHost} of their own, whose neighbours the kernel knows. */
public abstract class OnVxlanHost {
    public VxlanHost host;

    @BeforeEach
    void connectHost() throws Exception {
        host = VxlanHost.connected();
    }

    @AfterEach
    void closeHost() throws Exception {
        host.stop();
        host.close();
    }
}
