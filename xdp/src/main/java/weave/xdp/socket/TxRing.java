package weave.xdp.socket;

import weave.linux.xdp.XdpConstants;
import weave.linux.xdp.XdpDesc;

/**
 * The ring of frames to send, or pieces of frames: we produce, the kernel consumes. A slot is an
 * {@link XdpDesc}. A frame is sent only when all its pieces are handed over, and is ours again when
 * it comes out of the {@link CompletionRing}. If the ring {@link #needsWakeup}, {@link
 * XdpSocket#wakeTransmitter} wakes the kernel.
 */
public final class TxRing extends ProducerRing {
    /** The length of a slot in bytes. */
    static final int SLOT_LENGTH = (int) XdpDesc.SIZE;

    TxRing(RingMapping ring, FrameLoans loans) {
        super(ring, loans);
    }

    /** Adds a frame that is in one piece. To be called only while there is {@link #room}. */
    public void append(int offset, int length) {
        append(offset, length, 0);
    }

    /** Adds a piece of a frame that continues in the next one. */
    public void appendContinued(int offset, int length) {
        append(offset, length, XdpConstants.XDP_PKT_CONTD);
    }

    /** Adds a frame whose checksum the kernel is to compute, see {@link Umem#checksum}. */
    public void appendWithMetadata(int offset, int length) {
        append(offset, length, XdpConstants.XDP_TX_METADATA);
    }

    /** Returns the offset that was added {@code age} slots before the last one. */
    public int recentOffset(int age) {
        return (int) memory.getLong(recent(age, SLOT_LENGTH) + XdpDesc.ADDR_OFFSET);
    }

    private void append(int offset, int length, int options) {
        int slot = put(offset, SLOT_LENGTH);
        memory.putLong(slot + XdpDesc.ADDR_OFFSET, offset);
        memory.putInt(slot + XdpDesc.LEN_OFFSET, length);
        memory.putInt(slot + XdpDesc.OPTIONS_OFFSET, options);
    }
}
