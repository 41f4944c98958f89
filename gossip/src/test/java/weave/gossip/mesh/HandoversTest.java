package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** A peer that is replaced by its successor, in virtual time. */
class HandoversTest {
    private static final int LEAVING = 1;

    private final Random random = new Random(1);
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<TestPeer> others = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "4, false", "4, true"})
    void shouldForwardAgainPromptlyWhenTheSuccessorStarts(int neighbours, boolean dials) {
        leave(neighbours, dials);
        TestPeer successor = peer(LEAVING);
        CompletableFuture<Void> rejoined = successor.router.handovers().succeed();
        if (dials) {
            successor.connect(others.toArray(TestPeer[]::new));
        }

        loop.runSeconds(0.2);

        assertTrue(rejoined.isDone());
        for (TestPeer other : others) {
            assertTrue(
                    other.forwardsTo(successor, successor) && successor.forwardsTo(other, other));
        }
    }

    /** Connection ids are random, and decide which of two crossing connections stays. */
    @RepeatedTest(20)
    void shouldForwardAgainPromptlyWhenAChallengeIsRelayedToThePredecessor() {
        shouldForwardAgainPromptlyWhenTheSuccessorStarts(4, true);
    }

    @Test
    void shouldKeepThePeerOnlyForAWhileWhenNoSuccessorConnects() {
        leave(1, false);

        loop.runSeconds(59);
        assertTrue(isKnown());
        loop.runSeconds(3);
        assertFalse(isKnown());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 11, 40, 55})
    void shouldKeepThePeerUntilSoonAfterTheSuccessorConnectsWhenItStartsLate(int seconds) {
        leave(1, true);
        List<Object> removed = new ArrayList<>();
        others.getFirst().router.onPeersRemoved(removed::addAll);
        loop.runSeconds(seconds);
        TestPeer successor = peer(LEAVING);
        successor.connect(others.getFirst());
        loop.runSeconds(1);
        assertEquals(List.of(), removed);

        successor.router.stop();
        loop.runSeconds(12);
        assertFalse(isKnown());
    }

    @Test
    void shouldRedialAtOnceWhenTheHandshakeWithASlowSuccessorTimesOut() {
        MeshTimes times = new MeshTimes(1);
        Target target = new Target(times, 0);
        target.closed("handover", CloseCause.HANDOVER, 0, random);
        long now = times.headerDeadline();
        for (; now < times.successorStartTimeout(); now += times.headerDeadline()) {
            target.closed("timeout", CloseCause.ORDINARY, now, random);
            assertEquals(now, target.tryAtNanos());
        }

        target.closed("timeout", CloseCause.ORDINARY, now, random);
        assertTrue(target.tryAtNanos() > now);
    }

    private void leave(int neighbours, boolean dials) {
        TestPeer leaving = peer(LEAVING);
        for (int i = 1; i <= neighbours; i++) {
            TestPeer other = peer(LEAVING + i);
            others.add(other);
            (dials ? leaving : other).connect(dials ? other : leaving);
            loop.runSeconds(5);
        }
        assertTrue(leaving.router.handovers().announce());
        loop.runSeconds(0.5);
        leaving.router.stop();
    }

    private boolean isKnown() {
        return others.getFirst().router.peers().find(TestPeer.nameOf(LEAVING)).isPresent();
    }

    private TestPeer peer(int number) {
        return TestPeer.start(loop, network, number, random.nextLong(), b -> b.discovery(true));
    }
}
