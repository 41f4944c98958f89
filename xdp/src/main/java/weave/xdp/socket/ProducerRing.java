package weave.xdp.socket;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * A ring whose slots we fill and the kernel empties. The kernel gets what we have put in when we
 * call {@link #flush}.
 *
 * <pre>
 *       the kernel's next       ours
 *               v                v
 *   --+---------+----------------+---------------+---------+--
 *     | emptied |    waiting     |     room      | waiting |
 *   --+---------+----------------+---------------+---------+--
 * </pre>
 */
public abstract sealed class ProducerRing permits FillRing, TxRing {
    /** The memory that the slots are in. */
    final UnsafeBuffer memory;

    private final RingMapping ring;
    private final FrameLoans loans;
    private final int size;

    /** The index of the slot that we fill next. Only we write it. */
    private int producer;

    /** The kernel's index when we last read it. */
    private int consumerCached;

    ProducerRing(RingMapping ring, FrameLoans loans) {
        this.ring = ring;
        this.loans = loans;
        memory = ring.memory();
        size = ring.size();
        producer = ring.producerAcquire();
        consumerCached = ring.consumerAcquire();
    }

    /**
     * Returns how many slots can be filled now, at most {@code wanted}. It reads the kernel's index
     * only if the room known from the last reading is not enough.
     */
    public final int room(int wanted) {
        int room = size - (producer - consumerCached);
        if (room < wanted) {
            consumerCached = ring.consumerAcquire();
            room = size - (producer - consumerCached);
        }
        return Math.min(room, wanted);
    }

    /**
     * Lends a frame to the kernel and takes the next slot for it. Returns where the slot is in the
     * memory.
     */
    final int put(int offset, int slotLength) {
        assert producer - consumerCached != size : "full";
        loans.lend(offset);
        int slot = ring.slot(producer, slotLength);
        producer++;
        return slot;
    }

    /** Hands over to the kernel everything that was added. */
    public final void flush() {
        ring.producerRelease(producer);
    }

    /** The number of slots that the kernel has not taken yet. */
    public final int waiting() {
        consumerCached = ring.consumerAcquire();
        return producer - consumerCached;
    }

    /** The number of slots. */
    public final int size() {
        return size;
    }

    /** Returns where the slot is that was filled {@code age} slots before the last one. */
    final int recent(int age, int slotLength) {
        return ring.slot(producer - 1 - age, slotLength);
    }

    /** Tells whether the kernel sleeps and has to be woken. */
    public final boolean needsWakeup() {
        return ring.needsWakeup();
    }
}
