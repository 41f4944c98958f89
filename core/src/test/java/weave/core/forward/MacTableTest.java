package weave.core.forward;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.core.control.ForwardingSnapshot;
import weave.testkit.Allocation;
import weave.testkit.Seed;

class MacTableTest {
    private static final long MAC = 0x02_0000_0000_01L;
    private static final long PEER = 0x7A_0000_0000_0AL;

    private final MacTable table = new MacTable(1000);

    @Test
    void shouldAnswerNobodyWhenNothingWasLearned() {
        assertEquals(0, table.peerOf(MAC));
    }

    @Test
    void shouldFollowAnAddressWhenItMoves() {
        assertTrue(table.learn(MAC, PEER, 1));
        assertTrue(table.learn(MAC, PEER + 1, 2));
        assertEquals(PEER + 1, table.peerOf(MAC));
        assertEquals(1, table.size());
    }

    @Test
    void shouldKnowTheAddressOfAllZeros() {
        assertTrue(table.learn(0, PEER, 1));
        assertEquals(PEER, table.peerOf(0));
    }

    @Test
    void shouldNotLearnGroupAddresses() {
        assertFalse(table.learn(0x01_005E_0000_01L, PEER, 1));
        assertFalse(table.learn(0xFFFF_FFFF_FFFFL, PEER, 1));
        assertEquals(0, table.size());
    }

    @Test
    void shouldForgetWhatWasNotSeenForLong() {
        table.learn(MAC, PEER, 0);
        table.learn(MAC + 1, PEER, 50);
        assertEquals(0, table.forgetOlder(60, 60));
        assertEquals(1, table.forgetOlder(61, 60));
        assertEquals(0, table.peerOf(MAC));
        assertEquals(PEER, table.peerOf(MAC + 1));
    }

    @Test
    void shouldForgetPeersWhenTheyLeaveTheTopology() {
        table.learn(MAC, PEER, 0);
        table.learn(MAC + 1, PEER + 1, 0);
        ForwardingSnapshot snapshot =
                new ForwardingSnapshot.Builder(1, 1).route(PEER, PEER).build();
        assertEquals(1, table.forgetUnknown(snapshot));
        assertEquals(PEER, table.peerOf(MAC));
        assertEquals(0, table.peerOf(MAC + 1));
    }

    @Test
    void shouldHoldAsManyAsItIsMadeFor() {
        for (int i = 0; i < 1000; i++) {
            assertTrue(table.learn(MAC + i, PEER + i, i));
        }
        for (int i = 0; i < 1000; i++) {
            assertEquals(PEER + i, table.peerOf(MAC + i));
            assertEquals(PEER + i, table.peerOf(MAC + i, 1000, 1000 - i));
            assertEquals(0, table.peerOf(MAC + i, 1000, 999 - i), "too long ago");
        }
    }

    @Test
    void shouldForgetAnAddressWhereverItStands() {
        MacTable small = new MacTable(16);
        ForwardingSnapshot nobody = new ForwardingSnapshot.Builder(1, 1).build();
        for (int i = 0; i < 1000; i++) {
            small.learn(MAC + i, PEER, i);
            assertEquals(1, small.forgetOlder(i + 2, 1));
            small.learn(MAC + i, PEER, i);
            assertEquals(1, small.forgetUnknown(nobody));
            assertEquals(0, small.peerOf(MAC + i));
        }
    }

    @Test
    void shouldRenewTheTimeOfABusyAddressOncePerMillisecond() {
        assertTrue(table.learn(MAC, PEER, 5));
        assertTrue(table.learn(MAC, PEER, 1_000_004));
        assertEquals(5, table.seenNanos(MAC));
        assertTrue(table.learn(MAC, PEER, 1_000_005));
        assertEquals(1_000_005, table.seenNanos(MAC));
    }

    @Test
    void shouldShowEachAddressOnceWhenAllSlotsAreLookedAt() {
        Map<Long, Long> peers = new HashMap<>();
        Map<Long, Long> shown = new HashMap<>();
        for (int i = 0; i < 1000; i++) {
            table.learn(MAC + i, PEER + i, 7 + i);
            peers.put(MAC + i, PEER + i);
        }
        for (int slot = 0; slot < table.slots(); slot++) {
            if (table.peerAt(slot) != 0) {
                shown.put(table.macAt(slot), table.peerAt(slot));
                assertEquals(table.seenNanos(table.macAt(slot)), table.seenNanosAt(slot));
            }
        }
        assertEquals(peers, shown);
    }

