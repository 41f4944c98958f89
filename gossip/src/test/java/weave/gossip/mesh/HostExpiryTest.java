package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.membership.Grant;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Ephemeral hosts lose their membership and their ranges after their absence, and no sooner. */
class HostExpiryTest {
    private static final long BLOCK = 256;
    private static final int ABSENCE_SECONDS = 60;

    private final Random random = new Random(Seed.next(HostExpiryTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<AllocatingMember> permanent = new ArrayList<>();
    private AllocatingMember admin;
    private JoinToken token;
    private int instances;

    @BeforeEach
    void found() throws MembershipException {
        for (int number = 1; number <= 3; number++) {
            permanent.add(new AllocatingMember(loop, network, random, number, number, "consensus"));
        }
        // The administrator of the ephemeral hosts is not the one that has most of the range.
        AllocatingMember founder = permanent.getFirst();
        admin = permanent.get(1);
        admin.join(founder, founder.member.found().invite(false, true));
        permanent.getLast().join(founder, founder.member.invite(false, false));
        loop.runSeconds(30);
        token = ephemeralToken(admin.member);
    }

    @Test
    void shouldExpireAndReclaimWhenTheAbsenceHasPassedWithoutABreak() {
        AllocatingMember host = instance();
        host.stop();
        loop.runSeconds(ABSENCE_SECONDS - 10);
        host.restart();
        host.connect(admin);
        loop.runSeconds(0.4);
        host.stop();
        loop.runSeconds(ABSENCE_SECONDS - 10);
        assertKept(host);
        loop.runSeconds(15);
        assertGone(host);
    }

    @Test
    void shouldKeepTheHostWhenItForwardsWithoutItsDaemon() {
        AllocatingMember host = instance();
        host.stop();
        permanent.getLast().router().unattended().probed(Set.of(host.name()));
        loop.runSeconds(5 * ABSENCE_SECONDS);
        assertKept(host);
        permanent.getLast().router().unattended().probed(Set.of());
        loop.runSeconds(2 * ABSENCE_SECONDS);
        assertGone(host);
    }

    @Test
    void shouldKeepTheHostWhenMostPermanentOwnersAreUnreachable() {
        AllocatingMember host = instance();
        // Ephemeral owners do not make a majority.
        IntStream.range(0, 4).forEach(_ -> instance());
        Stream.of(host, permanent.getFirst(), permanent.getLast()).forEach(AllocatingMember::stop);
        loop.runSeconds(5 * ABSENCE_SECONDS);
        assertKept(host);
        permanent.getLast().restart();
        permanent.getLast().connect(admin);
        loop.runSeconds(ABSENCE_SECONDS - 10);
        assertKept(host);
        loop.runSeconds(15);
        assertGone(host);
    }

    @Test
    void shouldBeginTheAbsenceAgainWhenTheAdministratorRestarts() {
        AllocatingMember host = instance();
        host.stop();
        admin.stop();
        loop.runSeconds(5 * ABSENCE_SECONDS);
        admin.restart();
        admin.connect(permanent.getFirst());
        loop.runSeconds(ABSENCE_SECONDS - 10);
        assertKept(host);
        loop.runSeconds(15);
        assertGone(host);
    }

    @Test
    void shouldReclaimAfterTheAbsenceWhenTheHostIsRevoked() throws MembershipException {
        AllocatingMember host = instance();
        admin.member.admin().revoke(admin.member.entryOf(host.member));
        loop.runSeconds(ABSENCE_SECONDS - 10);
        assertTrue(admin.ipam.allocator().isOwner(host.name()));
        loop.runSeconds(15);
        assertGone(host);
    }

    @Test
    void shouldOnlyForgetTheOldKeyWhenTheHostHasJoinedAgain() throws MembershipException {
        AllocatingMember host = instance();
        admin.member.admin().revoke(admin.member.entryOf(host.member));
        loop.runSeconds(5);
        host.join(admin, admin.member.invite(false, false));
        loop.runSeconds(5);
        host.stop();
        loop.runSeconds(5 * ABSENCE_SECONDS);
        assertEquals(List.of(), admin.member.admin().ephemeralHosts());
        assertKept(host);
    }

    @Test
    void shouldReclaimNothingWhenTheExpiryCannotBeStored() {
        AllocatingMember host = instance();
        host.stop();
        admin.member.isDiskFull = true;
        loop.runSeconds(2 * ABSENCE_SECONDS);
        assertTrue(admin.ipam.allocator().isOwner(host.name()));
        admin.member.isDiskFull = false;
        loop.runSeconds(5);
        assertGone(host);
    }

    @Test
    void shouldExpireWhenTheNetworkHasNoIpam() throws MembershipException {
        TestMember alone = new TestMember(loop, network, random, 200).found();
        Cancellable _ = Ipam.expireHosts(alone.peer.router, loop, Optional.empty());
        TestMember host = new TestMember(loop, network, random, 201);
        host.join(ephemeralToken(alone));
        loop.runSeconds(2 * ABSENCE_SECONDS);
        assertTrue(alone.entryOf(host).isLive());
        host.stop();
        loop.runSeconds(ABSENCE_SECONDS + 5);
        assertEquals(1, alone.membership().roster().members().size());
    }

    @Test
    void shouldKeepTheRangeWhenHostsComeAndGo() {
        comeAndGo(30);
    }

    @Test
    @Soak
    void shouldKeepTheRangeWhen500HostsComeAndGo() {
        comeAndGo(500);
    }

    /** Up to ten hosts run, or await their expiry, at a time. */
    private void comeAndGo(int count) {
        int records = admin.member.membership().roster().records().size();
        Deque<AllocatingMember> running = new ArrayDeque<>();
        while (instances < count) {
            running.add(instance());
            List<CompletableFuture<Cidr>> answers =
                    IntStream.range(0, random.nextInt(6))
                            .mapToObj(i -> running.getLast().request("c" + i))
                            .toList();
            loop.runSeconds(15);
            assertTrue(answers.stream().allMatch(CompletableFuture::isDone));
            if (running.size() > 4) {
                running.remove().stop();
            }
        }
        running.forEach(AllocatingMember::stop);
        loop.runSeconds(2 * ABSENCE_SECONDS);
        assertEquals(
                AllocatingMember.RANGE.size(),
                permanent.stream().mapToLong(AllocatingMember::owned).sum());
        for (AllocatingMember host : permanent) {
            IpamStatus status = host.ipam.allocator().status();
            assertTrue(status.entries().size() <= 16, () -> status.entries().size() + " entries");
            assertEquals(List.of(), host.ipam.allocator().problems());
            assertEquals(permanent.size(), host.member.membership().roster().members().size());
            assertEquals(records, host.member.membership().roster().records().size());
            assertEquals(Optional.empty(), assertDoesNotThrow(() -> host.ipam.findPeer("host10")));
        }
        // No usage record withholds an address of a former host.
        for (long block = 3; block < 16; block++) {
            Cidr former = new Cidr(AllocatingMember.RANGE.range().end() - block * BLOCK, 12);
            CompletableFuture<Void> claim =
                    admin.ipam.allocator().claim("b" + block, former, true, false);
            assertTrue(loop.runUntil(5, claim::isDone));
            claim.join();
        }
    }

    private JoinToken ephemeralToken(TestMember issuer) throws MembershipException {
        return issuer.invite(Grant.of(List.of(), Optional.of(Duration.ofSeconds(ABSENCE_SECONDS))));
    }

    /** Addresses are reused, and peer names are not. */
    private AllocatingMember instance() {
        AllocatingMember host =
                new AllocatingMember(
                        loop, network, random, 10 + instances % 20, 10 + instances, "consensus");
        instances++;
        host.join(admin, token);
        loop.runSeconds(2);
        assertEquals(BLOCK, host.owned());
        return host;
    }

    private void assertKept(AllocatingMember host) {
        assertTrue(admin.member.entryOf(host.member).isLive());
        assertTrue(admin.ipam.allocator().isOwner(host.name()));
    }

    private void assertGone(AllocatingMember host) {
        for (AllocatingMember other : List.of(admin, permanent.getLast())) {
            assertEquals(
                    Optional.empty(), other.member.membership().roster().holderOf(host.name()));
            assertFalse(other.ipam.allocator().isOwner(host.name()));
        }
        assertTrue(
                admin.member.admin().ephemeralHosts().stream()
                        .noneMatch(it -> it.name().equals(host.name())));
    }
}
