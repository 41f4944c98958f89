package weave.gossip.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.testkit.VirtualLoop;

/** The limits of the buffer for entries of unknown peers. */
class EarlyEntriesTest {
    private static final Item FIRST = new Item(new PeerName(1));
    private static final Item SECOND = new Item(new PeerName(2));

    private final VirtualLoop loop = new VirtualLoop();
    private final Set<PeerName> known = new HashSet<>();
    private final List<Item> received = new ArrayList<>();
    private final EarlyEntries<Item> buffer =
            new EarlyEntries<>(loop, known::contains, received::addAll);

    private record Item(PeerName origin) implements SharedEntry<Item> {
        @Override
        public Object identity() {
            return origin;
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public long tombstone() {
            return 0;
        }

        @Override
        public Item withVersion(long newVersion) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Item deleted(long nowSeconds) {
            throw new UnsupportedOperationException();
        }
    }

    private void introduce(Item item) {
        known.add(item.origin());
        loop.run(2 * EarlyEntries.RETRY_NANOS);
    }

    @Test
    void shouldReleaseEachEntryOnceWhenItsOriginAppears() {
        buffer.hold(List.of(FIRST, SECOND), 100);
        loop.runSeconds(1);
        assertEquals(List.of(), received);

        introduce(SECOND);
        introduce(FIRST);

        assertEquals(List.of(SECOND, FIRST), received);
    }

    @Test
    void shouldHoldNothingWhenTheOriginIsKnown() {
        introduce(FIRST);
        buffer.hold(List.of(FIRST), EarlyEntries.BYTES_MAX);
        buffer.hold(List.of(SECOND), 100);

        introduce(SECOND);

        assertEquals(List.of(SECOND), received);
    }

    @Test
    void shouldDropAMessageWhenTheBufferIsFull() {
        buffer.hold(List.of(FIRST), EarlyEntries.BYTES_MAX);
        buffer.hold(List.of(SECOND), 1);

        introduce(SECOND);
        introduce(FIRST);

        assertEquals(List.of(FIRST), received);
    }

    @Test
    void shouldFreeTheSpaceWhenAnOriginStaysUnknown() {
        buffer.hold(List.of(FIRST), EarlyEntries.BYTES_MAX);
        loop.run(EarlyEntries.HOLD_NANOS + EarlyEntries.RETRY_NANOS);
        buffer.hold(List.of(SECOND), EarlyEntries.BYTES_MAX);

        introduce(FIRST);
        introduce(SECOND);

        assertEquals(List.of(SECOND), received);
    }
}
