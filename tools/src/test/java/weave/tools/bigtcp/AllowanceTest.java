package weave.tools.bigtcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.kernel.link.Link;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;
import weave.kernel.vxlan.NeighbourPath;
import weave.kernel.vxlan.NeighbourPath.Kind;

class AllowanceTest {
    private static final int BIG = 196_608;
    private static final int NEW_KERNEL = 524_280;
    private static final int OLD_KERNEL = 65_536;
    private static final UplinkOffloads RAISED = device("bond0", OffloadLimits.of(BIG), 65_535);

    @Test
    void shouldNameTheFirstPeerThatPreventsItWhenPathsDiffer() {
        Allowance allowance = allowance(NEW_KERNEL, List.of(RAISED), Kind.VXLAN, Kind.ESP);

        assertEquals(GsoSizes.DEFAULT, allowance.sizes());
        assertEquals(Optional.of(new PeerName(2)), allowance.peer());
    }

    @Test
    void shouldRaiseOnlyIpv4WhenOnlyDirectRoutingHasBigTcp() {
        assertEquals(
                new GsoSizes(BIG, OLD_KERNEL),
                allowance(OLD_KERNEL, List.of(RAISED), Kind.DIRECT).sizes());
        assertEquals(
                "uses VXLAN, which has no BIG TCP before Linux 7.3",
                allowance(OLD_KERNEL, List.of(RAISED), Kind.DIRECT, Kind.VXLAN).obstacle());
    }

    @Test
    void shouldNameTheDeviceWhenOneBelowTheUplinkHasTheDefaultLimit() {
        UplinkOffloads member = device("eth1", OffloadLimits.of(BIG).withGso(65_536, BIG), 65_535);

        assertEquals(
                "is reached by eth1, whose gso_ipv4_max_size is 65536",
                allowance(NEW_KERNEL, List.of(member, RAISED), Kind.VXLAN).obstacle());
    }

    @Test
    void shouldStayWithinTheSegmentsOfTheNicWhenItHasFew() {
        UplinkOffloads few = device("eth0", OffloadLimits.of(BIG), 100);

        assertEquals(
                new GsoSizes(127_600, 127_600),
                allowance(NEW_KERNEL, List.of(few), Kind.VXLAN).sizes());
    }

    private static Allowance allowance(int vxlanMax, List<UplinkOffloads> devices, Kind... kinds) {
        List<NeighbourPath> paths = new ArrayList<>();
        for (Kind kind : kinds) {
            paths.add(new NeighbourPath(paths.size() + 1, kind, 2, /* isIpv6= */ false));
        }
        return Allowance.of(paths, _ -> devices, vxlanMax, 1376);
    }

    private static UplinkOffloads device(String name, OffloadLimits limits, int segments) {
        Link link = new Link(2, name, "", 1, 1500, 0, 0, -1, true, true, false, 0, "");
        return new UplinkOffloads(link, new LinkOffloads.State(limits, NEW_KERNEL, segments, true));
    }
}
