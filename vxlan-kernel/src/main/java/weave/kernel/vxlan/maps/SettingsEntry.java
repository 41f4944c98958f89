package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfMap;

/**
 * The settings that the programs read: who we are, and by which devices frames go to user space.
 * Used by one thread.
 */
public final class SettingsEntry implements AutoCloseable {
    private final Arena arena = Arena.ofShared();
    private final MemorySegment key = arena.allocate(JAVA_INT);
    private final MemorySegment value = arena.allocate(DatapathMaps.SETTINGS_LENGTH, Long.BYTES);
    private final BpfMap map;

    /** Begins with the settings that a predecessor has left. */
    public SettingsEntry(BpfMap map) {
        this.map = map;
        map.lookup(key, value);
    }

    /**
     * @param upcallTap the index of the device for frames from neighbours
     * @param bridgeTap the index of the device for frames from the bridge
     */
    public void devices(int upcallTap, int bridgeTap) {
        value.set(JAVA_INT, DatapathMaps.UPCALL_DEVICE, upcallTap);
        value.set(JAVA_INT, DatapathMaps.BRIDGE_DEVICE, bridgeTap);
        map.update(key, value);
    }

    /** Sets our own short id. It is written only if it has changed. */
    public void self(int shortId) {
        if (value.get(JAVA_INT, DatapathMaps.SELF) != shortId) {
            value.set(JAVA_INT, DatapathMaps.SELF, shortId);
            map.update(key, value);
        }
    }

    /** Returns the UDP port of the plain device; 0 if there is none. */
    public int plainPort() {
        return value.get(JAVA_INT, DatapathMaps.PLAIN_PORT);
    }

    public void plainPort(int port) {
        value.set(JAVA_INT, DatapathMaps.PLAIN_PORT, port);
        map.update(key, value);
    }

    @Override
    public void close() {
        arena.close();
    }
}
