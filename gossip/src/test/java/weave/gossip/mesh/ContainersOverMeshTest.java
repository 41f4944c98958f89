package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** Containers of several peers, at the real intervals in virtual time. */
class ContainersOverMeshTest {
    private static final long EPOCH_SECONDS = 1_700_000_000L;

    private final Random random = new Random(Seed.next(ContainersOverMeshTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);

    private TestPeer peer(int number) {
        return TestPeer.start(
                loop, network, number, random.nextLong(), builder -> builder.discovery(false));
    }

    private ContainerDirectory directory(TestPeer peer) {
        ContainerDirectory directory =
                new ContainerDirectory(
                        peer.name,
                        loop,
                        name -> peer.router.peers().find(name).isPresent(),
                        () -> EPOCH_SECONDS + loop.nanoTime() / 1_000_000_000L);
        directory.join(peer.router);
        return directory;
    }

    private static Entry container(String ident, String tier, String address) {
        return new Entry(ident, "", ident, Map.of("tier", tier), List.of(address));
    }

    private boolean within(double seconds, ContainerDirectory directory, Entry... expected) {
        Set<Entry> all = Set.of(expected);
        return loop.runUntil(seconds, () -> Set.copyOf(directory.all()).equals(all));
    }

    /** The absence is shorter than the topology's collection, or long with a forwarding kernel. */
    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void shouldDeleteAPeersContainersWhenItsSuccessorLacksTheChannel(int absentSeconds) {
        List<TestPeer> line = List.of(peer(1), peer(2), peer(3));
        List<ContainerDirectory> directories = line.stream().map(this::directory).toList();
        line.get(0).connect(line.get(1));
        line.get(2).connect(line.get(1));
        Entry stale = container("c1", "web", "10.32.0.1");
        directories.get(2).announce(stale);
        assertTrue(within(5, directories.get(0), stale));

        line.subList(0, 2).forEach(one -> one.router.unattended().probed(Set.of(line.get(2).name)));
        line.get(2).router.stop();
        loop.runSeconds(absentSeconds);
        peer(3).connect(line.get(1));

        // If the new UID is the lower one, it wins only after the next topology gossip, in 30 s.
        assertTrue(within(absentSeconds == 0 ? 30 + 45 : 45, directories.get(0)));
        assertTrue(within(1, directories.get(1)));
    }

    @Test
    void shouldNeverMissAPeersContainersWhenItRestartsWithTheSameOnes() {
        List<TestPeer> line = List.of(peer(1), peer(2), peer(3));
        List<ContainerDirectory> directories = line.stream().map(this::directory).toList();
        line.get(0).connect(line.get(1));
        line.get(2).connect(line.get(1));
        Entry[] same = {container("c1", "web", "10.32.0.1"), container("c2", "db", "10.32.0.2")};
        List.of(same).forEach(directories.get(2)::announce);
        assertTrue(within(5, directories.get(0), same));
        List<String> changes = new ArrayList<>();
        directories.get(0).onChange(() -> changes.add(directories.get(0).all().toString()));

        line.get(2).router.stop();
        TestPeer successor = peer(3);
        List.of(same).forEach(directory(successor)::announce);
        successor.connect(line.get(1));
        loop.runSeconds(300);

        assertEquals(List.of(), changes);
    }

    @Test
    void shouldTellEverybodyAndForgetThoseOfAPeerThatIsGone() {
        TestPeer one = peer(1);
        TestPeer two = peer(2);
        ContainerDirectory here = directory(one);
        ContainerDirectory there = directory(two);
        Entry early = container("c1", "web", "10.32.0.1");
        Entry late = container("c2", "db", "10.32.0.2");
        Entry theirs = container("c3", "db", "10.32.0.3");
        here.announce(early);
        there.announce(theirs);
        one.connect(two);
        assertTrue(within(5, there, early, theirs), () -> there.all().toString());
        here.announce(late);
        assertTrue(within(1, there, early, late, theirs));
        here.withdraw("c1");
        assertTrue(within(1, there, late, theirs));
        one.router.stop();
        assertTrue(within(120, there, theirs));
        assertTrue(within(120, here, late));
    }

    /** Others remember what it has forgotten: what it says now has to count. */
    @Test
    void shouldBeBelievedAfterARestart() {
        TestPeer one = peer(1);
        TestPeer two = peer(2);
        TestPeer three = peer(3);
        ContainerDirectory here = directory(one);
        ContainerDirectory there = directory(two);
        ContainerDirectory far = directory(three);
        one.connect(two);
        two.connect(three);
        for (int i = 0; i < 5; i++) {
            here.announce(container("c1", "web", "10.32.0." + i));
        }
        here.announce(container("c2", "web", "10.32.1.1"));
        assertTrue(loop.runUntil(90, () -> far.all().size() == 2));
        one.router.stop();
        TestPeer again = peer(1);
        ContainerDirectory reborn = directory(again);
        Entry now = container("c1", "db", "10.32.0.9");
        reborn.announce(now);
        again.connect(two);
        assertTrue(loop.runUntil(30, () -> again.forwardsTo(three, two)));
        for (ContainerDirectory each : List.of(there, far, reborn)) {
            assertTrue(within(60, each, now), () -> each.all().toString());
        }
    }

    /** A peer of the original does not know the channel. */
    @Test
    void shouldHearOfEachOtherThroughAPeerThatKnowsNothingOfIt() {
        TestPeer one = peer(1);
        TestPeer original = peer(2);
        TestPeer three = peer(3);
        ContainerDirectory here = directory(one);
        ContainerDirectory there = directory(three);
        one.connect(original);
        original.connect(three);
        assertTrue(loop.runUntil(10, () -> one.forwardsTo(three, original)));
        // The one between them knows by then to whom it passes on what either of them says.
        assertTrue(loop.runUntil(10, () -> three.forwardsTo(one, original)));
        Entry container = container("c1", "web", "10.32.0.1");
        here.announce(container);
        assertTrue(within(1, there, container), "news");
        TestPeer four = peer(4);
        ContainerDirectory late = directory(four);
        four.connect(original);
        assertTrue(within(120, late, container), "by the periodic exchange");
        assertTrue(one.isEstablishedWith(original));
        assertEquals(0, original.status().terminationCount());
    }

    @Test
    void shouldGetAnswersThroughARelayWhenPeersKnowAllTheirContainers() {
        TestPeer relay = peer(1);
        List<TestPeer> others = List.of(peer(2), peer(3), peer(4));
        List<ContainerDirectory> theirs = others.stream().map(this::directory).toList();
        others.forEach(one -> one.connect(relay));
        Entry container = container("c1", "web", "10.32.0.1");
        theirs.get(0).announce(container);
        theirs.get(0).beginAnswering();
        theirs.get(1).beginAnswering();
        loop.runSeconds(5);

        TestPeer late = peer(5);
        ContainerDirectory asking = directory(late);
        asking.askPeers(late.router);
        late.connect(relay);

        assertTrue(loop.runUntil(3, () -> asking.answered().size() == 2));
        assertEquals(List.of(container), asking.all());
        assertEquals(Set.of(others.get(0).name, others.get(1).name), asking.answered());
        theirs.get(2).beginAnswering();
        assertTrue(loop.runUntil(5, () -> asking.answered().size() == 3));
        assertEquals(0, relay.status().terminationCount());
    }
}
