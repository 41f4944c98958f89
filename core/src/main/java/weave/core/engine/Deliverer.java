package weave.core.engine;

import org.agrona.MutableDirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameMemory;
import weave.core.frame.GatherBatch;
import weave.core.frame.PartialChecksum;
import weave.core.frame.SegmentJoiner;
import weave.core.frame.VlanTags;
import weave.core.frame.VnetHeader;
import weave.core.port.FramePort;
import weave.core.sleeve.IpFragmenter;
import weave.core.sleeve.TooBigReply;
import weave.linux.call.CallState;

/**
 * Hands arriving frames to the local port: the last step of ingress.
 *
 * <p>Containers behind other peers may have a larger MTU than ours, up to 65,535 behind Weave Net
 * without its fast datapath, and a bridge silently drops what exceeds the MTU of a port. So longer
 * frames are fragmented or answered here.
 */
final class Deliverer {
    private static final int PIECES_MAX = 2048;
    private static final int SCRATCH_OFFSET = 64;

    private final GatherBatch batch = new GatherBatch(PIECES_MAX);
    private final GatherBatch single = new GatherBatch(1);
    private final SegmentJoiner joiner;
    private final FrameMemory scratch = new FrameMemory(1, Limits.FRAME_SLOT_LENGTH);
    private final IpFragmenter fragmenter = new IpFragmenter();
    private final FramePort port;
    private final FrameMemory memory;
    private final MutableDirectBuffer buffer;
    private final boolean joins;
    private final CallState state;
    private final DataplaneCounters counters;
    private int mtu;

    /**
     * @param memory where arriving frames lie
     * @param joins whether segments that follow on each other are joined
     */
    Deliverer(
            FramePort port,
            FrameMemory memory,
            boolean joins,
            CallState state,
            DataplaneCounters counters) {
        this.port = port;
        this.memory = memory;
        this.joins = joins;
        this.state = state;
        this.counters = counters;
        buffer = memory.buffer();
        joiner = new SegmentJoiner(port.takesUdpSuperFrames());
    }

    /** Begins a duty cycle, with the MTU of the containers on the local bridge. */
    void begin(int localMtu) {
        mtu = localMtu;
    }

    /**
     * Adds a frame to those that {@link #flush} hands over. If it is the next segment of the same
     * TCP stream or UDP flow, it is joined to the frame before it. Otherwise a vnet header takes
     * the place of the record's header, which has been read.
     *
     * @param partial whether its TCP checksum has been left to us
     * @return false if that is said of a frame that has no such checksum; it is dropped then
     */
    boolean append(int offset, int length, boolean partial) {
        if (batch.isFull()) {
            flush();
        }
        if (extend(offset, length, partial)) {
            return true;
        }
        joiner.close();
        VnetHeader.clear(buffer, offset);
        if (partial && !joiner.describePartial(buffer, offset, length)) {
            return false;
        }
        batch.append(offset, length);
        if (joins) {
            joiner.begin(buffer, offset, length, partial);
        }
        return true;
    }

    /**
     * Joins a frame to the one before it if it is the next segment of the same flow.
     *
     * @return false if it is not; nothing has changed then
     */
    boolean extend(int offset, int length, boolean partial) {
        if (batch.isFull() || !joiner.isOpen() || !joiner.extend(offset, length, partial)) {
            return false;
        }
        int headers = joiner.headersLength();
        batch.extend(offset + headers, length - headers);
        return true;
    }

    /**
     * Completes a TCP checksum that has been left to us, because the frame goes further or in
     * pieces.
     *
     * @return false if the frame has no such checksum
     */
    boolean complete(int offset, int length) {
        joiner.close();
        return joiner.describePartial(buffer, offset, length)
                && PartialChecksum.complete(buffer, offset, length);
    }

    /** Whether the containers here receive a frame. VLAN tags do not count against their MTU. */
    boolean fits(int offset, int length) {
        return !isTooBig(length) || length <= mtu + VlanTags.headerLength(buffer, offset, length);
    }

    /** Whether an untagged frame exceeds what the containers here receive. */
    boolean isTooBig(int length) {
        return length > mtu + Ethernet.HEADER_LENGTH;
    }

    /** Fragments a frame that is too big and delivers the pieces; returns false if it cannot. */
    boolean appendInPieces(int offset, int length) {
        int pieces = fragmenter.wrap(buffer, offset, length, mtu);
        flush();
        for (int i = 0; i < pieces; i++) {
            int written = fragmenter.write(i, scratch.buffer(), SCRATCH_OFFSET);
            VnetHeader.clear(scratch.buffer(), SCRATCH_OFFSET);
            single.clear();
            single.append(SCRATCH_OFFSET, written);
            transmit(scratch, single);
        }
        return pieces > 0;
    }

    /**
     * Writes the answer to a frame that is too big, and returns the answer's length; 0 if there is
     * none, as for what is not IP.
     */
    int writeAnswer(int offset, int length) {
        return TooBigReply.write(buffer, offset, length, mtu, scratch.buffer(), SCRATCH_OFFSET);
    }

    /** Where {@link #writeAnswer} wrote. */
    MutableDirectBuffer answerBuffer() {
        return scratch.buffer();
    }

    int answerOffset() {
        return SCRATCH_OFFSET;
    }

    /** Hands all appended frames to the local port. */
    void flush() {
        joiner.close();
        if (batch.count() > 0) {
            transmit(memory, batch);
            batch.clear();
        }
    }

    private void transmit(FrameMemory from, GatherBatch frames) {
        int taken = port.transmit(state, from, frames);
        counters.add(DataplaneCounter.FRAMES_INJECTED, taken);
        counters.add(DataplaneCounter.BYTES_INJECTED, frames.bytes());
        if (taken < frames.count()) {
            counters.add(DataplaneCounter.INJECT_REFUSED, frames.count() - taken);
        }
    }

    void close() {
        scratch.close();
    }
}
