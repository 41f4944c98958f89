package weave.kernel.attach;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_PROG_QUERY;
import static weave.linux.bpf.BpfConstants.BPF_TCX_EGRESS;
import static weave.linux.bpf.BpfConstants.BPF_TCX_INGRESS;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.QueryAttr;
import weave.linux.call.BpfCall;
import weave.linux.call.CallState;

/**
 * Polls TCX hooks, whose changes the kernel does not announce, with one system call each and no
 * allocation. Used by one thread at a time, in the links' network namespace.
 */
public final class TcxReader {
    private static final int PROGRAMS_MAX = 64;

    /** The kernel writes newer fields of {@code union bpf_attr} whatever size the caller gives. */
    private static final int ATTRIBUTES_LENGTH = 256;

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private final CallState state = new CallState();
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment ids = arena.allocate(JAVA_INT, PROGRAMS_MAX);
    private final MemorySegment attributes = arena.allocate(ATTRIBUTES_LENGTH, Long.BYTES);

    public TcxReader() {
        QueryAttr.prog_ids(attributes, 0, ids.address());
    }

    /**
     * A hash of the programs at a hook and of their order; {@code -errno} if the link is gone or
     * the kernel has no TCX.
     */
    public long fingerprint(int linkIndex, boolean isIngress) {
        QueryAttr.target_fd(attributes, 0, linkIndex);
        QueryAttr.attach_type(attributes, 0, isIngress ? BPF_TCX_INGRESS : BPF_TCX_EGRESS);
        QueryAttr.prog_cnt(attributes, 0, PROGRAMS_MAX);
        long hash = BpfCall.bpf(state, BPF_PROG_QUERY, attributes.address(), ATTRIBUTES_LENGTH);
        int count = hash < 0 ? 0 : QueryAttr.prog_cnt(attributes, 0);
        for (int i = 0; i < count; i++) {
            hash = (hash + ids.getAtIndex(JAVA_INT, i)) * MULTIPLIER;
        }
        return hash;
    }
}