    @Test
    void shouldVisitEveryTakenSlotWhenEmptyBlocksAreSkipped() {
        Random random = new Random(Seed.next(MacTableTest.class));
        for (int sizeMax : new int[] {1, 40, 5_000}) {
            MacTable scanned = new MacTable(sizeMax);
            for (int i = 0; i < 200; i++) {
                scanned.learnAlways(random.nextLong(1L << 40), PEER, i);
                scanned.forgetOlder(i, 100);
                assertArrayEquals(
                        IntStream.range(0, scanned.slots())
                                .filter(slot -> scanned.peerAt(slot) != 0)
                                .toArray(),
                        IntStream.iterate(
                                        scanned.nextTakenSlot(0),
                                        slot -> slot >= 0,
                                        slot -> scanned.nextTakenSlot(slot + 1))
                                .toArray());
            }
        }
    }

    @Test
    void shouldFindAddressesThatFollowOneAnotherInFewSteps() {
        for (int size : new int[] {16, 1000, 1024}) {
            MacTable full = new MacTable(size);
            for (int i = 0; i < size; i++) {
                full.learn(MAC + i, PEER, 0);
            }
            int chain = 0;
            int longest = 0;
            for (int slot = 0; slot < full.slots(); slot++) {
                chain = full.peerAt(slot) == 0 ? 0 : chain + 1;
                longest = Math.max(longest, chain);
            }
            assertTrue(longest < 16, longest + " of " + size);
            assertTrue(full.slots() < 4 * size, "nor is much memory wasted");
        }
    }

    @Test
    void shouldRefuseMoreThanItHolds() {
        MacTable small = new MacTable(10);
        for (int i = 0; i < 10; i++) {
            assertTrue(small.learn(i * 2L, PEER, 0));
        }
        assertFalse(small.learn(100, PEER, 0));
        assertEquals(0, small.peerOf(100));
        small.forget(0);
        assertTrue(small.learn(100, PEER, 0));
        assertEquals(PEER, small.peerOf(100));
    }

    @Test
    void shouldAgreeWithAMapAfterManyRandomOperations() {
        Random random = new Random(Seed.next(MacTableTest.class));
        Map<Long, Long> model = new HashMap<>();
        int rounds = Seed.rounds(200_000);
        for (int i = 0; i < rounds; i++) {
            long mac = random.nextInt(1500) * 2L;
            if (random.nextInt(3) > 0) {
                long peer = 1L + random.nextInt(5);
                if (table.learn(mac, peer, i)) {
                    model.put(mac, peer);
                }
            } else {
                table.forget(mac);
                model.remove(mac);
            }
            long asked = random.nextInt(1500) * 2L;
            assertEquals(model.getOrDefault(asked, 0L), table.peerOf(asked));
            assertEquals(model.size(), table.size());
        }
    }

    @Test
    void shouldNotSlowDownWhenAddressesComeAndGo() {
        // A container that invents addresses must not fill the chains with what was forgotten.
        for (int round = 0; round < 200; round++) {
            for (int i = 0; i < 1000; i++) {
                table.learn((round * 1000L + i) * 2, PEER, round);
            }
            table.forgetOlder(round + 2, 1);
        }
        assertEquals(0, table.size());
        for (int slot = 0; slot < table.slots(); slot++) {
            assertEquals(0, table.peerAt(slot));
            assertEquals(0, table.macAt(slot), "the end of a chain, for who looks for another");
        }
        assertEquals(0, table.peerOf(424_242));
    }

