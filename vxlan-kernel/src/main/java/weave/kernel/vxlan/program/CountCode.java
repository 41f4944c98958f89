package weave.kernel.vxlan.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;

import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code for {@link weave.core.fastdp.FrameCounts}. It counts segments, because GSO and GRO
 * give sender and receiver different packets. It expects the context in R6, and changes R0 to R5.
 */
final class CountCode {
    /** The shortest headers of a GSO packet: Ethernet, IPv4 and UDP. */
    private static final int HEADERS_MIN = 42;

    private CountCode() {}

    /** Counts a container's frame for the next hop to the peer with this short id. */
    static void sent(DatapathWriter out, Register destination) {
        String done = "sent counted";
        out.element(out.maps.peers(), destination, done);
        out.asm.load32(R3, R0, DatapathMaps.PEER_NEXT_HOP);
        out.element(out.maps.counts(), R3, done);
        // Without a count, round down here and up at the receiver, so that no loss is invented.
        segments(out.asm, false);
        add(out.asm, DatapathMaps.COUNT_SENT).label(done);
    }

    /** Counts a frame for the peer at which it entered the overlay. */
    static void received(DatapathWriter out, Register source) {
        String done = "received counted";
        out.element(out.maps.counts(), source, done);
        segments(out.asm, true);
        add(out.asm, DatapathMaps.COUNT_RECEIVED).load32(R2, R6, SkBuff.LEN_OFFSET);
        add(out.asm, DatapathMaps.COUNT_BYTES).label(done);
    }

    /** Loads the packet's number of segments into R2. */
    private static void segments(BpfAssembler asm, boolean roundsUp) {
        String done = "segments " + roundsUp;
        asm.mov(R2, 1)
                .load32(R3, R6, SkBuff.GSO_SIZE_OFFSET)
                .jumpIf(R3, EQUAL, 0, done)
                .load32(R2, R6, SkBuff.GSO_SEGS_OFFSET)
                .jumpIf(R2, NOT_EQUAL, 0, done)
                .load32(R2, R6, SkBuff.LEN_OFFSET);
        if (roundsUp) {
            asm.add(R2, R3).add(R2, -HEADERS_MIN - 1);
        }
        asm.div(R2, R3).label(done);
    }

    /** Adds R2 to a field of the entry in R0. */
    private static BpfAssembler add(BpfAssembler asm, int offset) {
        return asm.load64(R1, R0, offset).add(R1, R2).store64(R0, offset, R1);
    }
}
