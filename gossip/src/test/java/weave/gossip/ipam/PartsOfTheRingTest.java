package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.ipam.LoneAllocator.OTHER;
import static weave.gossip.ipam.LoneAllocator.SELF;
import static weave.gossip.ipam.LoneAllocator.UNIVERSE;
import static weave.gossip.ipam.LoneAllocator.outcome;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobException;

/** How a peer comes by its part of the ring, and parts with it. */
class PartsOfTheRingTest {
    private static final int SPACE_REQUEST = 0;
    private static final int RING = 1;
    private static final int DENIED = 2;
    private static final PeerName THIRD = new PeerName(3);

    private final LoneAllocator ipam = new LoneAllocator();

    @Test
    void shouldGiveHalfOfWhatIsFreeToOneThatAsks() throws Exception {
        ask(UNIVERSE.range());
        AddressRange given = new AddressRange(UNIVERSE.start() + 64, UNIVERSE.start() + 128);
        assertEquals(2, ipam.sender.said.size());
        assertNull(ipam.sender.said.getFirst().to(), "everybody is told");
        assertEquals(OTHER, ipam.sender.said.getLast().to());
        assertEquals(OTHER, toldRing().owner(given.start()));
        assertEquals(OTHER, toldRing().owner(given.end() - 1));
        assertEquals(SELF, toldRing().owner(given.start() - 1));
        assertEquals(64, ipam.estate.space().freeCount());
    }

    @Test
    void shouldDenyWhatItHasNotAndTellWhoHas() throws Exception {
        ask(new AddressRange(UNIVERSE.start() + 128, UNIVERSE.range().end()));
        assertEquals(List.of(DENIED, RING), kinds());
        assertEquals(Ring.divided(UNIVERSE.range(), SELF, List.of(SELF, OTHER)), toldRing());
    }

    @Test
    void shouldNeitherGiveNorDenyDuringARepair() throws Exception {
        ipam.estate.gate().repairing(true);
        ask(UNIVERSE.range());
        assertEquals(List.of(RING), kinds());
        CompletableFuture<Cidr> answer = ipam.allocator.allocate("c1", UNIVERSE, true);
        assertEquals("an IPAM repair to finish", reason());
        assertEquals(List.of(RING), kinds(), "nobody is asked");
        ipam.estate.gate().repairing(false);
        ipam.allocator.tick();
        assertEquals("10.32.0.1/24", answer.join().toString());
    }

    @Test
    void shouldAskAnotherWhenItHasNothingLeftInTheSubnet() {
        Cidr upperHalf = Cidr.parse("10.32.0.128/25");
        CompletableFuture<Cidr> answer = ipam.allocator.allocate("c1", upperHalf, true);
        assertEquals("waiting", outcome(answer));
        assertEquals("address space from 00:00:00:00:00:02()", reason());
        assertEquals(List.of(SPACE_REQUEST), kinds());
        ipam.reachable.remove(OTHER);
        ipam.allocator.tick();
        assertEquals("address space owned by unreachable peers: 00:00:00:00:00:02()", reason());
        assertEquals(List.of(SPACE_REQUEST), kinds(), "nobody else is asked");
    }

    @Test
    void shouldNameAFewOfManyThatCannotBeReached() {
        List<PeerName> owners = new ArrayList<>();
        for (int peer = 2; peer <= 6; peer++) {
            owners.add(new PeerName(peer));
        }
        ipam.estate.ring(Ring.divided(UNIVERSE.range(), SELF, owners));
        ipam.reachable.clear();
        ipam.allocator.allocate("c1", UNIVERSE, true);
        String reason = reason();
        assertTrue(
                reason.startsWith(
                        "address space owned by unreachable peers: 00:00:00:00:00:02(), "),
                reason);
        assertTrue(reason.endsWith("(), 00:00:00:00:00:04() and 2 more"), reason);
    }

    @Test
    void shouldTellWhenThereIsARing() {
        assertEquals("done", outcome(ipam.allocator.prime()));
        LoneAllocator observer = new LoneAllocator(IpamInit.parse("observer"));
        CompletableFuture<Void> primed = observer.allocator.prime();
        assertEquals("waiting", outcome(primed));
        observer.estate.ring(Ring.divided(UNIVERSE.range(), SELF, List.of(OTHER)));
        observer.allocator.tick();
        assertEquals("done", outcome(primed));
    }

