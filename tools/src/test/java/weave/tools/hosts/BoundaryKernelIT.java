package weave.tools.hosts;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InKernelLab;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.BoundaryModel.Case;
import weave.tools.hosts.BoundaryModel.Route;
import weave.tools.hosts.BoundaryPacket.Payload;

/** {@link BoundaryIT} on Linux 6.1, which has ESP and no TCX. */
@Soak
@Tag("by-name")
@InKernelLab
class BoundaryKernelIT {
    @RegisterExtension final Lab lab = new Lab();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldDeliverOnlyAllowedPacketsWhenTheKernelEncrypts() throws Exception {
        check(lab, "vxlan");
    }

    static void check(Lab lab, String datapath) throws Exception {
        lab.namespace("loader").run("modprobe", "br_netfilter").orFail();
        Random random = new Random(Seed.next(BoundaryKernelIT.class));
        List<Case> all =
                BoundaryModel.cases(Route.all(), BoundaryPacket.all(Payload.all(), random));
        List<Case> pairwise = BoundaryModel.pairwise(all, 0, random);
        BoundaryChecker.check(lab, datapath, _ -> pairwise);
    }
}
