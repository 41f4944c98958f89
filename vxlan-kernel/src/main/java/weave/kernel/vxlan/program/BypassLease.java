package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;

import java.lang.foreign.Arena;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Register;

/**
 * Ends the bypass when no daemon has watched the netfilter rules for some seconds. Connections that
 * the endpoint programs know to have begun past the bridge keep their path; all other frames cross
 * it, and VXLAN passes the host's IP stack.
 */
public final class BypassLease {
    private BypassLease() {}

    public static void renew(DatapathMaps maps, int seconds) {
        try (Arena arena = Arena.ofConfined()) {
            int expires = Clock.now() + Clock.ticks(seconds);
            maps.lease().update(arena.allocate(JAVA_INT), arena.allocateFrom(JAVA_INT, expires));
        }
    }

    /** Changes R0 to R5. */
    static void jumpIfValid(BpfAssembler asm, DatapathMaps maps, Label valid) {
        asm.call(maps.clock())
                .shiftRight(R0, Clock.SHIFT)
                .loadMapValue(R1, maps.lease(), 0)
                .load32(R1, R1, 0)
                .jumpIf32(R1, GREATER, R0, valid);
    }

    /** Turns the kind of a local MAC into the one that it has after the lease. Changes R0 to R5. */
    static void restrict(BpfAssembler asm, DatapathMaps maps, Register kind) {
        Label guarded = new Label("port has the endpoint programs");
        Label done = new Label("kind restricted");
        asm.jumpIf(kind, EQUAL, DatapathMaps.LOCAL_TRACKED, done);
        jumpIfValid(asm, maps, done);
        asm.jumpIf(kind, EQUAL, DatapathMaps.LOCAL_GUARDED, guarded)
                .mov(kind, DatapathMaps.LOCAL_BRIDGE)
                .jump(done)
                .label(guarded)
                .mov(kind, DatapathMaps.LOCAL_TRACKED)
                .label(done);
    }
}
