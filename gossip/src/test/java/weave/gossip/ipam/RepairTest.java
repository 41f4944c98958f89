package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.ipam.LoneAllocator.OTHER;
import static weave.gossip.ipam.LoneAllocator.SELF;
import static weave.gossip.ipam.LoneAllocator.UNIVERSE;
import static weave.gossip.ipam.LoneAllocator.outcome;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.gob.GobException;
import weave.gossip.testkit.VirtualLoop;

/** A peer that settles conflicts with another, whose messages the test writes. */
class RepairTest {
    private static final long HALF = UNIVERSE.start() + 128;
    private static final PeerName THIRD = new PeerName(3);

    private final LoneAllocator ipam = new LoneAllocator();
    private final VirtualLoop loop = new VirtualLoop();
    private final Repair repair = new Repair(ipam.allocator, ipam.estate, loop, new Random(1));

    @BeforeEach
    void begin() {
        repair.sender(ipam.sender);
        ipam.allocator.repair(repair);
    }

    @Test
    void shouldAskEverybodyAndGiveAllTheRingThatFollows() throws GobException {
        ipam.allocator.allocate("c1", UNIVERSE, true);
        CompletableFuture<RepairReport> answer = ipam.allocator.repair(false);
        RepairMessage question = said(0);
        assertEquals(RepairMessage.ASK, question.kind());
        assertTrue(question.freeze());
        assertTrue(ipam.estate.gate().isClosed());
        loop.runSeconds(1);
        assertEquals("waiting", outcome(answer));
        repair.onUnicast(OTHER, told(question.id(), ringWithThird(), List.of()));
        RepairReport report = answer.join();
        assertEquals(List.of("00:00:00:00:00:01(one)", "00:00:00:00:00:02()"), report.answered());
        assertEquals(List.of(), report.silent());
        assertEquals(1, report.changes().size(), report::toString);
        assertTrue(report.applied());
        RepairMessage order = said(1);
        assertEquals(RepairMessage.APPLY, order.kind());
        assertEquals(question.id(), order.id());
        assertEquals(THIRD, order.ring().owner(HALF));
        assertEquals(SELF, order.ring().owner(UNIVERSE.start()));
        assertEquals(order.ring().entries().getLast(), ipam.estate.ring().entries().getLast());
        assertFalse(ipam.estate.gate().isClosed());
    }

    @Test
    void shouldChangeNothingWhenOnlyAskedToLook() throws GobException {
        Ring before = ipam.estate.ring();
        CompletableFuture<RepairReport> answer = ipam.allocator.repair(true);
        assertFalse(said(0).freeze());
        assertFalse(ipam.estate.gate().isClosed());
        repair.onUnicast(OTHER, told(said(0).id() + 1, ringWithThird(), List.of()));
        assertEquals("waiting", outcome(answer), "that was the answer to another question");
        repair.onUnicast(OTHER, told(said(0).id(), ringWithThird(), List.of()));
        assertFalse(answer.join().applied());
        assertFalse(answer.join().isClean());
        assertEquals(before, ipam.estate.ring());
        assertEquals(1, ipam.sender.said.size());
    }

    @Test
    void shouldWaitSomeSecondsForTheSilent() {
        CompletableFuture<RepairReport> answer = ipam.allocator.repair(true);
        assertEquals(
                "a repair is in progress: try again in a few seconds",
                outcome(ipam.allocator.repair(true)));
        loop.runSeconds(2.9);
        assertEquals("waiting", outcome(answer));
        loop.runSeconds(0.2);
        assertEquals(List.of("00:00:00:00:00:02()"), answer.join().silent());
        assertTrue(answer.join().isClean());
        assertEquals("waiting", outcome(ipam.allocator.repair(true)), "the next one begins");
    }

    @Test
    void shouldCountWhatOneClaimsThatDoesNotAnswer() throws GossipException {
        Ring claiming = ringWithThird().transfer(SELF, OTHER);
        byte[] gossip = IpamCodec.encode(new IpamGossip(0, Map.of(), null, claiming));
        ipam.allocator.allocate("c1", UNIVERSE, true);
        ipam.allocator.channel().onGossip(gossip);
        assertEquals(1, ipam.allocator.status().conflicts().size());
        CompletableFuture<RepairReport> answer = ipam.allocator.repair(false);
        loop.runSeconds(3);
        assertTrue(answer.join().applied());
        assertEquals(SELF, ipam.estate.ring().owner(UNIVERSE.start() + 1), "it is in use");
        assertEquals(OTHER, ipam.estate.ring().owner(UNIVERSE.start() + 2));
        assertEquals(List.of(), ipam.allocator.status().conflicts());
    }

