package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_tail_call;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.kernel.endpoint.maps.PortHandover;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The tail call that hands a frame to the endpoint program, which delivers it into the container.
 * After {@link #begin} it falls through only when the daemon has ended; the caller then redirects
 * the frame to the port, where the same checks run. May be used by any thread.
 */
public final class GuardCall implements AutoCloseable {
    private final BpfMap calls =
            BpfMap.create(
                    "wv_guard",
                    BpfConstants.BPF_MAP_TYPE_PROG_ARRAY,
                    Integer.BYTES,
                    Integer.BYTES,
                    1);

    private boolean isSet;

    /** Sets the endpoint program. */
    public synchronized void to(BpfProgram guard) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment program = arena.allocate(JAVA_INT);
            program.set(JAVA_INT, 0, guard.fd());
            calls.update(arena.allocate(JAVA_INT), program);
        }
        isSet = true;
    }

    /**
     * Fills the call if it is still empty. Frames must not be returned by the {@code StandIn} while
     * a daemon runs: the bridge would learn their senders at a port that drops everything.
     */
    synchronized void begin() {
        if (!isSet) {
            toPort();
        }
    }

    /** Replaces the endpoint program by a redirect to the port. */
    public synchronized void toPort() {
        BpfCode code =
                new BpfAssembler()
                        .load32(R1, R1, PortHandover.PORT)
                        .mov(R2, 0)
                        .call(BPF_FUNC_redirect)
                        .exit()
                        .assemble();
        try (BpfProgram program =
                BpfProgram.load("weave_to_port", BpfConstants.BPF_PROG_TYPE_SCHED_CLS, code)) {
            to(program);
        }
    }

    /**
     * Fills in the {@link PortHandover} and makes the call. Changes R0 to R5.
     *
     * @param port holds the index of the container's port
     * @param bridgeEntry holds the value of {@link PortHandover#BRIDGE_ENTRY}
     */
    void assemble(BpfAssembler asm, Register context, Register port, Register bridgeEntry) {
        asm.store32(context, PortHandover.PORT, port)
                .store32(context, PortHandover.BRIDGE_ENTRY, bridgeEntry)
                .mov(R1, PortHandover.DIRECT)
                .store32(context, SkBuff.TC_INDEX_OFFSET, R1)
                .mov(R1, context)
                .loadMap(R2, calls)
                .mov(R3, 0)
                .call(BPF_FUNC_tail_call);
    }

    @Override
    public void close() {
        calls.close();
    }
}