    @Test
    void shouldHaveThePeerWithTheMostAddressesMakeRoom() {
        int own = 200;
        int sizeMax = 4096;
        int flood = Seed.rounds(200_000);
        MacTable full = new MacTable(sizeMax);
        for (int i = 0; i < own; i++) {
            full.learn(i * 2L, PEER + i % 20, 0);
        }
        for (int i = 0; i < flood; i++) {
            full.learnAlways(MAC + i * 2L, PEER + 99, 1 + i);
        }
        assertEquals(sizeMax, full.size());
        for (int i = 0; i < own; i++) {
            assertEquals(PEER + i % 20, full.peerOf(i * 2L), "others lose nothing");
        }
        int newest = 0;
        for (int i = flood - sizeMax / 2; i < flood; i++) {
            newest += full.peerOf(MAC + i * 2L) == PEER + 99 ? 1 : 0;
        }
        assertTrue(newest > sizeMax / 2 * 9 / 10, newest + " of its newest are known");
        full.learnAlways(7 * 2_000_001L * 2, PEER + 1, flood);
        assertEquals(PEER + 1, full.peerOf(7 * 2_000_001L * 2), "others can still learn");
        int forgotten = 0;
        int emptied = 0;
        for (int slot = 0; slot < full.slots(); slot++) {
            forgotten += full.peerAt(slot) == 0 && full.macAt(slot) != 0 ? 1 : 0;
            emptied += full.peerAt(slot) == 0 ? 1 : 0;
        }
        assertEquals(0, forgotten, "slots that make chains longer");
        assertEquals(full.slots() - sizeMax, emptied);
    }

    @Test
    void shouldAgreeWithAMapWhenFullAllTheTime() {
        Random random = new Random(Seed.next(MacTableTest.class));
        MacTable small = new MacTable(100);
        Map<Long, Long> last = new HashMap<>();
        Map<Long, Long> seenNanos = new HashMap<>();
        int rounds = Seed.rounds(100_000);
        for (int i = 0; i < rounds; i++) {
            long mac = random.nextInt(1000) * 2L;
            long peer = 1L + random.nextInt(5);
            small.learnAlways(mac, peer, i * 1_000_000L);
            last.put(mac, peer);
            seenNanos.put(mac, i * 1_000_000L);
            assertEquals(peer, small.peerOf(mac));
            if (random.nextInt(10) == 0) {
                small.forget(random.nextInt(1000) * 2L);
            }
            long asked = random.nextInt(1000) * 2L;
            long found = small.peerOf(asked);
            assertTrue(found == 0 || found == last.get(asked), "an old answer");
            assertTrue(found == 0 || small.seenNanos(asked) == seenNanos.get(asked), "an old time");
            int known = 0;
            for (int slot = 0; slot < small.slots() && i % 100 == 0; slot++) {
                if (small.peerAt(slot) != 0) {
                    known++;
                    assertEquals(small.peerAt(slot), small.peerOf(small.macAt(slot)));
                }
            }
            assertTrue(i % 100 != 0 || known == small.size());
        }
    }

    @Test
    void shouldNeverGiveAReaderAPeerOfAnotherAddress() throws InterruptedException {
        MacTable small = new MacTable(8);
        AtomicBoolean done = new AtomicBoolean();
        AtomicReference<String> wrong = new AtomicReference<>();
        Thread reader =
                new Thread(() -> {
                    while (!done.get()) {
                        for (long mac = 2; mac < 64; mac += 2) {
                            long peer = small.peerOf(mac);
                            if (peer != 0 && peer != mac) {
                                wrong.set(mac + " at " + peer);
                            }
                        }
                    }
                });
        reader.start();
        Random random = new Random(Seed.next(MacTableTest.class));
        int rounds = Seed.rounds(500_000);
        for (int i = 0; i < rounds; i++) {
            long mac = 2 + 2L * random.nextInt(31);
            if (random.nextBoolean()) {
                small.learn(mac, mac, i);
            } else {
                small.forget(mac);
            }
        }
        done.set(true);
        reader.join();
        assertEquals(null, wrong.get());
    }

    @Test
    void shouldNotAllocateWhenLearningAndAsking() {
        Random random = new Random(1);
        assertEquals(0, allocated(random, mac -> table.learnAlways(mac, PEER, mac)));
        assertEquals(
                0,
                allocated(
                        random,
                        mac -> {
                            table.learn(mac, PEER, mac);
                            table.peerOf(mac);
                            table.forget(mac);
                        }));
    }

    private static long allocated(Random random, LongConsumer use) {
        return Allocation.bytes(50_000, () -> use.accept(random.nextInt(4000) * 2L));
    }
}
