package weave.core.engine;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.FrameMemory;
import weave.core.frame.GatherBatch;
import weave.core.frame.SegmentCutter;
import weave.core.frame.VnetHeader;
import weave.core.port.FramePort;
import weave.core.sleeve.IpFragmenter;
import weave.core.sleeve.Oversize;
import weave.core.sleeve.TooBigReply;
import weave.linux.call.CallState;

/**
 * Fragments and answers the frames that exceed a path's limit, on either overlay. Part of {@link
 * Transmitter}.
 */
final class OversizedFrames {
    private static final int ANSWER_OFFSET = 64;
    private static final int ANSWER_SLOT_LENGTH = 2048;

    private final IpFragmenter fragmenter = new IpFragmenter();
    private final FrameMemory segment = new FrameMemory(1, Limits.FRAME_SLOT_LENGTH);
    private final FrameMemory piece = new FrameMemory(1, Limits.FRAME_SLOT_LENGTH);
    private final FrameMemory answer = new FrameMemory(1, ANSWER_SLOT_LENGTH);
    private final GatherBatch answers = new GatherBatch(1);
    private final Transmitter transmitter;
    private final HandOver handOver;
    private final FramePort port;
    private final CallState state;
    private final DataplaneCounters counters;

    // The frame at hand.
    private long source;
    private long destination;
    private long hop;
    private boolean flooded;

    /** Holds its segments; {@code null} unless it is a GSO frame. */
    private SegmentCutter segments;

    OversizedFrames(AgentParts parts, Transmitter transmitter) {
        this.transmitter = transmitter;
        handOver = parts.fromEgress();
        port = parts.port();
        state = parts.egressState();
        counters = parts.counters();
    }

    /**
     * Describes the frame for the next {@link #handle}.
     *
     * @param cutter {@code null} unless it is a GSO frame
     */
    OversizedFrames of(long from, long to, long nextHop, boolean isFlooded, SegmentCutter cutter) {
        source = from;
        destination = to;
        hop = nextHop;
        flooded = isFlooded;
        segments = cutter;
        return this;
    }

    /**
     * Takes a frame that exceeds {@code provenMtu}. It causes an error only if it also exceeds
     * {@code mtu}, because its sender would remember a provisional value for minutes.
     *
     * @return false if the frame is still to be sent as it is
     */
    boolean handle(DirectBuffer buffer, int offset, int length, int provenMtu, int mtu) {
        int wireLength = segments == null ? length : segments.segmentLengthMax();
        int action = Oversize.decide(buffer, offset, wireLength, flooded);
        if (!Oversize.exceeds(wireLength, mtu)) {
            action &= Oversize.FRAGMENT;
        }
        if ((action & Oversize.FRAGMENT) != 0) {
            fragmentAll(buffer, offset, length, provenMtu);
        }
        if ((action & Oversize.ANSWER) != 0) {
            answer(buffer, offset, length, mtu);
        }
        if (action == Oversize.DROP) {
            counters.increment(DataplaneCounter.SEND_TOO_BIG);
        }
        return action != 0;
    }

    private void fragmentAll(DirectBuffer buffer, int offset, int length, int mtu) {
        if (segments == null) {
            fragment(buffer, offset, length, mtu);
            return;
        }
        for (int i = 0; i < segments.count(); i++) {
            segments.write(i, segment.buffer(), 0);
            if (Oversize.exceeds(segments.segmentLength(i), mtu)) {
                fragment(segment.buffer(), 0, segments.segmentLength(i), mtu);
            } else {
                send(segment.buffer(), segments.segmentLength(i));
            }
        }
    }

    private void fragment(DirectBuffer buffer, int offset, int length, int mtu) {
        int pieces = fragmenter.wrap(buffer, offset, length, mtu);
        counters.increment(
                pieces == 0 ? DataplaneCounter.SEND_TOO_BIG : DataplaneCounter.FRAMES_FRAGMENTED);
        for (int i = 0; i < pieces; i++) {
            send(piece.buffer(), fragmenter.write(i, piece.buffer(), 0));
        }
    }

    private void send(DirectBuffer buffer, int length) {
        transmitter.unchecked(source, destination, hop, buffer, 0, length);
    }

    /** The answer goes into the local port, or back through the mesh. */
    private void answer(DirectBuffer buffer, int offset, int length, int mtu) {
        MutableDirectBuffer to = answer.buffer();
        int written = TooBigReply.write(buffer, offset, length, mtu, to, ANSWER_OFFSET);
        if (written == 0) {
            counters.increment(DataplaneCounter.SEND_TOO_BIG);
            return;
        }
        counters.increment(DataplaneCounter.FRAMES_ANSWERED_TOO_BIG);
        if (source == transmitter.snapshot().self()) {
            VnetHeader.clear(to, ANSWER_OFFSET);
            answers.clear();
            answers.append(ANSWER_OFFSET, written);
            port.transmit(state, answer, answers);
            return;
        }
        sendBack(destination, source, written);
    }

    private void sendBack(long from, long asker, int length) {
        long back = transmitter.snapshot().nextHop(asker);
        if (handOver.isOwn(back)) {
            transmitter.unchecked(from, asker, back, answer.buffer(), ANSWER_OFFSET, length);
        } else if (!handOver.relay(from, asker, back, answer.buffer(), ANSWER_OFFSET, length)) {
            counters.increment(DataplaneCounter.HAND_OVER_OVERFLOW);
        }
    }

    void close() {
        segment.close();
        piece.close();
        answer.close();
    }
}
