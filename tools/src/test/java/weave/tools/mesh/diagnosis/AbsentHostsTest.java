package weave.tools.mesh.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.topology.PeerRecord;

class AbsentHostsTest {
    private static final PeerName TWO = new PeerName(2);
    private static final PeerName THREE = new PeerName(3);
    private static final Duration LONG = Duration.ofHours(2);

    private final Set<PeerName> reachable = new HashSet<>(Set.of(TWO, THREE));
    private final List<IpamStatus.Entry> ring = new ArrayList<>();
    private long nowNanos;
    private final AbsentHosts hosts =
            new AbsentHosts(reachable::contains, _ -> false, () -> ring, () -> nowNanos);
    private final DepartureChannel channel = new DepartureChannel(hosts::left);

    private void own() {
        ring.add(new IpamStatus.Entry("10.32.0.0", 8, TWO, "two", true, 1));
    }

    private void lose() {
        reachable.remove(TWO);
        hosts.lost(List.of(new PeerRecord(TWO, "two", 7, 1, 0, false, List.of())));
    }

    private void assertAbsent(String... nickNames) {
        assertEquals(
                List.of(nickNames), hosts.list().stream().map(AbsentHosts.Host::nickName).toList());
    }

    @Test
    void shouldListAnOwnerUntilItsAddressesAreTakenOverWhenItIsLost() {
        own();
        own();
        lose();
        assertAbsent("two");
        nowNanos += LONG.toNanos();
        assertAbsent("two");
        ring.clear();
        assertAbsent();
    }

    @Test
    void shouldForgetAnOwnerWhenItIsRemovedBeforeTheListIsRead() {
        own();
        lose();
        ring.clear();
        assertAbsent();
    }

    @Test
    void shouldListAnOwnerAfterAGracePeriodWhenThisDaemonHasRestarted() {
        own();
        reachable.clear();
        assertAbsent();
        nowNanos += Duration.ofSeconds(5).toNanos();
        assertAbsent("two");
    }

    @Test
    void shouldListAHostForAnHourOrUntilItIsBackWhenItOwnsNothing() {
        lose();
        assertAbsent("two");
        assertEquals(Optional.of(TWO), hosts.find("two"));
        reachable.add(TWO);
        assertAbsent();
        lose();
        nowNanos += LONG.toNanos();
        assertAbsent();
    }

    @Test
    void shouldListAHostAgainWhenItDiesAfterAResetAndAReturn() {
        own();
        assertAbsent();
        ring.clear();
        channel.onUnicast(TWO, TWO.toBytes());
        lose();
        assertAbsent();
        reachable.add(TWO);
        lose();
        assertAbsent("two");
    }

    @Test
    void shouldListAHostWhenItsSuccessorDiesAfterAReset() {
        channel.onUnicast(TWO, TWO.toBytes());
        hosts.restarted(TWO);
        lose();
        assertAbsent("two");
    }

    @Test
    void shouldCountAHostAsRecentlyLostForAnHourWhenItHasNotLeft() {
        own();
        lose();
        assertEquals(List.of("two"), hosts.recentlyLost());
        hosts.left(TWO, THREE);
        assertEquals(List.of(), hosts.recentlyLost());
        lose();
        nowNanos += LONG.toNanos();
        assertEquals(List.of(), hosts.recentlyLost());
    }

    @Test
    void shouldBelieveAnotherPeerOnlyWhenTheHostIsLost() {
        channel.onUnicast(THREE, TWO.toBytes());
        lose();
        channel.onUnicast(THREE, new byte[] {2});
        assertAbsent("two");
        channel.onUnicast(THREE, TWO.toBytes());
        assertAbsent();
    }
}
