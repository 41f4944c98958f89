package weave.kernel.vxlan.maps;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import weave.core.fastdp.Crowd;
import weave.linux.bpf.BpfMap;

/**
 * The map that tells the programs where MAC addresses live. What the bridge says of addresses on
 * this host counts more than what frames from others say. Used by one thread, except {@link
 * #count}.
 */
public final class MacEntries implements AutoCloseable {
    /** Offset of a number that is greater for entries that were written later. */
    private static final int ORDER = 8;

    private static final long KEYS_LENGTH = (long) DatapathMaps.MACS_MAX * DatapathMaps.MAC_LENGTH;
    private static final long VALUES_LENGTH =
            (long) DatapathMaps.MACS_MAX * DatapathMaps.MAC_ENTRY_LENGTH;

    /** Means that there is no entry. It is none of the kinds in {@link DatapathMaps}. */
    private static final int NOWHERE = 0;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment key = arena.allocate(JAVA_LONG);
    private final MemorySegment value = arena.allocate(DatapathMaps.MAC_ENTRY_LENGTH, Long.BYTES);
    private final BpfMap map;

    /**
     * The number of entries in the map, without those that {@code InboundProgram} has learned since
     * the last pass over all entries.
     */
    private final AtomicInteger count = new AtomicInteger();

    /** The order of the entry that was written last. */
    private int order;

    /**
     * Where addresses are shown.
     *
     * @param isLocal whether they are on this host
     * @param target the index of a link of this host, or the short id of a peer
     */
    public record Source(boolean isLocal, int target) {
        private static Source of(long number) {
            return new Source(number < 0, (int) number);
        }

        private static long number(int kind, int target) {
            return MacEntries.isLocal(kind) ? Long.MIN_VALUE | target : target;
        }
    }

    /** Takes over a map with the entries that are in it. */
    public MacEntries(BpfMap map) {
        this.map = map;
        try (All all = new All()) {
            count.set(all.found);
            for (int i = 0; i < all.found; i++) {
                order = Math.max(order, all.value(i, ORDER));
            }
        }
    }

    /**
     * Notes that a MAC address lives at the peer with this short id. Returns false, and changes
     * nothing, if it is known to live here.
     *
     * @throws weave.linux.LinuxException if there are too many
     */
    public boolean putRemote(long mac, int shortId, int nowSeconds) {
        int before = kind(mac);
        if (isLocal(before)) {
            return false;
        }
        put(before, DatapathMaps.REMOTE, shortId, nowSeconds);
        return true;
    }

    /**
     * Notes that a MAC address lives here.
     *
     * @param kind a local kind of {@link DatapathMaps}
     * @throws weave.linux.LinuxException if there are too many
     */
    public void putLocal(long mac, int kind, int linkIndex) {
        if (kind == DatapathMaps.LOCAL_TRACKED) {
            put(kind(mac), DatapathMaps.LOCAL_GUARDED, linkIndex, 1);
        } else if (kind == DatapathMaps.LOCAL_HOST) {
            put(kind(mac), DatapathMaps.LOCAL_BRIDGE, linkIndex, 1);
        } else {
            put(kind(mac), kind, linkIndex, 0);
        }
    }

    /**
     * Removes a MAC address that does not live here any more. An entry that says it lives at a peer
     * stays.
     */
    public void removeLocal(long mac) {
        if (isLocal(kind(mac)) && map.delete(key)) {
            count.decrementAndGet();
        }
    }

    /** Removes the addresses at the peers whose short ids are chosen. Returns how many. */
    public int removeRemote(IntPredicate shortId) {
        return remove(
                (kind, target, seconds) -> kind == DatapathMaps.REMOTE && shortId.test(target));
    }

    /** Removes the addresses at peers that were noted before a time. Returns how many. */
    public int removeRemoteOlder(int thanSeconds) {
        return remove((kind, target, seconds) ->
                kind == DatapathMaps.REMOTE && seconds - thanSeconds < 0);
    }

