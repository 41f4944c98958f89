package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.testkit.VirtualLoop;

/** What is found again after a restart, and what is not. */
class IpamTest {
    private static final PeerName SELF = new PeerName(1);
    private static final Cidr UNIVERSE = Cidr.parse("10.32.0.0/24");

    private final VirtualLoop loop = new VirtualLoop();
    private final InlineStore store = new InlineStore();
    private final TreeSet<String> channels = new TreeSet<>();
    private int voters = 1;

    @BeforeEach
    void allocate() {
        QuietIpamLog.begin();
        assertEquals("10.32.0.1/24", allocated(started(SELF, UNIVERSE)));
    }

    @Test
    void shouldKnowItsAddressesAgainWhenStartedAgain() {
        Allocator again = started(SELF, UNIVERSE).allocator();
        assertEquals(Map.of("c1", List.of(Cidr.parse("10.32.0.1/24"))), again.all());
        assertEquals("10.32.0.2/24", again.allocate("c2", UNIVERSE, true).join().toString());
        assertEquals(
                List.of(
                        "IPallocation",
                        "IPallocation-deltas",
                        "weaved-IPallocation",
                        "weaved-addresses"),
                List.copyOf(channels));
    }

    @Test
    void shouldKnowAgainWhoHasAnAddressThatNobodyHandsOut() {
        Cidr foreign = Cidr.parse("192.0.2.1/24");
        started(SELF, UNIVERSE).allocator().claim("c2", foreign, true, false).join();
        Allocator again = started(SELF, UNIVERSE).allocator();
        assertEquals(List.of(foreign), again.all().get("c2"));
        again.release("c2", foreign.number()).join();
        again = started(SELF, UNIVERSE).allocator();
        assertEquals(Set.of("c1"), again.all().keySet());
        again.claim("c3", foreign, true, false).join();
        again.releaseAll("c3").join();
        assertEquals(Set.of("c1"), started(SELF, UNIVERSE).allocator().all().keySet());
    }

    @Test
    void shouldNotMakeTheSameProposalAgainWhenStartedAgainDuringAVote() throws Exception {
        store.values.clear();
        voters = 3;
        for (int round = 1; round <= 3; round++) {
            started(SELF, UNIVERSE).allocator().prime();
            assertEquals(round, promised().round());
        }
    }

    private PaxosProposal promised() throws Exception {
        Ring none = Ring.empty(UNIVERSE.range(), SELF);
        SavedIpam fresh = new SavedIpam(none, Map.of(), new PaxosNode(SELF, 0), Map.of());
        return SavedIpam.decode(store.load(), fresh)
                .election()
                .values()
                .iterator()
                .next()
                .promise();
    }

    @Test
    void shouldStartAnewWhenTheNameIsAnother() {
        assertEquals(Map.of(), started(new PeerName(2), UNIVERSE).allocator().all());
    }

    @Test
    void shouldStartAnewWhenNonsenseWasSaved() {
        byte[] ring = store.values.get("ipam-ring");
        store.values.put("ipam-ring", new byte[] {1, 2, 3});
        assertEquals(Map.of(), started(SELF, UNIVERSE).allocator().all());
        assertFalse(ring.length == 0);
        Ring contradictory =
                new Ring(
                        UNIVERSE.range(),
                        SELF,
                        List.of(new RingEntry(UNIVERSE.start(), SELF, 1, 257)),
                        List.of(SELF));
        store.values.put("ipam-ring", IpamCodec.encode(IpamCodec.RING, contradictory));
        assertEquals(Map.of(), started(SELF, UNIVERSE).allocator().all());
    }

    @Test
    void shouldSaveAgainEveryFiveSecondsUntilStoppedWhenTheDiskHasFailed() {
        Ipam ipam = started(SELF, UNIVERSE);
        store.trouble = "No space left on device";
        ipam.allocator().releaseAll("c1").join();
        store.trouble = null;
        loop.runSeconds(4.9);
        assertEquals("No space left on device", ipam.allocator().status().trouble());
        loop.runSeconds(0.2);
        assertNull(ipam.allocator().status().trouble());
        store.trouble = "No space left on device";
        assertTrue(ipam.allocator().allocate("c3", UNIVERSE, true).isCompletedExceptionally());
        ipam.stop();
        store.trouble = null;
        loop.runSeconds(60);
        assertEquals("No space left on device", ipam.allocator().status().trouble());
    }

    @Test
    void shouldRefuseRangesThatHoldNothing() {
        for (String universe : List.of("10.32.0.1/24", "10.32.0.0/31")) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> config(SELF, Cidr.parse(universe), Cidr.parse(universe)));
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> config(SELF, UNIVERSE, Cidr.parse("10.33.0.0/24")));
        Cidr least = Cidr.parse("10.32.0.0/30");
        assertEquals(least, config(SELF, least, UNIVERSE).universe());
    }

    private static String allocated(Ipam ipam) {
        return ipam.allocator().allocate("c1", UNIVERSE, true).join().toString();
    }

    private Ipam started(PeerName name, Cidr universe) {
        IpamMesh alone =
                new IpamMesh() {
                    @Override
                    public boolean isReachable(PeerName peer) {
                        return peer.equals(name);
                    }

                    @Override
                    public List<PeerName> peers() {
                        return List.of(name);
                    }

                    @Override
                    public int voters() {
                        return voters;
                    }
                };
        return Ipam.start(
                config(name, universe, universe),
                loop,
                alone,
                store,
                (channel, _) -> {
                    channels.add(channel);
                    return new RecordingSender();
                },
                new Random(1),
                Clock.systemUTC());
    }

    private static IpamConfig config(PeerName name, Cidr universe, Cidr subnet) {
        return new IpamConfig(name, "one", universe, subnet, IpamInit.parse("consensus"));
    }
}
