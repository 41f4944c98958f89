package weave.tools.hosts;

import java.util.ArrayList;
import java.util.Collections;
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

/** A sample of {@link BoundaryIT} beside a stream that moves, with ESP decrypted during GRO. */
@Soak
@Tag("by-name")
@InKernelLab
class BoundaryBulkIT {
    private static final int CASES = 200;

    @RegisterExtension static final EspOffload OFFLOAD = new EspOffload();
    @RegisterExtension final Lab lab = new Lab();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldDeliverOnlyAllowedPacketsWhenAStreamMovesBetweenEspAndSleeve() throws Exception {
        lab.namespace("loader").run("modprobe", "br_netfilter").orFail();
        Random random = new Random(Seed.next(BoundaryBulkIT.class));
        List<Case> all =
                BoundaryModel.cases(Route.all(), BoundaryPacket.all(Payload.all(), random));
        List<Case> pairwise = new ArrayList<>(BoundaryModel.pairwise(all, 0, random));
        BoundaryChecker.check(
                lab,
                "vxlan",
                BoundaryLab.Streams.MOVING,
                _ -> {
                    Collections.shuffle(pairwise, random);
                    return pairwise.subList(0, CASES);
                });
    }
}