    /** Removes the local addresses except these. Returns how many it removed. */
    public int retainLocals(Set<Long> macs) {
        Set<Long> kept = macs.stream().map(DatapathMaps::macKey).collect(Collectors.toSet());
        try (All all = new All()) {
            for (int i = 0; i < all.found; i++) {
                if (isLocal(all.value(i, DatapathMaps.MAC_KIND))
                        && !kept.contains(all.keys.getAtIndex(JAVA_LONG, i))) {
                    all.choose(i);
                }
            }
            return all.remove();
        }
    }

    /** Returns the number of entries. May be called on any thread. */
    public int count() {
        return count.get();
    }

    private interface Choice {
        boolean of(int kind, int target, int seconds);
    }

    /** A copy of all entries, from which some are chosen for removal, in ascending order. */
    private final class All implements AutoCloseable {
        private final Arena own = Arena.ofConfined();
        private final MemorySegment keys = own.allocate(KEYS_LENGTH, Long.BYTES);
        private final MemorySegment values = own.allocate(VALUES_LENGTH, Long.BYTES);
        private final int found = map.entries(keys, values);
        private int chosen;

        int value(int entry, int offset) {
            return values.get(JAVA_INT, (long) entry * DatapathMaps.MAC_ENTRY_LENGTH + offset);
        }

        void choose(int entry) {
            keys.setAtIndex(JAVA_LONG, chosen, keys.getAtIndex(JAVA_LONG, entry));
            chosen++;
        }

        int remove() {
            if (chosen > 0) {
                map.deleteAll(keys, chosen);
            }
            count.set(found - chosen);
            return chosen;
        }

        @Override
        public void close() {
            own.close();
        }
    }

    private int remove(Choice choice) {
        try (All all = new All()) {
            for (int i = 0; i < all.found; i++) {
                if (choice.of(
                        all.value(i, DatapathMaps.MAC_KIND),
                        all.value(i, DatapathMaps.MAC_TARGET),
                        all.value(i, DatapathMaps.MAC_SECONDS))) {
                    all.choose(i);
                }
            }
            return all.remove();
        }
    }

    /**
     * Removes the oldest addresses of those who show the most.
     *
     * @return who shows the most; there must be an entry
     */
    public Source makeRoom() {
        try (All all = new All()) {
            Crowd crowd = new Crowd(all.found);
            for (int i = 0; i < all.found; i++) {
                int kind = all.value(i, DatapathMaps.MAC_KIND);
                int target = all.value(i, DatapathMaps.MAC_TARGET);
                // The difference is right even when the number has wrapped.
                crowd.add(Source.number(kind, target), all.value(i, ORDER) - order);
            }
            for (int entry : crowd.surplus()) {
                all.choose(entry);
            }
            all.remove();
            return Source.of(crowd.busiest());
        }
    }

    /**
     * Looks up the kind of a MAC address's entry; {@link #NOWHERE} if there is none. The key stays
     * set for the operation that follows.
     */
    private int kind(long mac) {
        key(mac);
        return map.lookup(key, value) ? value.get(JAVA_INT, DatapathMaps.MAC_KIND) : NOWHERE;
    }

    private static boolean isLocal(int kind) {
        return kind != NOWHERE && kind != DatapathMaps.REMOTE;
    }

    /** Writes the entry for the key that is set. */
    private void put(int before, int kind, int target, int seconds) {
        value.set(JAVA_INT, DatapathMaps.MAC_KIND, kind);
        value.set(JAVA_INT, DatapathMaps.MAC_TARGET, target);
        value.set(JAVA_INT, ORDER, order + 1);
        value.set(JAVA_INT, DatapathMaps.MAC_SECONDS, seconds);
        map.update(key, value);
        order++;
        if (before == NOWHERE) {
            count.incrementAndGet();
        }
    }

    private void key(long mac) {
        key.set(JAVA_LONG, 0, DatapathMaps.macKey(mac));
    }

    @Override
    public void close() {
        arena.close();
    }
}
