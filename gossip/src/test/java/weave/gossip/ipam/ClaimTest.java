package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.ipam.LoneAllocator.OTHER;
import static weave.gossip.ipam.LoneAllocator.outcome;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Somebody wants this very address. */
class ClaimTest {
    private static final String OURS = "10.32.0.1/24";
    private static final String OTHERS = "10.32.0.200/24";
    private static final String OUTSIDE = "192.0.2.5/24";

    private final LoneAllocator ipam = new LoneAllocator();

    @Test
    void shouldHandOutNoAddressThatWasClaimed() {
        assertEquals("done", outcome(ipam.claim("c1", OURS)));
        assertEquals("done", outcome(ipam.claim("c1", OURS)), "again");
        assertEquals(
                "10.32.0.2/24",
                ipam.allocator.allocate("c2", LoneAllocator.UNIVERSE, true).join().toString());
        assertEquals(List.of(Cidr.parse(OURS)), ipam.allocator.all().get("c1"));
    }

    @Test
    void shouldRefuseAnAddressOfOursThatSomebodyHas() {
        ipam.claim("c1", OURS);
        assertEquals(
                "address 10.32.0.1/24 is already owned by c1", outcome(ipam.claim("c2", OURS)));
        assertEquals("done", outcome(ipam.claim(Claims.NO_CONTAINER, OURS)));
        ipam.claim(Claims.NO_CONTAINER, "10.32.0.7/24");
        assertEquals(
                "address 10.32.0.7/24 already in use", outcome(ipam.claim("c2", "10.32.0.7/24")));
        assertEquals(
                Map.of("c1", List.of(Cidr.parse(OURS)), "10.32.0.7", cidrs("10.32.0.7/24")),
                ipam.allocator.all());
    }

    @Test
    void shouldKeepTheOtherAddressesOfOneThatGivesOneBack() {
        ipam.claim("c1", OURS);
        ipam.claim("c1", OUTSIDE);
        assertEquals("done", outcome(ipam.allocator.release("c1", Cidr.parse(OURS).number())));
        assertEquals(Map.of("c1", cidrs(OUTSIDE)), ipam.allocator.all());
        assertEquals(Set.of("c1"), ipam.allocator.containers());
        assertEquals(List.of(), ipam.allocator.lookup("c1", LoneAllocator.UNIVERSE.range()));
        assertEquals(cidrs(OUTSIDE), ipam.allocator.lookup("c1", Cidr.parse(OUTSIDE).range()));
    }

    @Test
    void shouldGiveUpWhatNobodyWaitsForAnyMore() {
        CompletableFuture<Void> answer = ipam.claim("c1", OTHERS);
        ipam.allocator.containerDied("c1");
        assertTrue(answer.isCancelled());
        assertEquals(List.of(), ipam.allocator.status().claims());
        ipam.claim("c1", OTHERS).cancel(false);
        assertEquals(List.of(), ipam.allocator.status().claims());
    }

    @Test
    void shouldAskNobodyDuringARepair() {
        ipam.estate.gate().repairing(true);
        assertEquals("waiting", outcome(ipam.claim("c1", OTHERS)));
        assertEquals(List.of(), ipam.sender.said);
    }

    @Test
    void shouldNoteAnAddressOutsideOfItsRangeForOneAtATime() {
        assertEquals("done", outcome(ipam.claim("c1", OUTSIDE)));
        assertEquals("done", outcome(ipam.claim("c1", OUTSIDE)), "again");
        assertEquals(
                "address 192.0.2.5/24 already in use by c1", outcome(ipam.claim("c2", OUTSIDE)));
        assertEquals(Map.of("c1", cidrs(OUTSIDE)), ipam.allocator.all());
        ipam.allocator.containerDied("c1");
        assertEquals("done", outcome(ipam.claim("c2", OUTSIDE)));
        assertEquals(Map.of("c2", cidrs(OUTSIDE)), ipam.allocator.all());
    }

    @Test
    void shouldAskTheOwnerAndHeedItsDenial() throws Exception {
        CompletableFuture<Void> answer = ipam.claim("c1", OTHERS);
        AddressRange wanted = AddressRange.of(Cidr.parse(OTHERS).number());
        assertEquals(1, ipam.sender.said.size());
        assertEquals(OTHER, ipam.sender.said.getFirst().to());
        assertArrayEquals(message(0, wanted), ipam.sender.said.getFirst().data());
        assertEquals(
                List.of(
                        new IpamStatus.Waiting(
                                "c1", OTHERS, "the address from 00:00:00:00:00:02()")),
                ipam.allocator.status().claims());
        AddressRange another = AddressRange.of(wanted.end());
        ipam.allocator.channel().onUnicast(OTHER, message(2, another));
        assertEquals("waiting", outcome(answer));
        ipam.allocator.channel().onUnicast(OTHER, message(2, wanted));
        assertEquals(
                "address 10.32.0.200/24 is owned by other peer 00:00:00:00:00:02", outcome(answer));
        assertEquals(List.of(), ipam.allocator.status().claims());
    }

    @Test
    void shouldAnswerAtOnceAndGoOnTryingWhenThePatientCannotReachTheOwner() {
        ipam.reachable.remove(OTHER);
        CompletableFuture<Void> answer = ipam.allocator.claim("c1", Cidr.parse(OTHERS), true, true);
        assertEquals("done", outcome(answer));
        for (int i = 0; i < 10; i++) {
            ipam.allocator.tick();
        }
        assertEquals(
                "00:00:00:00:00:02(), which owns the address, to become reachable",
                ipam.allocator.status().claims().getFirst().reason());
        assertEquals(List.of(), ipam.sender.said);
        ipam.reachable.add(OTHER);
        ipam.allocator.tick();
        assertEquals(1, ipam.sender.said.size());
    }

    @Test
    void shouldAnswerOnlyThePatientWhenThereIsNoRingYet() {
        LoneAllocator voter = new LoneAllocator(IpamInit.parse("consensus"));
        CompletableFuture<Void> impatient = voter.claim("c1", OURS);
        assertEquals("waiting", outcome(impatient));
        assertEquals("done", outcome(voter.allocator.claim("c2", Cidr.parse(OTHERS), true, true)));
        assertEquals(
                List.of("the first ring: quorum 2, known 1", "the first ring: quorum 2, known 1"),
                voter.allocator.status().claims().stream()
                        .map(IpamStatus.Waiting::reason)
                        .toList());
    }

    private static List<Cidr> cidrs(String cidr) {
        return List.of(Cidr.parse(cidr));
    }

    private static byte[] message(int kind, AddressRange range) {
        byte[] gob = IpamCodec.encode(range);
        byte[] message = new byte[gob.length + 1];
        message[0] = (byte) kind;
        System.arraycopy(gob, 0, message, 1, gob.length);
        return message;
    }
}
