package weave.kernel.attach;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_PROG_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_tail_call;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.Tcx;

/**
 * Moves a program forward at a TCX hook, so that it sees each frame exactly once meanwhile. The
 * kernel has no such operation, and refuses to attach one program twice. A second copy would
 * translate a frame twice, so two stubs tail-call the program instead: the front one marks the
 * frame, and the rear one skips marked frames.
 *
 * <pre>
 *   other, program  ─▶  other, rear  ─▶  front, other, rear  ─▶  front, other  ─▶  program, other
 * </pre>
 *
 * <p>The stubs have the program's name and maps, so that a successor adopts and replaces them if
 * this process dies in between. Until then they drop the frames.
 */
final class TcxMove implements AutoCloseable {
    /** The last word of {@code cb}, which none of the daemon's other programs uses. */
    private static final int MARK = SkBuff.CB_OFFSET + 4 * Integer.BYTES;

    private final BpfProgram program;
    private final int mark = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    private final BpfMap call =
            BpfMap.create("wa_moving", BPF_MAP_TYPE_PROG_ARRAY, Integer.BYTES, Integer.BYTES, 1);

    private TcxMove(BpfProgram program) {
        this.program = program;
    }

    /**
     * @param after the program that it is to follow; empty for the first place
     */
    static void move(
            BpfProgram program, int linkIndex, boolean isIngress, Optional<BpfProgram> after) {
        try (TcxMove move = new TcxMove(program);
                BpfProgram front = move.loadFront();
                BpfProgram rear = move.loadRear();
                Arena arena = Arena.ofConfined()) {
            move.call.update(arena.allocate(JAVA_INT), arena.allocateFrom(JAVA_INT, program.fd()));
            Tcx.replace(program, rear, linkIndex, isIngress);
            try {
                Tcx.insert(front, linkIndex, isIngress, after);
            } catch (RuntimeException refused) {
                Tcx.replace(rear, program, linkIndex, isIngress);
                throw refused;
            }
            try {
                Tcx.detach(rear, linkIndex, isIngress);
            } finally {
                Tcx.replace(front, program, linkIndex, isIngress);
            }
        }
    }

    private BpfProgram loadFront() {
        return loadStub(new BpfAssembler().mov(R2, mark).store32(R1, MARK, R2));
    }

    private BpfProgram loadRear() {
        return loadStub(
                new BpfAssembler()
                        .load32(R2, R1, MARK)
                        .jumpIf(R2, NOT_EQUAL, mark, "unmarked")
                        .mov(R0, TC_ACT_UNSPEC)
                        .exit()
                        .label("unmarked"));
    }

    private BpfProgram loadStub(BpfAssembler asm) {
        List<BpfMap> maps = new ArrayList<>();
        try {
            program.description().mapIds().forEach(id -> maps.add(BpfMap.ofId(id)));
            maps.forEach(map -> asm.loadMap(R2, map));
            asm.loadMap(R2, call).mov(R3, 0).call(BPF_FUNC_tail_call).mov(R0, TC_ACT_SHOT).exit();
            return BpfProgram.load(
                    program.description().name(), BPF_PROG_TYPE_SCHED_CLS, asm.assemble());
        } finally {
            maps.forEach(BpfMap::close);
        }
    }

    @Override
    public void close() {
        call.close();
    }
}
