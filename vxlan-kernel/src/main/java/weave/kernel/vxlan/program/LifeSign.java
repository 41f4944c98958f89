package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_F_INGRESS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_tail_call;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Register;

/**
 * By which the BPF programs know whether a daemon runs. It is an array of further programs for the
 * time while one does: the kernel empties such an array when no process has it open any more,
 * however the process has ended. On x86 that takes an RCU grace period for each tail call.
 */
final class LifeSign implements AutoCloseable {
    /** What is for the bridge goes in by its TAP. */
    static final int INTO_BRIDGE = 0;

    /** What leaves the bridge by the {@code StandIn} has left it by the TAP, too. */
    static final int FROM_STAND_IN = 1;

    /** A received frame goes to user space, by the {@link UpcallProgram}. */
    static final int UPCALL = 2;

    /** The response to a probe says that a daemon runs. */
    static final int PROBE_RESPONSE = 3;

    /** A container's frame for a neighbour that stands by goes on to the bridge. */
    static final int TO_SLEEVE = 4;

    /** The layout of the first array is released, so further programs are in a second one. */
    private static final int FIRST_LENGTH = 2;

    private final List<BpfProgram> programs;
    private final List<BpfMap> calls;

    LifeSign(DatapathMaps maps, int keyLength) {
        programs =
                List.of(
                        load("weave_to_tap", toTap(maps)),
                        load("weave_drop", returning(TC_ACT_SHOT)),
                        load("weave_upcall", UpcallProgram.assemble(maps, keyLength)),
                        load("weave_respond", ProbeCode.whileRunning(maps, keyLength)),
                        load("weave_pass", returning(TC_ACT_UNSPEC)));
        calls =
                List.of(
                        array("wv_alive", FIRST_LENGTH),
                        array("wv_alive_more", programs.size() - FIRST_LENGTH));
    }

    private static BpfMap array(String name, int length) {
        return BpfMap.create(
                name, BpfConstants.BPF_MAP_TYPE_PROG_ARRAY, Integer.BYTES, Integer.BYTES, length);
    }

    private static BpfProgram load(String name, BpfCode code) {
        return BpfProgram.load(name, BpfConstants.BPF_PROG_TYPE_SCHED_CLS, code);
    }

    private static BpfCode toTap(DatapathMaps maps) {
        return new BpfAssembler()
                .loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.BRIDGE_DEVICE)
                .mov(R2, BPF_F_INGRESS)
                .call(BPF_FUNC_redirect)
                .exit()
                .assemble();
    }

    private static BpfCode returning(int verdict) {
        return new BpfAssembler().mov(R0, verdict).exit().assemble();
    }

    /** Says from now on that a daemon runs. */
    void begin() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment key = arena.allocate(JAVA_INT);
            MemorySegment program = arena.allocate(JAVA_INT);
            for (int i = 0; i < programs.size(); i++) {
                key.set(JAVA_INT, 0, slotOf(i));
                program.set(JAVA_INT, 0, programs.get(i).fd());
                arrayOf(i).update(key, program);
            }
        }
    }

    /**
     * Ends a program with what is done while a daemon runs; if none does, the program goes on.
     * Changes R0 to R5.
     */
    void whileAlive(BpfAssembler asm, Register context, int what) {
        asm.mov(R1, context)
                .loadMap(R2, arrayOf(what))
                .mov(R3, slotOf(what))
                .call(BPF_FUNC_tail_call);
    }

    private BpfMap arrayOf(int what) {
        return what < FIRST_LENGTH ? calls.getFirst() : calls.getLast();
    }

    private static int slotOf(int what) {
        return what < FIRST_LENGTH ? what : what - FIRST_LENGTH;
    }

    @Override
    public void close() {
        calls.forEach(BpfMap::close);
        programs.forEach(BpfProgram::close);
    }
}
