package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;

import java.lang.foreign.Arena;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code for GSO packets above 64 KB (BIG TCP), whose IP and UDP length fields are 0. It
 * expects the context in R6, and changes R0 to R5.
 */
public final class BigPackets {
    private static final int IP_LENGTH_MAX = 0xFFFF;

    /** The longest frame whose length, with the outer headers, fits in IPv4's field. */
    private static final int ENCAPSULATED_MAX =
            IP_LENGTH_MAX + Ethernet.HEADER_LENGTH - VxlanLayout.OVERHEAD;

    private BigPackets() {}

    /** Tells the programs whether this kernel accepts VXLAN packets without a length. */
    public static void allowInVxlan(DatapathMaps maps, boolean isAllowed) {
        try (Arena arena = Arena.ofConfined()) {
            maps.bigVxlan()
                    .update(
                            arena.allocate(JAVA_INT),
                            arena.allocateFrom(JAVA_INT, isAllowed ? 1 : 0));
        }
    }

    /** Jumps if the frame is too long for {@link DirectSending} on this kernel. */
    static void jumpIfTooLong(BpfAssembler asm, DatapathMaps maps, String tooLong) {
        Label fits = new Label("length fits");
        asm.load32(R1, R6, SkBuff.LEN_OFFSET)
                .jumpIf(R1, LESS_OR_EQUAL, ENCAPSULATED_MAX, fits)
                .loadMapValue(R1, maps.bigVxlan(), 0)
                .load32(R1, R1, 0)
                .jumpIf(R1, EQUAL, 0, tooLong)
                .label(fits);
    }

    /** Turns a length into the value of its 16-bit field. */
    static void toLengthField(BpfAssembler asm, Register length) {
        Label fits = new Label("field has room");
        asm.jumpIf(length, LESS_OR_EQUAL, IP_LENGTH_MAX, fits).mov(length, 0).label(fits);
    }

    /** Counts a frame for a neighbour if its IP packet exceeds 64 KB. */
    static void count(DatapathWriter out) {
        String done = "big packet counted";
        out.asm
                .load32(R2, R6, SkBuff.LEN_OFFSET)
                .jumpIf(R2, LESS_OR_EQUAL, Ethernet.HEADER_LENGTH + IP_LENGTH_MAX, done)
                .mov(R1, 0);
        out.count(out.maps.bigTraffic(), R1, DatapathMaps.SENT_FRAMES, done);
    }
}
