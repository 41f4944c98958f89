package weave.tools.hosts;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.BoundaryModel.Admission;
import weave.tools.hosts.BoundaryModel.Agent;
import weave.tools.hosts.BoundaryModel.Case;
import weave.tools.hosts.BoundaryModel.Daemon;
import weave.tools.hosts.BoundaryModel.Route;
import weave.tools.hosts.BoundaryPacket.Payload;

/** Generated senders, packets and states: a packet arrives only where its sender may send. */
@Privileged
class BoundaryIT {
    private static final int SAMPLE_EXTRA = 1000;

    @RegisterExtension final Lab lab = new Lab();

    private final Random random = new Random(Seed.next(BoundaryIT.class));

    private List<Case> cases(List<Payload> payloads) {
        return BoundaryModel.cases(Route.all(), BoundaryPacket.all(payloads, random));
    }

    @Test
    void shouldDeliverOnlyAllowedPacketsWhenASampleIsSent() throws Exception {
        List<Case> all = cases(Payload.sample(random));
        BoundaryChecker.check(lab, "vxlan", _ -> BoundaryModel.pairwise(all, SAMPLE_EXTRA, random));
    }

    @Soak
    @Alone
    @Tag("boundary")
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldDeliverOnlyAllowedPacketsWhenEveryKindIsSentOnVxlan() throws Exception {
        List<Case> all = cases(Payload.all());
        BoundaryChecker.check(
                lab,
                "vxlan",
                state ->
                        state.daemon() == Daemon.RUNNING
                                        && state.admission() == Admission.OPEN
                                        && state.agent() == Agent.NONE
                                ? all
                                : BoundaryModel.pairwise(all, 0, random));
    }

    @Soak
    @Alone
    @Tag("boundary")
    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldDeliverOnlyAllowedPacketsWhenStreamsUseBigTcpOrLanes(String datapath)
            throws Exception {
        List<Case> all = cases(Payload.sample(random));
        BoundaryChecker.checkBesideStreams(
                lab, datapath, _ -> BoundaryModel.pairwise(all, 0, random));
    }

    @Soak
    @Alone
    @Tag("boundary")
    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldDeliverOnlyMembersPacketsWhenHostsJoinAndAreRevoked(String datapath)
            throws Exception {
        List<Case> all = cases(Payload.sample(random));
        BoundaryChecker.checkMembers(lab, datapath, _ -> BoundaryModel.pairwise(all, 0, random));
    }

    @Soak
    @Alone
    @Tag("boundary")
    @Test
    void shouldDeliverOnlyAllowedPacketsWhenTheDatapathIsSleeve() throws Exception {
        List<Case> all = cases(Payload.all());
        BoundaryChecker.check(lab, "sleeve", _ -> BoundaryModel.pairwise(all, 0, random));
    }
}
