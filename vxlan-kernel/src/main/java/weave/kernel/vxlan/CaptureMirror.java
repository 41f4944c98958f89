package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_clone_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Label;

/**
 * Shows directly routed packets to a capture. They pass no interface of the host once their MACs
 * are restored, so the uplink's program sends a copy to the VXLAN device, whose program drops it.
 * The request expires by itself.
 *
 * <pre>
 *   | until, nanoseconds of the monotonic clock (8) | device (4) | 0 (4) |
 * </pre>
 */
public final class CaptureMirror {
    static final String MAP = "dr_mirror";
    static final int LENGTH = 16;
    private static final int UNTIL = 0;
    private static final int DEVICE = 8;
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private CaptureMirror() {}

    /**
     * Requests copies for the next 10 s; does nothing without direct routing.
     *
     * @param device the index of the VXLAN device
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static void request(String bridge, int device) {
        for (int id : Devices.mapsLeft(bridge).orElse(List.of())) {
            try (BpfMap map = BpfMap.ofId(id);
                    Arena arena = Arena.ofConfined()) {
                if (DatapathMaps.isMap(map.description(), MAP)) {
                    MemorySegment entry = arena.allocate(LENGTH, Long.BYTES);
                    entry.set(JAVA_LONG, UNTIL, System.nanoTime() + REQUEST_NANOS);
                    entry.set(JAVA_INT, DEVICE, device);
                    map.update(arena.allocate(JAVA_INT), entry);
                }
            }
        }
    }

    /** Refers to the map from the VXLAN device's program, where {@link #request} looks for it. */
    static void publish(BpfAssembler asm, RoutingMaps maps) {
        asm.loadMap(R2, maps.mirror());
    }

    /** Copies the packet whose context is in R6, if that is requested. Changes R0 to R5. */
    static void copy(BpfAssembler asm, RoutingMaps maps) {
        Label done = new Label("mirrored");
        asm.loadMapValue(R1, maps.mirror(), 0)
                .load32(R1, R1, DEVICE)
                .jumpIf(R1, EQUAL, 0, done)
                .call(BPF_FUNC_ktime_get_ns)
                .loadMapValue(R2, maps.mirror(), 0)
                .load64(R1, R2, UNTIL)
                .jumpIf(R0, GREATER, R1, done)
                .mov(R1, R6)
                .load32(R2, R2, DEVICE)
                .mov(R3, BpfConstants.BPF_F_INGRESS)
                .call(BPF_FUNC_clone_redirect)
                .label(done);
    }
}
