package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamException;
import weave.gossip.ipam.IpamProblem;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** A network of members has one ring, whatever the order of joins and whatever state is lost. */
class MemberRingTest {
    private static final long BLOCK = 256;

    private final Random random = new Random(Seed.next(MemberRingTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<AllocatingMember> all = new ArrayList<>();
    private AllocatingMember founder;
    private JoinToken token;

    @ParameterizedTest
    @CsvSource({
        "consensus, true",
        "consensus, false",
        "consensus=1, false",
        "seed=02:00:00:00:00:01, true"
    })
    void shouldWaitAndSayWhyWhenItsStateIsLostAndNoMemberAnswers(String init, boolean isFounder)
            throws MembershipException {
        found(init);
        AllocatingMember joiner = joined(init);
        AllocatingMember lost = isFounder ? founder : joiner;
        AllocatingMember other = isFounder ? joiner : founder;
        other.allocate("running");
        other.stop();
        lost.stop();
        lost.state.clear();
        lost.restart();
        CompletableFuture<Cidr> answer = lost.request("waiting");
        loop.runSeconds(300);
        assertFalse(answer.isDone());
        IpamProblem problem = lost.ipam.allocator().problems().getFirst();
        assertTrue(problem.message().contains(other.name().toString()), problem::message);
        assertTrue(problem.remedy().contains("weave connect"), problem::remedy);
        other.restart();
        lost.connect(other);
        assertTrue(loop.runUntil(30, answer::isDone));
        assertOneRing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"consensus", "observer"})
    void shouldMakeOneRingWhenEveryMemberHasLostItsState(String init) throws MembershipException {
        found("consensus");
        IntStream.range(0, 3).forEach(_ -> joined(init));
        all.forEach(AllocatingMember::stop);
        all.forEach(host -> host.state.clear());
        all.forEach(AllocatingMember::restart);
        all.subList(1, all.size()).forEach(founder::connect);
        List<CompletableFuture<Cidr>> answers = all.stream().map(it -> it.request("new")).toList();
        assertTrue(loop.runUntil(60, () -> answers.stream().allMatch(CompletableFuture::isDone)));
        assertOneRing();
    }

    @Test
    void shouldMakeARingWhenTheIssuerIsAnObserverAndNobodyHasOne() throws MembershipException {
        found("observer");
        joined("consensus").allocate("first");
        founder.allocate("second");
        assertOneRing();
    }

    @Test
    void shouldWaitForTheNetworkWhenItJoinsAfterItHadHeardThatThereIsNoRing()
            throws MembershipException {
        found("consensus");
        founder.allocate("first");
        AllocatingMember joiner = host("consensus");
        // An interim key, after the loss of all files.
        joiner.member.found();
        joiner.isStateLost = true;
        joiner.restart();
        loop.runSeconds(15);
        joiner.member.use(joiner.admit(founder, token, joiner.prepare(founder)).orElseThrow());
        CompletableFuture<Cidr> answer = joiner.request("waiting");
        loop.runSeconds(120);
        assertFalse(answer.isDone());
        joiner.connect(founder);
        assertTrue(loop.runUntil(15, answer::isDone));
        assertEquals(BLOCK, joiner.owned());
    }

    @Test
    void shouldStopWaitingWhenTheLastOtherMemberIsRevoked() throws MembershipException {
        found("consensus");
        AllocatingMember gone = joined("consensus");
        gone.stop();
        founder.stop();
        founder.state.clear();
        founder.restart();
        founder.member.admin().revoke(founder.member.entryOf(gone.member));
        founder.allocate("first");
    }

    @ParameterizedTest
    @CsvSource({"uu, 1", "uuuu, 1", "nun, 2", "unun, 3", "nnnn, 4"})
    void shouldMakeOneRingWhenUsedAndNewHostsJoinAtOnce(String kinds, int admitted)
            throws MembershipException {
        found("consensus");
        Map<AllocatingMember, byte[]> offers = new LinkedHashMap<>();
        for (int i = 0; i < kinds.length(); i++) {
            AllocatingMember host = host("consensus");
            if (kinds.charAt(i) == 'u') {
                host.allocate("old");
            }
            offers.put(host, host.prepare(founder));
        }
        Map<AllocatingMember, Optional<HostIdentity>> identities = new LinkedHashMap<>();
        offers.forEach((host, offer) -> identities.put(host, host.admit(founder, token, offer)));
        founder.allocate("racing");
        identities.forEach((host, identity) ->
                identity.ifPresentOrElse(it -> host.complete(founder, it), () -> all.remove(host)));
        assertEquals(1 + admitted, all.size());
        all.forEach(host -> host.allocate("new"));
        assertOneRing();
    }

    @Test
    void shouldChangeAndBlockNothingWhenAJoinEndsAfterItsPreview() throws MembershipException {
        found("consensus");
        AllocatingMember joiner = host("consensus");
        joiner.allocate("gone");
        joiner.ipam.allocator().containerDestroyed("gone");
        joiner.prepare(founder);
        joiner.ipam.cancelJoin();
        assertEquals(AllocatingMember.RANGE.size(), joiner.owned());
        assertEquals(List.of(), founder.ipam.allocator().status().entries());
        assertTrue(loop.runUntil(1, founder.request("first")::isDone));
    }

    @Test
    void shouldAllocateAtOnceWhenTheHostThatBringsTheRingNeverConnects()
            throws MembershipException {
        found("consensus");
        AllocatingMember joiner = host("consensus");
        Cidr old = joiner.allocate("old");
        assertTrue(joiner.admit(founder, token, joiner.prepare(founder)).isPresent());
        CompletableFuture<Cidr> answer = founder.request("first");
        assertTrue(loop.runUntil(1, answer::isDone));
        assertNotEquals(old, answer.join());
    }

    @Test
    void shouldWaitForItsRingWhenAnOlderHostSendsNoOffer() throws MembershipException {
        found("consensus");
        AllocatingMember joiner = host("consensus");
        joiner.allocate("old");
        HostIdentity identity = joiner.admit(founder, token, new byte[0]).orElseThrow();
        CompletableFuture<Cidr> answer = founder.request("racing");
        loop.runSeconds(2);
        joiner.complete(founder, identity);
        assertTrue(loop.runUntil(15, answer::isDone));
        assertOneRing();
    }

    @Test
    void shouldTakeOneBlockAtATimeWhenManyAllocationsWait() throws MembershipException {
        found("consensus");
        AllocatingMember joiner = joined("consensus");
        assertEquals(BLOCK, joiner.owned());
        List<CompletableFuture<Cidr>> answers =
                IntStream.range(0, 600).mapToObj(i -> joiner.request("c" + i)).toList();
        assertTrue(loop.runUntil(3, () -> answers.stream().allMatch(CompletableFuture::isDone)));
        assertOneRing();
        assertEquals(3 * BLOCK, joiner.owned());
    }

    @Test
    void shouldFindTheCurrentNicknameAndRefuseItWhenAnotherMemberHadIt() throws Exception {
        found("consensus");
        AllocatingMember second = joined("consensus");
        AllocatingMember third = joined("consensus");
        second.rename("db");
        second.connect(founder);
        loop.runSeconds(15);
        assertEquals(Optional.of(second.name()), founder.ipam.findPeer("db"));
        assertEquals(Optional.empty(), founder.ipam.findPeer("host2"));
        third.rename("host2");
        third.connect(founder);
        loop.runSeconds(15);
        String refusal =
                assertThrows(IpamException.class, () -> founder.ipam.findPeer("host2"))
                        .getMessage();
        assertTrue(refusal.contains(second.name() + "(db)"), refusal);
        assertTrue(refusal.contains(third.name() + "(host2)"), refusal);
    }

    private void found(String init) throws MembershipException {
        founder = host(init);
        token = founder.member.found().invite(true, false);
    }

    private AllocatingMember host(String init) {
        int number = all.size() + 1;
        all.add(new AllocatingMember(loop, network, random, number, number, init));
        loop.runSeconds(0.1);
        return all.getLast();
    }

    private AllocatingMember joined(String init) {
        AllocatingMember host = host(init);
        host.join(founder, token);
        loop.runSeconds(1);
        return host;
    }

    private void assertOneRing() {
        loop.runSeconds(40);
        List<Cidr> used =
                all.stream()
                        .flatMap(host -> host.ipam.allocator().all().values().stream())
                        .flatMap(List::stream)
                        .toList();
        assertEquals(used.size(), used.stream().distinct().count(), used::toString);
        assertEquals(
                AllocatingMember.RANGE.size(),
                all.stream().mapToLong(AllocatingMember::owned).sum());
        all.forEach(host -> assertEquals(List.of(), host.ipam.allocator().problems()));
    }
}
