package weave.tools.hosts;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** {@link BoundaryKernelIT} with Open vSwitch. Both together exceed the time of one soak part. */
@Soak
@Tag("by-name")
@InKernelLab
class BoundaryOdpIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldDeliverOnlyAllowedPacketsWhenOpenVswitchForwards() throws Exception {
        BoundaryKernelIT.check(lab, "odp");
    }
}