    @Test
    void shouldSayWhenAllAddressesOfASubnetAreInUse() {
        Cidr small = Cidr.parse("10.32.0.4/30");
        ipam.allocator.allocate("c1", small, true);
        ipam.allocator.allocate("c2", small, true);
        CompletableFuture<Cidr> third = ipam.allocator.allocate("c3", small, true);
        ipam.reachable.remove(OTHER);
        assertEquals("waiting", outcome(third));
        assertEquals("an address of 10.32.0.4/30 to become free: all are in use", reason());
        ipam.allocator.releaseAll("c1");
        ipam.allocator.tick();
        assertEquals("10.32.0.5/30", third.join().toString());
    }

    @Test
    void shouldRefuseASubnetOutsideOfItsRange() {
        assertEquals(
                "range 10.33.0.0/24 out of bounds: 10.32.0.0/24",
                outcome(ipam.allocator.allocate("c1", Cidr.parse("10.33.0.0/24"), true)));
    }

    @Test
    void shouldSayWhatThereIsNotToBeTakenBack() {
        assertEquals("Delete: no addresses for c1", outcome(ipam.allocator.releaseAll("c1")));
        long address = ipam.allocator.allocate("c1", UNIVERSE, true).join().number();
        assertEquals(
                "Free: address 10.32.0.2 not found for c1",
                outcome(ipam.allocator.release("c1", address + 1)));
        assertEquals("done", outcome(ipam.allocator.release("c1", address)));
        assertEquals(128, ipam.estate.space().freeCount());
    }

    @Test
    void shouldTakeOverTheAddressesOfAnotherOnly() {
        assertEquals(0, ipam.allocator.takeOver("nobody").join());
        assertEquals(0, ipam.allocator.takeOver("one").join(), "that is ourselves");
        assertEquals(0, ipam.allocator.takeOver(THIRD.toString()).join());
        assertEquals(List.of(), ipam.sender.said);
        assertEquals(128, ipam.allocator.takeOver(OTHER.toString()).join());
        assertEquals(1, ipam.sender.said.size());
        assertEquals(256, ipam.estate.space().freeCount());
    }

    @Test
    void shouldLeaveItsAddressesToAnotherWhenItGoes() throws Exception {
        ipam.allocator.allocate("c1", UNIVERSE, true);
        CompletableFuture<Cidr> waiting =
                ipam.allocator.allocate("c2", Cidr.parse("10.32.0.128/25"), true);
        ipam.sender.said.clear();
        assertEquals("done", outcome(ipam.allocator.shutDown()));
        assertTrue(waiting.isCancelled());
        assertEquals(1, ipam.sender.said.size());
        Ring told = IpamCodec.decodeGossip(ipam.sender.said.getFirst().data()).ring();
        assertEquals(List.of(), told.ownedBy(SELF));
        assertEquals(
                "this peer has left the mesh and transferred its address ranges: restart it",
                outcome(ipam.allocator.allocate("c3", UNIVERSE, true)));
        assertFalse(ipam.allocator.all().containsKey("c3"));
    }

    @Test
    void shouldPreferHeirsThatAreThere() {
        ipam.estate.nicknames().put(THIRD, "three");
        ipam.reachable.remove(OTHER);
        ipam.reachable.add(THIRD);
        ipam.allocator.shutDown();
        assertEquals(THIRD, ipam.estate.ring().owner(UNIVERSE.start()));
        assertEquals(OTHER, ipam.estate.ring().owner(UNIVERSE.start() + 128));
    }

    @Test
    void shouldLeaveToAnOwnerWhenNobodyIsThere() {
        ipam.estate.nicknames().put(THIRD, "three");
        ipam.reachable.clear();
        ipam.allocator.shutDown();
        assertEquals(OTHER, ipam.estate.ring().owner(UNIVERSE.start()));
    }

    private void ask(AddressRange wanted) throws Exception {
        byte[] gob = IpamCodec.encode(wanted);
        byte[] request = new byte[gob.length + 1];
        System.arraycopy(gob, 0, request, 1, gob.length);
        ipam.allocator.channel().onUnicast(OTHER, request);
    }

    private String reason() {
        return ipam.allocator.status().allocations().getFirst().reason();
    }

    /** Of what was said to one peer. */
    private List<Integer> kinds() {
        return ipam.sender.said.stream()
                .filter(said -> said.to() != null)
                .map(said -> (int) said.data()[0])
                .toList();
    }

    private Ring toldRing() throws GobException {
        byte[] message = ipam.sender.said.getLast().data();
        return IpamCodec.decodeGossip(Arrays.copyOfRange(message, 1, message.length)).ring();
    }
}
