package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import weave.linux.bpf.BpfMap;

/**
 * The way to each {@link weave.core.fastdp.LostPeer}, which stays when frames to it are suspended.
 * It is in a map, so that the programs accept the peer's probe responses, and the next daemon goes
 * on probing. The entries of other peers hold only the two names, by which the next daemon can drop
 * a peer. Used by one thread.
 *
 * <pre>
 *   | index of the next hop, or 0 (4) | its UDP port (4) | peer name (8) | next hop's name (8) |
 * </pre>
 */
public final class LostEntries {
    public static final int HOP = 0;
    static final int LENGTH = 24;

    private static final int UDP_PORT = 4;
    private static final int NAME = 8;
    private static final int HOP_NAME = 16;
    private static final Entry EMPTY = new Entry(0, 0, 0, 0);

    private final BpfMap map;
    private final MemorySegment key;
    private final MemorySegment value;
    private final Map<Integer, Entry> byShortId = new TreeMap<>();
    private final Entry[] names = new Entry[DatapathMaps.PEERS];

    /**
     * @param hop the index of the next hop, which is not reused while an entry has it
     * @param hopName the next hop's peer name; the peer's own if that is not known
     */
    public record Entry(long name, int hop, long hopName, int udpPort) {}

    /** Reads a predecessor's entries. */
    LostEntries(DatapathMaps maps, Arena arena) {
        map = maps.lost();
        key = arena.allocate(JAVA_INT);
        value = arena.allocate(LENGTH, Long.BYTES);
        for (int shortId = 0; shortId < DatapathMaps.PEERS; shortId++) {
            key.set(JAVA_INT, 0, shortId);
            map.lookup(key, value);
            long name = value.get(JAVA_LONG, NAME);
            long hopName = value.get(JAVA_LONG, HOP_NAME);
            int hop = value.get(JAVA_INT, HOP);
            names[shortId] = name == 0 ? EMPTY : new Entry(name, 0, hopName, 0);
            if (hop != 0) {
                byShortId.put(
                        shortId, new Entry(name, hop, hopName, value.get(JAVA_INT, UDP_PORT)));
            }
        }
    }

    /** Records whose short id this is, and to which neighbour its frames go. */
    void setNames(int shortId, long name, long hopName) {
        if (names[shortId].name() != name || names[shortId].hopName() != hopName) {
            names[shortId] = new Entry(name, 0, hopName, 0);
            if (!byShortId.containsKey(shortId)) {
                write(shortId, names[shortId]);
            }
        }
    }

    /** The last {@link #setNames} of any daemon, as an entry without a hop; 0 for no name. */
    public Entry namesOf(int shortId) {
        return names[shortId];
    }

    /** A copy of the entries, by short id. */
    public Map<Integer, Entry> all() {
        return new TreeMap<>(byShortId);
    }

    /** {@code null} if there is none. */
    public Entry get(int shortId) {
        return byShortId.get(shortId);
    }

    boolean anyMatch(Predicate<Entry> test) {
        return byShortId.values().stream().anyMatch(test);
    }

    public void put(int shortId, Entry entry) {
        write(shortId, entry);
        byShortId.put(shortId, entry);
    }

    public void remove(int shortId) {
        if (byShortId.remove(shortId) != null) {
            write(shortId, names[shortId]);
        }
    }

    void removeIf(Predicate<Entry> test) {
        all().forEach((shortId, entry) -> {
            if (test.test(entry)) {
                remove(shortId);
            }
        });
    }

    /** Removes a peer, and those that are reached through it. */
    void removeWithRelayed(long peer) {
        for (Entry own : all().values()) {
            if (own.name() == peer && own.hopName() == peer) {
                removeIf(entry -> entry.hop() == own.hop());
            }
        }
        removeIf(entry -> entry.name() == peer || entry.hopName() == peer);
    }

    /** Follows a next hop whose address now belongs to a connected neighbour. */
    void replaceHop(int before, int now, long neighbour) {
        all().forEach((shortId, entry) -> {
            if (entry.hop() == before) {
                put(shortId, new Entry(entry.name(), now, neighbour, entry.udpPort()));
            }
        });
    }

    private void write(int shortId, Entry entry) {
        key.set(JAVA_INT, 0, shortId);
        value.set(JAVA_INT, HOP, entry.hop());
        value.set(JAVA_INT, UDP_PORT, entry.udpPort());
        value.set(JAVA_LONG, NAME, entry.name());
        value.set(JAVA_LONG, HOP_NAME, entry.hopName());
        map.update(key, value);
    }
}