    @Test
    void shouldPassOnTheLastMessagesInOrderWhenANeighbourIsSlow() {
        GossipData all = repair.onBroadcast(OTHER, new byte[] {0}).orElseThrow();
        for (int i = 1; i < 20; i++) {
            all = all.merge(repair.onBroadcast(OTHER, new byte[] {(byte) i}).orElseThrow());
        }
        assertEquals(16, all.encode().size());
        assertEquals(4, all.encode().getFirst()[0]);
        assertEquals(19, all.encode().getLast()[0]);
    }

    @Test
    void shouldTellWhatItHasAndHoldStillUntilTheOrderComes() throws GobException {
        ipam.allocator.allocate("c1", UNIVERSE, true);
        Optional<?> passedOn = repair.onBroadcast(OTHER, message(RepairMessage.ASK, 7, true));
        assertTrue(passedOn.isPresent());
        RepairMessage answer = said(0);
        assertEquals(OTHER, ipam.sender.said.getFirst().to());
        assertEquals(RepairMessage.TELL, answer.kind());
        assertEquals(7, answer.id());
        assertEquals(ipam.estate.ring(), answer.ring());
        assertEquals(List.of(AddressRange.of(UNIVERSE.start() + 1)), answer.used());
        assertTrue(ipam.estate.gate().isClosed());
        loop.runSeconds(14.9);
        assertTrue(ipam.estate.gate().isClosed());
        loop.runSeconds(0.2);
        assertFalse(ipam.estate.gate().isClosed(), "there comes no order");
    }

    @Test
    void shouldTakeARingThatWasMadeOfWhatItTold() throws GobException {
        ipam.allocator.allocate("c1", UNIVERSE, true);
        repair.onBroadcast(OTHER, message(RepairMessage.ASK, 7, true));
        repair.onBroadcast(OTHER, order(7, ringOfOther()));
        assertEquals(OTHER, ipam.estate.ring().owner(UNIVERSE.start()));
        assertEquals(SELF, ipam.estate.ring().self());
        assertFalse(ipam.estate.gate().isClosed());
    }

    @Test
    void shouldRefuseARingThatTakesAddressesInUseUnasked() throws GobException {
        ipam.allocator.allocate("c1", UNIVERSE, true);
        Ring before = ipam.estate.ring();
        ipam.estate.gate().repairing(true);
        repair.onBroadcast(OTHER, order(8, ringOfOther()));
        assertEquals(before, ipam.estate.ring());
        assertFalse(ipam.estate.gate().isClosed());
        repair.onBroadcast(OTHER, order(8, ringWithThird()));
        assertEquals(THIRD, ipam.estate.ring().owner(HALF), "that one leaves them here");
    }

    @Test
    void shouldRefuseARingThatIsNoneForItsRange() throws GobException {
        Ring before = ipam.estate.ring();
        AddressRange elsewhere = Cidr.parse("10.33.0.0/24").range();
        repair.onBroadcast(OTHER, order(8, Ring.divided(elsewhere, OTHER, List.of(OTHER))));
        repair.onBroadcast(OTHER, order(8, Ring.empty(UNIVERSE.range(), OTHER)));
        RingEntry tooMuchFree = new RingEntry(UNIVERSE.start(), OTHER, 1, 257);
        repair.onBroadcast(OTHER, order(8, ringWithThird().with(List.of(tooMuchFree))));
        assertEquals(before, ipam.estate.ring());
    }

    @Test
    void shouldPassOnWhatItCannotRead() {
        byte[] noise = {1, 2, 3};
        assertTrue(repair.onBroadcast(OTHER, noise).isPresent());
        repair.onUnicast(OTHER, noise);
        assertEquals(List.of(), ipam.sender.said);
        assertNull(ipam.allocator.status().trouble());
    }

    /** The upper half is the third peer's, and newer than ours. */
    private static Ring ringWithThird() {
        return new Ring(
                UNIVERSE.range(),
                OTHER,
                List.of(
                        new RingEntry(UNIVERSE.start(), SELF, 0, 0),
                        new RingEntry(HALF, THIRD, 100, 0)),
                List.of(SELF, OTHER));
    }

    private static Ring ringOfOther() {
        return Ring.divided(UNIVERSE.range(), OTHER, List.of(OTHER));
    }

    private byte[] message(int kind, long id, boolean freeze) {
        return new RepairMessage(kind, id, freeze, OTHER, ipam.estate.ring(), List.of()).encode();
    }

    private static byte[] told(long id, Ring ring, List<AddressRange> used) {
        return new RepairMessage(RepairMessage.TELL, id, false, OTHER, ring, used).encode();
    }

    private static byte[] order(long id, Ring ring) {
        return new RepairMessage(RepairMessage.APPLY, id, false, OTHER, ring, List.of()).encode();
    }

    /** What was said as the given message, counted from 0. */
    private RepairMessage said(int index) throws GobException {
        return RepairMessage.decode(ipam.sender.said.get(index).data());
    }
}
