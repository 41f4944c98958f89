package weave.kernel.vxlan.device;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static weave.linux.bpf.BpfConstants.BPF_F_NO_PREALLOC;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_HASH;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_PROG_ARRAY;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import weave.kernel.link.Link;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.program.GuardCall;
import weave.kernel.vxlan.program.TapPrograms;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/**
 * Redirects the frames that user space carries between the containers' ports and the TAP, without
 * the bridge. Its map mirrors the bridge's forwarding database, so the bridge still learns, ages
 * and floods. Used by one thread.
 *
 * <pre>
 *   container ─ port program ─ tail call ─ weave_port_tap ─▶ TAP
 *   container ◀─ (policy program) ◀─────── program at the TAP's ingress
 * </pre>
 *
 * <p>Nothing of it outlives the daemon: the kernel empties the tail call's array and deletes the
 * TAP, and port programs then pass frames to the bridge.
 */
final class TapBypass implements MacMirror, AutoCloseable {
    /** Frames of further addresses cross the bridge. */
    static final int MACS_MAX = 16_384;

    private static final String CALLS = "wv_tap_call";
    private static final int ENTRY_LENGTH = 8;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment key = arena.allocate(JAVA_LONG);
    private final MemorySegment entry = arena.allocate(ENTRY_LENGTH, Long.BYTES);
    private final Set<Long> known = new HashSet<>();
    private final BpfMap calls =
            BpfMap.create(CALLS, BPF_MAP_TYPE_PROG_ARRAY, Integer.BYTES, Integer.BYTES, 1);
    private final BpfMap macs =
            BpfMap.create(
                    "wv_tap_macs",
                    BPF_MAP_TYPE_HASH,
                    DatapathMaps.MAC_LENGTH,
                    ENTRY_LENGTH,
                    MACS_MAX,
                    BPF_F_NO_PREALLOC);

    /**
     * Loads the programs and attaches one to the TAP. They pass everything on while the map is
     * empty.
     *
     * @throws LinuxException if the kernel refuses; it needs TCX
     */
    void attach(Link tap, GuestPrograms guests, GuardCall guard) {
        try (BpfProgram fromTap =
                        BpfProgram.load(
                                guests.programName(),
                                BPF_PROG_TYPE_SCHED_CLS,
                                TapPrograms.fromTap(macs, guard));
                BpfProgram toTap =
                        BpfProgram.load(
                                "weave_port_tap",
                                BPF_PROG_TYPE_SCHED_CLS,
                                TapPrograms.toTap(macs, guard))) {
            guests.attach(tap, PortHooks.HANDLE, fromTap, /* mayHaveFilters= */ false);
            key.set(JAVA_LONG, 0, 0);
            entry.set(JAVA_INT, 0, toTap.fd());
            calls.update(key.asSlice(0, Integer.BYTES), entry.asSlice(0, Integer.BYTES));
        }
    }

    /** The array that a port's program calls. */
    BpfMap calls() {
        return calls;
    }

    /** Whether a program is {@link TapPrograms#atPort}, which does nothing without its daemon. */
    static boolean isCallOnly(BpfProgram program) {
        List<Integer> maps = program.description().mapIds();
        if (maps.size() != 1) {
            return false;
        }
        try (BpfMap map = BpfMap.ofId(maps.getFirst())) {
            return map.description().name().equals(CALLS);
        }
    }

    @Override
    public void put(long mac, int kind, int linkIndex) {
        boolean needsBridge = kind == DatapathMaps.LOCAL_BRIDGE || kind == DatapathMaps.LOCAL_HOST;
        if (needsBridge || known.size() >= MACS_MAX && !known.contains(mac)) {
            remove(mac);
            return;
        }
        key.set(JAVA_LONG, 0, DatapathMaps.macKey(mac));
        entry.set(JAVA_INT, DatapathMaps.MAC_KIND, kind);
        entry.set(JAVA_INT, DatapathMaps.MAC_TARGET, linkIndex);
        try {
            macs.update(key, entry);
        } catch (LinuxException refused) {
            // An address that has moved must not keep its old entry.
            remove(mac);
            throw refused;
        }
        known.add(mac);
    }

    @Override
    public void remove(long mac) {
        if (known.remove(mac)) {
            key.set(JAVA_LONG, 0, DatapathMaps.macKey(mac));
            macs.delete(key);
        }
    }

    @Override
    public void retainAll(Set<Long> kept) {
        known.stream().filter(mac -> !kept.contains(mac)).toList().forEach(this::remove);
    }

    @Override
    public void close() {
        calls.close();
        macs.close();
        arena.close();
    }
}
