package weave.kernel.vxlan;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.kernel.vxlan.device.Devices;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfMap;

/**
 * Shows directly routed packets to a capture. They pass no interface of the host once their MACs
 * are restored, so the uplink's program sends a copy to the VXLAN device, whose program drops it.
 * The request expires by itself.
 */
public final class CaptureMirror {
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
                if (DatapathMaps.isMap(map.description(), RoutingMaps.MIRROR_MAP)) {
                    MemorySegment entry = arena.allocate(RoutingMaps.MIRROR_LENGTH, Long.BYTES);
                    entry.set(
                            JAVA_LONG, RoutingMaps.MIRROR_UNTIL, System.nanoTime() + REQUEST_NANOS);
                    entry.set(JAVA_INT, RoutingMaps.MIRROR_DEVICE, device);
                    map.update(arena.allocate(JAVA_INT), entry);
                }
            }
        }
    }
}
