package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobType;
import weave.gossip.gob.GobWriter;
import weave.testkit.Seed;

/** Compares the incremental calculations on a ring with those from scratch. */
class RingIndexTest {
    private static final PeerName SELF = LoneAllocator.SELF;
    private static final AddressRange UNIVERSE = LoneAllocator.UNIVERSE.range();

    private final Random random = new Random(Seed.next(RingIndexTest.class));

    @Test
    void shouldMatchAFullCalculationWhenEntriesChangeAtRandom() {
        RingIndex index = new RingIndex();
        GobType<Ring> incremental = IpamCodec.incrementalRing();
        SortedMap<Long, RingEntry> entries = new TreeMap<>();
        Ring ring = Ring.empty(UNIVERSE, SELF);
        for (int round = 0; round < 1000; round++) {
            Set<PeerName> former = ring.owners();
            entries.putAll(someEntries(random.nextInt(4)));
            entries.keySet().removeIf(_ -> random.nextInt(10) == 0);
            ring = ring.with(List.copyOf(entries.values()));
            former.removeAll(ring.owners());
            assertEquals(former, index.follow(ring));
            assertEquals(ring.owners(), index.owners());
            assertEquals(ring.ownedBy(SELF), ring.rangesAt(index.ownIndexes()));
            assertArrayEquals(
                    new GobWriter().write(IpamCodec.RING, ring).drain(), incremental.encode(ring));
        }
    }

    @Test
    void shouldKeepTheOrderOfTokensWhenEntriesAreAdded() {
        for (int round = 0; round < 500; round++) {
            SortedMap<Long, RingEntry> entries = someEntries(1 + random.nextInt(10));
            Ring ring = Ring.empty(UNIVERSE, SELF).with(List.copyOf(entries.values()));
            SortedMap<Long, RingEntry> added = someEntries(random.nextInt(10));
            entries.putAll(added);
            assertEquals(List.copyOf(entries.values()), ring.entriesWith(added));
        }
    }

    @Test
    void shouldKeepTheUsageRecordOfAPeerWithoutRangesWhenOwnersMultiply() {
        Estate estate = new LoneAllocator().estate;
        OwnUsage usage = new OwnUsage(estate, 1, () -> 0);
        estate.ring(dividedAmong(2, 4));
        usage.update();
        UsageRecord before = estate.published();
        estate.ring(dividedAmong(2, 20));
        usage.update();
        assertEquals(before, estate.published());
        estate.ring(dividedAmong(1, 20));
        usage.update();
        assertEquals(5, estate.published().rank());
    }

    private static Ring dividedAmong(int first, int last) {
        return Ring.divided(
                UNIVERSE,
                SELF,
                LongStream.rangeClosed(first, last).mapToObj(PeerName::new).toList());
    }

    private SortedMap<Long, RingEntry> someEntries(int count) {
        SortedMap<Long, RingEntry> entries = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            long token = UNIVERSE.start() + random.nextInt(30);
            entries.put(
                    token,
                    new RingEntry(
                            token, new PeerName(random.nextInt(1, 7)), random.nextInt(300), 0));
        }
        return entries;
    }
}
