package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.IpamProblem;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** The allocator's defences against lost state, conflicting rings and a changed range. */
class IpamSafeguardsTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/24");
    private static final Cidr OTHER_RANGE = Cidr.parse("10.32.0.0/23");

    private final Random random = new Random(Seed.next(IpamSafeguardsTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<SimulatedHost> all = new ArrayList<>();
    private boolean toleratesDuplicates;

    @Test
    void shouldWaitForItsPeersWhenTheStateIsLostAlsoAcrossARestart() {
        List<SimulatedHost> hosts = network(3, "consensus");
        hosts.forEach(host -> attach(host, "old"));
        hosts.get(2).kill();
        hosts.subList(0, 2).forEach(SimulatedHost::deleteState);
        hosts.subList(0, 2).forEach(host -> host.start(hosts));
        loop.runSeconds(1);
        hosts.getFirst().kill();
        hosts.getFirst().start(hosts);

        CompletableFuture<Cidr> waiting = hosts.getFirst().attach("new");
        loop.runSeconds(300);
        assertFalse(waiting.isDone(), "two of three are a quorum, but not all");
        assertTrue(only(hosts.getFirst(), "AllocationHeld").message().contains("from 10.0.0.3"));

        hosts.get(2).start(hosts);
        assertTrue(loop.runUntil(5, waiting::isDone));
        assertEquals(List.of(), hosts.getFirst().problems("RingConflict"));
    }

    @Test
    void shouldStartAloneAfterTenSecondsWhenTheStateIsLostAndNoPeerIsKnown() {
        SimulatedHost host = network(1, "consensus").getFirst();
        attach(host, "old");
        host.deleteState();
        host.start(List.of());
        assertEquals(1, host.problems("UnknownReservations").size());

        CompletableFuture<Cidr> waiting = host.attach("new");
        loop.runSeconds(9.5);
        assertFalse(waiting.isDone());
        loop.runSeconds(1);
        assertEquals("10.32.0.2/24", waiting.getNow(null).toString());
    }

    @Test
    void shouldUseOnlyNewGrantsWhenTheStateIsLostAndAnOwnerIsSilent() {
        List<SimulatedHost> hosts = network(3, "consensus");
        hosts.forEach(host -> attach(host, "old"));
        SimulatedHost first = hosts.getFirst();
        List<Cidr> inherited = first.allocator().own();
        hosts.get(2).kill();
        first.deleteState();
        first.start(hosts);
        loop.runSeconds(20);

        Cidr given = attach(first, "new");
        assertTrue(inherited.stream().noneMatch(Cidr.ofOne(given.address())::isWithin));
        assertFalse(only(first, "AllocationHeld").isFailure());
        hosts.get(2).start(hosts);
        loop.runSeconds(5);
        assertEquals(List.of(), first.problems("AllocationHeld"));
    }

    @Test
    void shouldUseItsRangesAfterTenSecondsWhenTheMeshHasOlderRoutersAndADeadOwner() {
        List<SimulatedHost> hosts = network(3, "consensus");
        Cidr old = attach(hosts.getFirst(), "old");
        hosts.forEach(SimulatedHost::kill);
        hosts.get(1).daemon.publishesUsage = false;
        hosts.get(1).start(hosts);
        hosts.getFirst().deleteState();
        hosts.getFirst().start(hosts);
        loop.runSeconds(15);

        assertEquals(old.number() + 1, attach(hosts.getFirst(), "new").number());
    }

    /** The digits say which hosts tie records to incarnations; the second one is rolled back. */
    @ParameterizedTest
    @ValueSource(strings = {"111", "101", "100"})
    void shouldGetAllFreeAddressesWhenAPeerIsRolledBackToWeaveNet(String releases) {
        List<SimulatedHost> hosts =
                List.of(host("consensus"), host("consensus"), host("consensus"));
        for (int i = 0; i < hosts.size(); i++) {
            hosts.get(i).daemon.knowsIncarnations = releases.charAt(i) == '1';
            hosts.get(i).start(hosts);
        }
        SimulatedHost first = hosts.getFirst();
        SimulatedHost rolledBack = hosts.get(1);
        attach(first, "first");
        Cidr ended = attach(rolledBack, "ended");
        attach(rolledBack, "running");
        rolledBack.kill();
        rolledBack.daemon.publishesUsage = false;
        rolledBack.start(hosts);
        loop.runSeconds(1);
        rolledBack.interfaces.remove("ended");
        assertTrue(loop.runUntil(30, rolledBack.allocator().releaseAll("ended")::isDone));
        loop.runSeconds(100);

        for (int i = 0; i < 252; i++) {
            attach(first, "c" + i);
        }
        assertTrue(first.interfaces.containsValue(ended));
        assertEquals(List.of(), first.allocator().problems());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepAPeersAddressesWhenItRestartsAndThenStaysAway(boolean isCurrentRelease) {
        List<SimulatedHost> hosts = network(3, "consensus");
        SimulatedHost restarted = hosts.get(1);
        Cidr used = attach(restarted, "running");
        restarted.kill();
        restarted.daemon.knowsIncarnations = isCurrentRelease;
        restarted.start(hosts);
        loop.runSeconds(100);
        restarted.kill();
        loop.runSeconds(100);

        CompletableFuture<Void> claim =
                hosts.getFirst().allocator().claim("twin", used, true, false);
        assertTrue(loop.runUntil(30, claim::isCompletedExceptionally));
    }

    @Test
    void shouldResumeAtOnceWhenAllPeersAnswerAndAfterTenSecondsWhenOneIsDown() {
        List<SimulatedHost> hosts = network(3, "consensus");
        SimulatedHost first = hosts.getFirst();
        hosts.forEach(host -> attach(host, "old"));
        first.kill();
        first.start(hosts);
        assertTrue(loop.runUntil(1, first.attach("prompt")::isDone));

        hosts.get(2).kill();
        first.kill();
        first.start(hosts);
        CompletableFuture<Cidr> waiting = first.attach("late");
        loop.runSeconds(9.5);
        assertFalse(waiting.isDone());
        assertTrue(loop.runUntil(1, waiting::isDone));
    }

    /** In some restarts, a peer still verifies the name when the last answer arrives. */
    @Test
    void shouldResumeAtOnceWhenTheNameIsVerifiedLast() {
        List<SimulatedHost> hosts = network(3, "consensus");
        SimulatedHost first = hosts.getFirst();
        hosts.forEach(host -> attach(host, "old"));
        for (int restart = 0; restart < 80; restart++) {
            first.kill();
            first.start(hosts);
            assertTrue(loop.runUntil(2, first.attach("new" + restart)::isDone), "no. " + restart);
            loop.runSeconds(restart % 2 * 20);
        }
    }

    @Test
    void shouldCountLostReservationsWhenAPeerSendsTheRing() {
        List<SimulatedHost> hosts = network(2, "consensus");
        SimulatedHost first = hosts.getFirst();
        attach(first, "old");
        first.allocator().allocate("printer", RANGE, false);
        first.allocator().allocate("scanner", RANGE, false);
        loop.runSeconds(40);
        first.deleteState();
        first.start(hosts);
        loop.runSeconds(1);

        String message = only(first, "UnknownReservations").message();
        assertTrue(message.contains("the ring counts 2"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consensus", "observer"})
    void shouldKeepAllAddressesWhenAllHostsMoveAtOnce(String init) {
        List<SimulatedHost> hosts = List.of(host(init), host(init), host(init));
        for (int i = 0; i < 12; i++) {
            hosts.get(i % 3).interfaces.put("old" + i, new Cidr(RANGE.start() + 1 + i, 24));
        }
        hosts.forEach(host -> host.start(hosts));

        for (int i = 0; i < 10; i++) {
            for (SimulatedHost host : hosts) {
                attach(host, "new" + i);
            }
        }
        hosts.forEach(host -> assertEquals(List.of(), host.allocator().problems()));
    }

    @Test
    void shouldHoldRangesBackInTheSmallerNetworkAndNameBothHoldersWhenTwoAreJoined() {
        SimulatedHost stray = network(1, "consensus").getFirst();
        List<SimulatedHost> large = network(3, "consensus");
        toleratesDuplicates = true;
        attach(large.getFirst(), "web");
        attach(stray, "db");
        attach(stray, "cache");
        toleratesDuplicates = false;

        stray.daemon.peer().connect(large.getLast().daemon.peer());
        loop.runSeconds(2);

        assertEquals(
                "10.32.0.1 is in use more than once: db on 02:00:00:00:00:01(host1), web on"
                        + " 02:00:00:00:00:02(host2)",
                only(stray, "DuplicateAddress").message());
        assertEquals("10.32.0.1", only(large.getFirst(), "DuplicateAddress").subject());
        assertEquals("10.32.0.3/24", attach(large.getFirst(), "next").toString());
        CompletableFuture<Cidr> held = stray.attach("held");
        loop.runSeconds(60);
        assertFalse(held.isDone());

        stray.allocator().repair(false);
        assertTrue(loop.runUntil(10, held::isDone));
        stray.detach("db");
        loop.runSeconds(40);
        all.forEach(host -> assertEquals(List.of(), host.allocator().problems()));
    }

    @Test
    void shouldAvoidTheAddressesOfAConflictingPeerWhenItsDaemonHasStopped() {
        SimulatedHost one = network(1, "consensus").getFirst();
        SimulatedHost two = network(1, "consensus").getFirst();
        one.allocator().prime();
        attach(two, "db");
        one.daemon.peer().connect(two.daemon.peer());
        loop.runSeconds(10);
        two.kill();
        loop.runSeconds(600);

        assertEquals("10.32.0.2/24", attach(one, "web").toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepHoldingRangesBackWhenAConflictingOwnerIsCutOff(boolean isRemoved) {
        // The first has the lower half of its ring, and the second the upper half of that.
        String seeds = "seed=" + TestPeer.nameOf(1) + "," + TestPeer.nameOf(2);
        SimulatedHost one = host(seeds);
        SimulatedHost two = host(seeds + "," + TestPeer.nameOf(3) + "," + TestPeer.nameOf(4));
        all.forEach(host -> host.start(List.of()));
        all.forEach(host -> attach(host, "old"));
        two.daemon.peer().connect(one.daemon.peer());
        loop.runSeconds(2);
        network.cut(TestPeer.hostOf(1), TestPeer.hostOf(2));
        loop.runSeconds(120);

        Cidr disputed = Cidr.parse("10.32.0.100/24");
        assertFalse(isGranted(one, disputed), "in the partition");
        one.kill();
        one.start(all);
        assertFalse(isGranted(one, disputed), "after a restart");
        assertEquals(two.daemon.name().toString(), only(one, "AllocationHeld").subject());

        if (isRemoved) {
            two.powerOff();
            one.allocator().takeOver(two.daemon.name().toString());
        } else {
            network.mend(TestPeer.hostOf(1), TestPeer.hostOf(2));
            loop.runSeconds(120);
            one.allocator().repair(false);
        }
        loop.runSeconds(40);
        assertEquals(List.of(), one.problems("AllocationHeld"));
        assertTrue(isGranted(one, disputed));
    }

    @Test
    void shouldBlockOnlyThatAddressWhenAClaimIsDenied() {
        List<SimulatedHost> hosts = network(2, "consensus");
        Cidr taken = attach(hosts.getFirst(), "ended");
        hosts.getFirst().stopContainer("ended");
        SimulatedHost second = hosts.getLast();
        second.kill();
        second.interfaces.put("manual", taken);
        second.start(hosts);

        attach(second, "new");
        assertEquals(taken.addressText(), only(second, "ClaimDenied").subject());
        assertNotEquals(taken, attach(hosts.getFirst(), "ended"));
        loop.runSeconds(30);
        assertEquals(List.of(), second.allocator().problems());
    }

    @Test
    void shouldRefuseAnAddressWhenAnUnreachablePeerIsKnownToUseIt() {
        List<SimulatedHost> hosts = network(2, "consensus");
        Cidr taken = attach(hosts.getLast(), "db");
        loop.runSeconds(1);
        hosts.getLast().kill();
        loop.runSeconds(60);

        CompletableFuture<Void> claim = hosts.getFirst().allocator().claim("c", taken, true, true);
        loop.runSeconds(1);
        String refusal =
                assertThrows(CompletionException.class, () -> claim.getNow(null))
                        .getCause()
                        .getMessage();
        assertTrue(refusal.endsWith("weave rmpeer if it was removed permanently"), refusal);
    }

    @Test
    void shouldTakeTheNewerRingWhenTheStateIsRolledBackToBeforeAGrant() {
        SimulatedHost first = network(1, "consensus").getFirst();
        attach(first, "old");
        Map<String, byte[]> backup = Map.copyOf(first.daemon.disk);
        SimulatedHost second = host("consensus");
        second.start(all);
        Cidr granted = attach(second, "db");
        attach(first, "newer");

        first.restoreState(backup);
        first.start(all);
        attach(first, "newest");

        assertTrue(
                first.allocator().own().stream()
                        .noneMatch(Cidr.ofOne(granted.address())::isWithin));
        loop.runSeconds(60);
        all.forEach(host -> assertEquals(List.of(), host.allocator().problems()));
    }

    @Test
    void shouldAllocateNothingWhenAHostIsAClone() {
        List<SimulatedHost> hosts = network(2, "consensus");
        SimulatedHost twin = hosts.getFirst();
        attach(twin, "old");
        SimulatedHost clone = host("consensus");
        clone.daemon.nameNumber = twin.daemon.number;
        clone.restoreState(twin.daemon.disk);
        clone.start(hosts);

        CompletableFuture<Cidr> waiting = clone.attach("new");
        loop.runSeconds(60);
        attach(twin, "next");
        twin.kill();
        loop.runSeconds(600);
        assertTrue(waiting.isCompletedExceptionally());
        assertTrue(clone.attach("later").isCompletedExceptionally(), "the twin's containers run");
        assertTrue(clone.allocator().takeOver("host2").isCompletedExceptionally());
    }

    @Test
    void shouldKeepTheRangeWhenOnlyAnotherHostHasAContainer() {
        List<SimulatedHost> hosts = network(2, "consensus");
        attach(hosts.getLast(), "db");

        restartWithOtherRange(hosts.getFirst());

        assertEquals(RANGE.prefixLength(), attach(hosts.getFirst(), "web").prefixLength());
        assertTrue(only(hosts.getFirst(), "RangeChangeRefused").message().contains("(host2)"));
    }

    @Test
    void shouldChangeTheRangeHostByHostWhenOnlyBridgesHaveAddresses() {
        List<SimulatedHost> hosts = network(3, "consensus");
        hosts.forEach(host -> attach(host, HostInventory.HOST));

        hosts.forEach(this::restartWithOtherRange);

        for (SimulatedHost host : hosts) {
            assertEquals(OTHER_RANGE.prefixLength(), attach(host, "web").prefixLength());
            assertEquals(RANGE, host.allocator().formerRange().orElseThrow());
        }
        loop.runSeconds(60);
        hosts.forEach(host -> assertEquals(List.of(), host.allocator().problems()));
    }

    @Test
    void shouldGiveOneAddressOfTheNewRangeWhenARequestWaitsDuringTheChange() {
        SimulatedHost host = network(1, "consensus").getFirst();
        attach(host, HostInventory.HOST);
        host.kill();
        host.daemon.universe = OTHER_RANGE;
        host.start(all);

        Cidr given = attach(host, "early");

        assertEquals("10.32.0.2/23", given.toString());
        assertEquals(List.of(given), host.allocator().all().get("early"));
    }

    @Test
    void shouldRefuseAtOnceAndStillReleaseWhenTheDiskFails() {
        List<SimulatedHost> hosts = network(1, "consensus");
        SimulatedHost first = hosts.getFirst();
        Cidr old = attach(first, "old");
        SimulatedHost second = host("consensus");
        second.start(all);
        loop.runSeconds(1);
        all.forEach(host -> host.daemon.diskFailure = "disk full");

        List<CompletableFuture<?>> refused =
                List.of(first.attach("new"), first.attach("fixed", Cidr.parse("10.32.0.9/24")));
        CompletableFuture<Cidr> again = first.allocator().allocate("old", RANGE, true);
        loop.runSeconds(0.2);

        refused.forEach(answer -> assertTrue(answer.isCompletedExceptionally()));
        assertEquals(old, again.getNow(null));
        CompletableFuture<Void> released = first.allocator().releaseAll("old");
        assertTrue(loop.runUntil(0.2, released::isDone));
        first.daemon.diskFailure = null;
        loop.runSeconds(6);
        assertTrue(loop.runUntil(0.2, second.attach("granted")::isCompletedExceptionally));
    }

    private void restartWithOtherRange(SimulatedHost host) {
        host.kill();
        host.daemon.universe = OTHER_RANGE;
        host.start(all);
        loop.runSeconds(2);
    }

    private SimulatedHost host(String init) {
        IpamHost daemon =
                new IpamHost(
                        all.size() + 1, loop, network, random, RANGE, IpamInit.parse(init), true);
        all.add(new SimulatedHost(daemon, this::assertUnused));
        return all.getLast();
    }

    private List<SimulatedHost> network(int size, String init) {
        List<SimulatedHost> hosts = new ArrayList<>();
        while (hosts.size() < size) {
            hosts.add(host(init));
        }
        hosts.forEach(host -> host.start(hosts));
        loop.runSeconds(5);
        return hosts;
    }

    /** A failure here leaves the address unconfigured, which {@link #attach} reports. */
    private void assertUnused(Cidr cidr) {
        assertTrue(
                toleratesDuplicates
                        || all.stream()
                                .flatMap(host -> host.interfaces.values().stream())
                                .noneMatch(other -> other.number() == cidr.number()));
    }

    private Cidr attach(SimulatedHost host, String ident) {
        CompletableFuture<Cidr> answer = host.attach(ident);
        assertTrue(loop.runUntil(30, answer::isDone), () -> host.allocator().status().toString());
        assertEquals(answer.join(), host.interfaces.get(ident), "a duplicate");
        // Until the other hosts have saved what this has changed.
        loop.runSeconds(0.5);
        return answer.join();
    }

    private boolean isGranted(SimulatedHost host, Cidr cidr) {
        CompletableFuture<Void> answer = host.attach("chosen", cidr);
        assertTrue(loop.runUntil(30, answer::isDone));
        return !answer.isCompletedExceptionally();
    }

    private static IpamProblem only(SimulatedHost host, String reason) {
        List<IpamProblem> problems = host.problems(reason);
        assertEquals(1, problems.size(), host.allocator().problems()::toString);
        return problems.getFirst();
    }
}
