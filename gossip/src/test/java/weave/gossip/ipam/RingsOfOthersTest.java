package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.ipam.LoneAllocator.OTHER;
import static weave.gossip.ipam.LoneAllocator.SELF;
import static weave.gossip.ipam.LoneAllocator.UNIVERSE;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipException;

/** What a peer makes of the rings that others tell. */
class RingsOfOthersTest {
    private static final long START = UNIVERSE.start();
    private static final PeerName THIRD = new PeerName(3);

    private final LoneAllocator ipam = new LoneAllocator();
    private final IpamChannel channel = ipam.allocator.channel();

    @Test
    void shouldTakeANewerRingAndTheNicknamesOfItsOwners() throws GossipException {
        Ring newer = ring(SELF, new RingEntry(START + 128, THIRD, 1, 7));
        channel.onBroadcast(OTHER, gossip(newer, Map.of(THIRD, "three", new PeerName(9), "nine")));
        assertEquals(THIRD, ipam.estate.ring().owner(START + 200));
        assertEquals(Map.of(SELF, "one", THIRD, "three"), ipam.estate.nicknames());
        IpamStatus.Entry last = ipam.allocator.status().entries().getLast();
        assertEquals(new IpamStatus.Entry("10.32.0.128", 128, THIRD, "three", false, 1), last);
        assertEquals(List.of(), ipam.allocator.status().conflicts());
    }

    @Test
    void shouldHoldBackWhatSomebodyClaimsOfItsOwnUntilThatIsSettled() throws GossipException {
        assertEquals("10.32.0.1/24", allocate("c1"));
        // All of ours, of which one address is in use.
        Ring claiming = ring(OTHER, new RingEntry(START, THIRD, 50, 0));
        channel.onGossip(gossip(claiming, Map.of()));
        assertEquals(SELF, ipam.estate.ring().owner(START));
        assertEquals(
                List.of(
                        new IpamStatus.ConflictText(
                                "00:00:00:00:00:02()",
                                "claims that 00:00:00:00:00:03() owns 10.32.0.0/25, which this host"
                                        + " owns",
                                List.of("10.32.0.0/25"))),
                ipam.allocator.status().conflicts());
        ipam.reachable.remove(OTHER);
        ipam.allocator.allocate("c2", UNIVERSE, true);
        assertEquals(
                "a decision about 10.32.0.0/25, which another peer claims: see weave ipam check",
                ipam.allocator.status().allocations().getFirst().reason());
        channel.onGossip(gossip(ring(OTHER), Map.of()));
        assertEquals(List.of(), ipam.allocator.status().conflicts());
        ipam.allocator.tick();
        assertEquals(List.of(), ipam.allocator.status().allocations());
    }

    @Test
    void shouldSayWhyRingsHaveNothingToDoWithEachOther() throws GossipException {
        AddressRange elsewhere = Cidr.parse("10.33.0.0/24").range();
        assertConflict(
                "has --ipalloc-range 10.33.0.0/24, we have 10.32.0.0/24",
                Ring.divided(elsewhere, OTHER, List.of(OTHER)));
        assertConflict(
                "has a ring seeded by [00:00:00:00:00:02, 00:00:00:00:00:03], but ours was seeded"
                        + " by [00:00:00:00:00:01, 00:00:00:00:00:02]",
                Ring.divided(UNIVERSE.range(), OTHER, List.of(OTHER, THIRD)),
                "10.32.0.0/25");
        assertConflict(
                "sent an inconsistent ring", ring(OTHER, new RingEntry(START, OTHER, 1, 300)));
    }

    private void assertConflict(String reason, Ring theirs, String... heldBack)
            throws GossipException {
        Ring before = ipam.estate.ring();
        channel.onGossip(gossip(theirs, Map.of()));
        assertEquals(before, ipam.estate.ring());
        assertEquals(
                List.of(
                        new IpamStatus.ConflictText(
                                "00:00:00:00:00:02()", reason, List.of(heldBack))),
                ipam.allocator.status().conflicts());
    }

    @Test
    void shouldTellItsRingToWhoeverHasNone() throws Exception {
        channel.onGossip(gossip(null, Map.of()));
        assertEquals(List.of(), ipam.sender.said, "nobody said who it was");
        channel.onBroadcast(OTHER, gossip(null, Map.of()));
        assertEquals(1, ipam.sender.said.size());
        RecordingSender.Said said = ipam.sender.said.getFirst();
        assertEquals(OTHER, said.to());
        assertEquals(IpamMessenger.RING_UPDATE, said.data()[0]);
        byte[] gob = Arrays.copyOfRange(said.data(), 1, said.data().length);
        assertEquals(ipam.estate.ring(), IpamCodec.decodeGossip(gob).ring());
    }

    @Test
    void shouldVoteWhenOneWhoDoesNotVoteWantsARing() throws GossipException {
        LoneAllocator voter = new LoneAllocator(IpamInit.parse("consensus=1"));
        voter.allocator.channel().onGossip(gossip(null, Map.of()));
        assertTrue(voter.estate.ring().isEmpty());
        voter.allocator.channel().onBroadcast(OTHER, gossip(null, Map.of()));
        assertEquals(Ring.divided(UNIVERSE.range(), SELF, List.of(SELF)), voter.estate.ring());
        LoneAllocator observer = new LoneAllocator(IpamInit.parse("observer"));
        observer.allocator.channel().onBroadcast(OTHER, gossip(null, Map.of()));
        assertTrue(observer.estate.ring().isEmpty());
        assertEquals(List.of(), observer.sender.said);
    }

    @Test
    void shouldEndTheConnectionOverWhichNonsenseComes() {
        byte[] noise = {1, 2, 3};
        assertThrows(GossipException.class, () -> channel.onGossip(noise));
        assertThrows(GossipException.class, () -> channel.onBroadcast(OTHER, noise));
        assertThrows(GossipException.class, () -> channel.onUnicast(OTHER, new byte[0]));
        assertThrows(GossipException.class, () -> channel.onUnicast(OTHER, new byte[] {0, 9}));
        assertThrows(GossipException.class, () -> channel.onUnicast(OTHER, new byte[] {1, 9}));
        assertThrows(GossipException.class, () -> channel.onUnicast(OTHER, new byte[] {2, 9}));
    }

    private String allocate(String ident) {
        return ipam.allocator.allocate(ident, UNIVERSE, true).join().toString();
    }

    /** The first ring as somebody has it, with other entries at some tokens. */
    private static Ring ring(PeerName teller, RingEntry... others) {
        List<RingEntry> entries =
                Ring.divided(UNIVERSE.range(), teller, List.of(SELF, OTHER)).entries().stream()
                        .map(entry ->
                                Arrays.stream(others)
                                        .filter(other -> other.token() == entry.token())
                                        .findFirst()
                                        .orElse(entry))
                        .toList();
        return new Ring(UNIVERSE.range(), teller, entries, List.of(SELF, OTHER));
    }

    private static byte[] gossip(Ring ring, Map<PeerName, String> nicknames) {
        return IpamCodec.encode(new IpamGossip(0, nicknames, null, ring));
    }
}
