package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.wire.Envelope;
import weave.gossip.wire.ProtocolMessage;
import weave.testkit.Seed;

/** Two running hosts with one peer name, and restarts that look alike, in virtual time. */
class CloneTest {
    private static final int TWIN = 1;
    private static final int CLONE = 9;
    private static final PeerName NAME = TestPeer.nameOf(TWIN);

    private final Random random = new Random(Seed.successive(CloneTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private boolean discovery;

    @Test
    void shouldRefuseTheCloneWhenItDialsANeighbourOfTheTwin() {
        List<TestPeer> mesh = chain(3);
        assertKeptOut(mesh, mesh.get(1), clone -> clone.connect(mesh.get(1)));
    }

    @Test
    void shouldRefuseTheCloneWhenItDialsAHostThatReachesTheTwinByRelay() {
        List<TestPeer> mesh = chain(4);
        assertKeptOut(mesh, mesh.get(3), clone -> clone.connect(mesh.get(3)));
    }

    @Test
    void shouldRefuseTheCloneWhenItDialsTheTwin() {
        List<TestPeer> mesh = chain(2);
        assertKeptOut(mesh, mesh.getFirst(), clone -> clone.connect(mesh.getFirst()));
    }

    @Test
    void shouldRefuseTheCloneWhenTheTwinDialsIt() {
        List<TestPeer> mesh = chain(2);
        assertKeptOut(mesh, mesh.getFirst(), clone -> mesh.getFirst().connect(clone));
    }

    @Test
    void shouldRefuseTheCloneWhenAThirdHostDialsIt() {
        List<TestPeer> mesh = chain(3);
        assertKeptOut(mesh, mesh.get(2), clone -> mesh.get(2).connect(clone));
    }

    @Test
    void shouldRefuseTheCloneWhenItDialsEveryHostOfAFullMesh() {
        discovery = true;
        List<TestPeer> mesh = chain(5);
        assertKeptOut(mesh, mesh.get(4), clone -> clone.connect(mesh.toArray(TestPeer[]::new)));
    }

    @Test
    void shouldRefuseTheCloneWhenItHasRunLongerButAlone() {
        TestPeer clone = namesake(CLONE);
        loop.runSeconds(3600);
        List<TestPeer> mesh = chain(2);
        clone.connect(mesh.get(1), mesh.get(0));
        await(1, () -> hasYielded(clone));
        assertFalse(hasYielded(mesh.getFirst()));
    }

    @RepeatedTest(10)
    void shouldKeepTheOlderHostWhenBothAreAloneAndDialEachOther() {
        TestPeer twin = namesake(TWIN);
        loop.runSeconds(0.1);
        TestPeer clone = namesake(CLONE);
        twin.connect(clone);
        clone.connect(twin);
        await(1, () -> hasYielded(clone));
        assertHolds(600, () -> hasYielded(clone) && !hasYielded(twin));
        String info = clone.onlyConnection().info();
        assertTrue(info.contains("peer names collision"), info);
    }

    @RepeatedTest(30)
    void shouldKeepExactlyOneWhenBothStartAtOnce() {
        discovery = true;
        TestPeer two = peer(2);
        TestPeer three = peer(3);
        two.connect(three);
        loop.runSeconds(random.nextInt(2) * 5);
        TestPeer twin = namesake(TWIN);
        TestPeer clone = namesake(CLONE);
        twin.connect(two, three, clone);
        clone.connect(three, two, twin);
        loop.runSeconds(10);
        TestPeer winner = hasYielded(twin) ? clone : twin;
        TestPeer loser = winner == twin ? clone : twin;
        assertHolds(60, () -> hasYielded(loser) && !hasYielded(winner));
        assertKnownAs(winner, List.of(two, three));
    }

    @Test
    void shouldAwaitAdmissionBrieflyWhenAHostStarts() {
        TestPeer twin = chain(2).getFirst();
        TestPeer clone = namesake(CLONE);
        clone.router.begin(List.of("10.0.0.2"));
        assertFalse(
                loop.runUntil(5, () -> !clone.router.awaitsFirstAdmission() && !hasYielded(clone)));
        for (String peer : List.of("10.0.0.1", "10.0.0.77")) {
            TestPeer other = peer(3);
            other.router.begin(List.of(peer));
            await(0.05, () -> !other.router.awaitsFirstAdmission());
            other.router.stop();
        }
        TestPeer unanswered = peer(4);
        network.freeze(unanswered.host, twin.host);
        unanswered.router.begin(List.of("10.0.0.1"));
        await(1.05, () -> !unanswered.router.awaitsFirstAdmission());
    }

    @Test
    void shouldAdmitTheCloneOnlyWhenItRestartsAfterTheTwinIsGone() {
        List<TestPeer> mesh = chain(3);
        TestPeer clone = refusedClone(mesh.get(2));
        mesh.getFirst().router.stop();
        loop.runSeconds(5);
        assertHolds(600, () -> hasYielded(clone) && mesh.get(2).router.peers().count() == 2);
        clone.router.stop();
        TestPeer again = namesake(CLONE);
        again.connect(mesh.get(2));
        await(5, () -> again.isEstablishedWith(mesh.get(2)));
        assertEquals(
                new IdentityStatus(Optional.empty(), false, true, List.of()),
                again.router.identity());
        assertEquals(List.of(), mesh.get(2).router.identity().clones());
    }

    @RepeatedTest(5)
    void shouldKeepTheCloneOutWhenTheTwinRestarts() {
        List<TestPeer> mesh = chain(2);
        TestPeer clone = refusedClone(mesh.get(1));
        loop.runSeconds(100);
        mesh.getFirst().router.stop();
        assertHolds(120, () -> hasYielded(clone));
        TestPeer again = namesake(TWIN);
        again.connect(mesh.get(1));
        assertHolds(120, () -> hasYielded(clone) && !hasYielded(again));
        assertKnownAs(again, List.of(mesh.get(1)));
    }

    @Test
    void shouldKeepTheCloneOutWhenAHostThatDoesNotKnowTheTwinAdmitsIt() {
        TestPeer clone = refusedClone(chain(2).get(1));
        TestPeer stranger = peer(7);
        clone.connect(stranger);
        assertHolds(120, () -> hasYielded(clone) && stranger.router.peers().count() == 1);
    }

    @Test
    void shouldAdmitAtOnceWhenAPeerRestartsAndItsRecordIsStale() {
        for (boolean full : List.of(false, true)) {
            discovery = full;
            List<TestPeer> mesh = chain(5);
            mesh.getFirst().router.stop();
            loop.runSeconds(0.01);
            TestPeer again = namesake(TWIN);
            again.connect(mesh.get(4));
            await(0.1, () -> again.router.isNeighbour(mesh.get(4).name));
            assertHolds(30, () -> !hasYielded(again));
            assertKnownAs(again, mesh.subList(1, 5));
            mesh.forEach(each -> assertEquals(List.of(), each.router.identity().clones()));
            mesh.subList(1, 5).forEach(each -> each.router.stop());
            again.router.stop();
        }
    }

    @RepeatedTest(6)
    void shouldAdmitAfterTheTimeoutWhenTheOldConnectionIsHalfOpen() {
        List<TestPeer> mesh = chain(3);
        network.freeze(mesh.get(0).host, mesh.get(1).host);
        mesh.getFirst().router.stop();
        TestPeer again = namesake(CLONE);
        again.connect(mesh.get(1), mesh.get(2));
        await(0.1, () -> again.router.identity().verifying());
        assertHolds(4.5, () -> again.router.identity().verifying() && !hasYielded(again));
        await(1, () -> again.establishedCount() == 2);
        assertFalse(again.router.identity().verifying());
        loop.runSeconds(5);
        assertKnownAs(again, mesh.subList(1, 3));
    }

    @RepeatedTest(6)
    void shouldRestoreTheTwinWhenItWasSilentDuringTheChallenge() {
        List<TestPeer> mesh = chain(3);
        TestPeer twin = mesh.getFirst();
        network.freeze(twin.host, mesh.get(1).host);
        TestPeer clone = namesake(CLONE);
        clone.connect(mesh.get(1 + random.nextInt(2)));
        await(6, () -> clone.establishedCount() == 1);
        network.cut(twin.host, mesh.get(1).host);
        network.mend(twin.host, mesh.get(1).host);
        await(15, () -> hasYielded(clone) && twin.isEstablishedWith(mesh.get(1)));
        assertHolds(60, () -> hasYielded(clone) && !hasYielded(twin));
        assertKnownAs(twin, mesh.subList(1, 3));
    }

    @RepeatedTest(40)
    void shouldKeepTheOlderHostWhenAPartitionHeals() {
        discovery = random.nextBoolean();
        List<TestPeer> left = chain(3);
        TestPeer twin = left.getFirst();
        TestPeer clone = namesake(CLONE);
        List<TestPeer> right = List.of(clone, peer(7), peer(8));
        clone.connect(right.get(1));
        right.get(2).connect(right.get(1));
        loop.runSeconds(10);
        TestPeer here = left.get(random.nextInt(3));
        TestPeer there = right.get(random.nextInt(3));
        List<String> _ = random.nextBoolean() ? here.connect(there) : there.connect(here);
        await(2, () -> hasYielded(clone));
        // The clone may have been the only link between the halves.
        right.get(1).connect(left.get(2));
        assertHolds(120, () -> hasYielded(clone) && !hasYielded(twin));
        assertKnownAs(twin, List.of(left.get(1), left.get(2), right.get(1), right.get(2)));
        assertEquals(List.of(host(clone)), twin.router.identity().clones());
        assertEquals(Optional.of(host(twin)), clone.router.identity().yieldedTo());
    }

    @RepeatedTest(30)
    void shouldKeepExactlyOneWhenAPartitionHealsAndBothAreOfOneAge() {
        TestPeer twin = namesake(TWIN);
        TestPeer clone = namesake(CLONE);
        TestPeer two = peer(2);
        TestPeer three = peer(3);
        twin.connect(two);
        clone.connect(three);
        loop.runSeconds(10);
        two.connect(three);
        loop.runSeconds(10);
        TestPeer winner = hasYielded(twin) ? clone : twin;
        TestPeer loser = winner == twin ? clone : twin;
        assertHolds(60, () -> hasYielded(loser) && !hasYielded(winner));
        assertKnownAs(winner, List.of(two, three));
    }

    @Test
    void shouldDropTheGossipOfACloneWhenItDoesNotVerify() {
        List<TestPeer> mesh = chain(3);
        for (TestPeer third : mesh.subList(1, 3)) {
            List<byte[]> heard = listen(third);
            ScriptedPeer clone = gossipingPeerWithTheName(third);
            await(1, () -> clone.ended() != null);
            assertEquals(List.of(), heard);
            assertEquals(List.of(), clone.received);
        }
        assertEquals(0, mesh.getFirst().status().terminationCount());
    }

    @Test
    void shouldDeliverHeldGossipWhenAPeerThatDoesNotVerifyIsAdmitted() {
        List<TestPeer> mesh = chain(2);
        network.freeze(mesh.get(0).host, mesh.get(1).host);
        List<byte[]> heard = listen(mesh.get(1));
        ScriptedPeer restarted = gossipingPeerWithTheName(mesh.get(1));
        assertHolds(4, heard::isEmpty);
        await(2, () -> heard.size() == 1);
        assertNull(restarted.ended());
        assertFalse(restarted.hasHeard(ProtocolMessage.IDENTITY));
    }

    @Test
    void shouldNotWaitWhenTheEarlierIncarnationCannotRespond() {
        TestPeer two = peer(2);
        TestPeer three = peer(3);
        three.connect(two);
        gossipingPeerWithTheName(two);
        loop.runSeconds(5);
        TestPeer upgraded = namesake(TWIN);
        upgraded.connect(three);
        await(0.1, () -> upgraded.router.isNeighbour(three.name));
    }

    @Test
    void shouldRefuseAPeerThatDoesNotVerifyWhenThisHostIsTheClone() {
        TestPeer clone = refusedClone(chain(2).get(1));
        ScriptedPeer original = new ScriptedPeer(TestPeer.nameOf(5), 2, null);
        original.dial(network, TestPeer.hostOf(5), clone);
        loop.runSeconds(1);
        assertNotNull(original.ended());
        assertEquals(List.of(), original.received);
    }

    /** Lets a clone meet the mesh, whose first host is its twin, and watches for ten minutes. */
    private void assertKeptOut(List<TestPeer> mesh, TestPeer witness, Consumer<TestPeer> contact) {
        TestPeer twin = mesh.getFirst();
        List<Object> records = records(mesh);
        TestPeer clone = namesake(CLONE);
        contact.accept(clone);
        await(0.1, () -> hasYielded(clone));
        assertHolds(600, () -> hasYielded(clone) && clone.router.peers().count() == 1);
        assertEquals(records, records(mesh), "no connection or record has changed");
        assertEquals(Optional.of(host(twin)), clone.router.identity().yieldedTo());
        assertEquals(
                new IdentityStatus(Optional.empty(), false, true, List.of(host(clone))),
                twin.router.identity());
        assertEquals(List.of(host(clone)), witness.router.identity().clones());
        clone.router.stop();
        await(61, () -> twin.router.identity().clones().isEmpty());
    }

    private static List<Object> records(List<TestPeer> mesh) {
        return mesh.stream().<Object>map(each -> each.router.peers().records()).toList();
    }

    private static void assertKnownAs(TestPeer winner, List<TestPeer> others) {
        for (TestPeer other : others) {
            assertEquals(
                    winner.router.peers().self().record(),
                    other.router.peers().find(NAME).orElseThrow().record());
            assertNotEquals(Optional.empty(), other.router.routes().nextHop(NAME));
        }
    }

    /** Hosts 1 to {@code count}, each dialling the next. */
    private List<TestPeer> chain(int count) {
        List<TestPeer> mesh = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            mesh.add(peer(number));
        }
        for (int i = 1; i < count; i++) {
            mesh.get(i - 1).connect(mesh.get(i));
        }
        loop.runSeconds(70);
        return mesh;
    }

    private TestPeer refusedClone(TestPeer dialled) {
        TestPeer clone = namesake(CLONE);
        clone.connect(dialled);
        await(1, () -> hasYielded(clone));
        return clone;
    }

    /** A peer like Weave Net, which gossips right after the introduction. */
    private ScriptedPeer gossipingPeerWithTheName(TestPeer dialled) {
        ScriptedPeer peer = new ScriptedPeer(NAME, 2, null);
        peer.dial(network, TestPeer.hostOf(CLONE), dialled);
        assertTrue(loop.runUntil(1, 0.0001, peer::isIntroduced));
        ProtocolMessage gossip = new Envelope.Gossip("test", NAME, new byte[1]).encode();
        peer.send(gossip.tag(), gossip.payload());
        return peer;
    }

    private static List<byte[]> listen(TestPeer peer) {
        List<byte[]> heard = new ArrayList<>();
        peer.router.registerChannel(
                "test",
                new GossipChannel() {
                    @Override
                    public void onUnicast(PeerName source, byte[] data) {}

                    @Override
                    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
                        return onGossip(data);
                    }

                    @Override
                    public Optional<GossipData> onGossip(byte[] data) {
                        heard.add(data);
                        return Optional.empty();
                    }

                    @Override
                    public Optional<GossipData> gossip() {
                        return Optional.empty();
                    }
                });
        return heard;
    }

    private TestPeer peer(int number) {
        return TestPeer.start(
                loop, network, number, random.nextLong(), b -> b.discovery(discovery));
    }

    private TestPeer namesake(int host) {
        return TestPeer.start(
                loop, network, host, TWIN, random.nextLong(), b -> b.discovery(discovery));
    }

    private static IdentityStatus.Host host(TestPeer peer) {
        return new IdentityStatus.Host(peer.name, peer.host.getHostAddress());
    }

    private static boolean hasYielded(TestPeer peer) {
        return peer.router.identity().yieldedTo().isPresent();
    }

    private void await(double seconds, BooleanSupplier condition) {
        assertTrue(loop.runUntil(seconds, 0.01, condition), "not within " + seconds + " s");
    }

    private void assertHolds(double seconds, BooleanSupplier condition) {
        assertFalse(loop.runUntil(seconds, 0.05, () -> !condition.getAsBoolean()), "did not hold");
    }
}
