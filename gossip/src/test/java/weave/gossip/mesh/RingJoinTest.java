package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.IpamInit;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** A host that joins with a token ends up on the network's ring, or is refused beforehand. */
class RingJoinTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/20");

    private final Random random = new Random(Seed.next(RingJoinTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<SimulatedHost> all = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropItsOwnRingWhenItsContainerIsGone(boolean hasIssuerRing) {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        attach(joiner, "gone");
        joiner.stopContainer("gone");
        if (hasIssuerRing) {
            attach(issuer, "first");
        }

        join(joiner, issuer);

        attach(issuer, "second");
        attach(joiner, "gone");
        assertOneRing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"consensus", "consensus=1", "observer"})
    void shouldMakeOneRingWhenAllocationsRaceWithManyJoins(String init) {
        SimulatedHost issuer = host("consensus");
        List<CompletableFuture<Cidr>> answers = new ArrayList<>();
        List<Runnable> completions = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            SimulatedHost joiner = host(init);
            byte[] ring = issuer.daemon.ipam().describeRing();
            assertEquals(Optional.empty(), joiner.daemon.ipam().prepareJoin(ring));
            answers.add(joiner.attach("racing"));
            completions.add(() -> complete(joiner, issuer, ring));
        }
        answers.add(issuer.attach("racing"));
        loop.runSeconds(2);

        completions.forEach(Runnable::run);

        assertTrue(loop.runUntil(15, () -> answers.stream().allMatch(CompletableFuture::isDone)));
        assertOneRing();
    }

    @Test
    void shouldStillWaitForTheRingWhenRestartedBeforeItHasConnected() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus=1");
        attach(issuer, "first");
        CompletableFuture<Void> saved =
                joiner.daemon.ipam().completeJoin(issuer.daemon.ipam().describeRing());
        assertTrue(loop.runUntil(5, saved::isDone));
        joiner.kill();
        joiner.start(List.of());

        CompletableFuture<Cidr> answer = joiner.attach("waiting");
        loop.runSeconds(120);
        assertFalse(answer.isDone());
        connect(joiner, issuer);

        assertTrue(loop.runUntil(15, answer::isDone));
        assertOneRing();
    }

    @Test
    void shouldVoteWhenTheIssuerNeedsItForAQuorum() {
        SimulatedHost issuer = host("consensus=2");
        SimulatedHost joiner = host("consensus=2");

        join(joiner, issuer);

        attach(joiner, "first");
        assertOneRing();
    }

    @Test
    void shouldAllocateWhenTheIssuerIsOffAfterTheJoin() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        join(joiner, issuer);

        issuer.powerOff();

        attach(joiner, "first");
    }

    @Test
    void shouldBringItsRingWhenItHasContainersAndTheIssuerHasNoRing() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        attach(joiner, "running");
        issuer.daemon.ipam().joinAdmitted(joiner.daemon.ipam().offerRing(issuer.daemon.name()));
        byte[] ring = issuer.daemon.ipam().describeRing();
        CompletableFuture<Cidr> racing = issuer.attach("racing");
        loop.runSeconds(2);

        complete(joiner, issuer, ring);

        assertTrue(loop.runUntil(15, racing::isDone));
        assertOneRing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", HostInventory.HOST})
    void shouldRefuseWhenAnAddressOfAnotherRingIsInUse(String holder) {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        attach(joiner, holder);
        attach(issuer, "first");

        assertTrue(objection(joiner, issuer).contains(" has 10.32.0.1, "));

        attach(joiner, "as before");
    }

    @Test
    void shouldRefuseWhenTheRangeDiffersOrTheRingIsShared() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        SimulatedHost neighbour = host("consensus");
        attach(issuer, "first");
        join(neighbour, joiner);
        assertTrue(objection(joiner, issuer).contains("weave reset"));

        SimulatedHost other = host("consensus");
        other.kill();
        other.daemon.universe = Cidr.parse("10.40.0.0/16");
        other.start(List.of());
        assertTrue(objection(other, issuer).contains("--ipalloc-range=10.32.0.0/20"));
    }

    @Test
    void shouldKeepItsContainersWhenOnTheSameRingUntilItsRangesAreTakenOver() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        join(joiner, issuer);
        attach(joiner, "running");
        assertEquals("", objection(joiner, issuer));

        joiner.kill();
        loop.runSeconds(120);
        assertTrue(loop.runUntil(5, issuer.allocator().takeOver("host2")::isDone));
        joiner.start(List.of());
        loop.runSeconds(11);

        assertTrue(objection(joiner, issuer).contains("has given away"));
    }

    @Test
    void shouldRefuseWhenTheFounderWasInstalledAgainAndUsesAnotherHostsAddress() {
        SimulatedHost founder = host("consensus");
        SimulatedHost issuer = host("consensus");
        attach(founder, "first");
        join(issuer, founder);
        attach(issuer, "running");
        issuer.daemon.peer().router.forget(List.of(founder.daemon.peer().host.getHostAddress()));
        founder.reinstall();
        founder.start(List.of());
        CompletableFuture<?> copy = founder.attach("copy", issuer.interfaces.get("running"));
        assertTrue(loop.runUntil(15, copy::isDone));
        copy.join();

        assertTrue(objection(founder, issuer).contains("has given away"));
    }

    @Test
    void shouldAllocateAgainWhenTheCommandHasDied() {
        SimulatedHost issuer = host("consensus");
        SimulatedHost joiner = host("consensus");
        assertEquals("", objection(joiner, issuer));

        CompletableFuture<Cidr> here = joiner.attach("first");
        CompletableFuture<Cidr> there = issuer.attach("first");

        assertTrue(loop.runUntil(65, () -> here.isDone() && there.isDone()));
    }

    private SimulatedHost host(String init) {
        IpamHost daemon =
                new IpamHost(
                        all.size() + 1, loop, network, random, RANGE, IpamInit.parse(init), true);
        all.add(new SimulatedHost(daemon, _ -> {}));
        all.getLast().start(List.of());
        loop.runSeconds(0.1);
        return all.getLast();
    }

    private static String objection(SimulatedHost joiner, SimulatedHost issuer) {
        return joiner.daemon.ipam().prepareJoin(issuer.daemon.ipam().describeRing()).orElse("");
    }

    private void join(SimulatedHost joiner, SimulatedHost issuer) {
        assertEquals("", objection(joiner, issuer));
        complete(joiner, issuer, issuer.daemon.ipam().describeRing());
        assertTrue(loop.runUntil(15, () -> !joiner.daemon.ipam().isJoinPending()));
        loop.runSeconds(1);
    }

    private static void complete(SimulatedHost joiner, SimulatedHost issuer, byte[] ring) {
        CompletableFuture<Void> _ =
                joiner.daemon.ipam().completeJoin(ring).thenRun(() -> connect(joiner, issuer));
    }

    private static void connect(SimulatedHost joiner, SimulatedHost issuer) {
        List<String> address = List.of(issuer.daemon.peer().host.getHostAddress());
        CompletableFuture<List<String>> _ = joiner.daemon.peer().router.connect(address, false);
    }

    private void attach(SimulatedHost host, String ident) {
        CompletableFuture<Cidr> answer = host.attach(ident);
        assertTrue(loop.runUntil(15, answer::isDone), () -> host.allocator().status().toString());
        assertFalse(answer.isCompletedExceptionally());
        loop.runSeconds(0.5);
    }

    private void assertOneRing() {
        loop.runSeconds(40);
        List<Cidr> used = all.stream().flatMap(it -> it.interfaces.values().stream()).toList();
        assertEquals(used.size(), used.stream().distinct().count(), used::toString);
        for (SimulatedHost host : all) {
            assertEquals(List.of(), host.allocator().status().conflicts());
            assertEquals(List.of(), host.allocator().problems());
        }
    }
}
