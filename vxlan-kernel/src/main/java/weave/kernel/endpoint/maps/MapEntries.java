package weave.kernel.endpoint.maps;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.function.Consumer;
import weave.linux.bpf.BpfMap;

/** Reads and writes the entries of BPF maps, many in one system call. */
public final class MapEntries {
    private MapEntries() {}

    /** Fills a zeroed key or value. */
    @FunctionalInterface
    public interface Encoder<T> {
        void encode(MemorySegment struct, T entry);
    }

    public static <T> void put(
            BpfMap map, Collection<T> entries, Encoder<T> key, Encoder<T> value) {
        if (!entries.isEmpty()) {
            try (Arena arena = Arena.ofConfined()) {
                map.updateAll(
                        encode(arena, entries, map.keyLength(), key),
                        encode(arena, entries, map.valueLength(), value),
                        entries.size());
            }
        }
    }

    /** Entries that are not in the map are skipped. */
    public static <T> void remove(BpfMap map, Collection<T> entries, Encoder<T> key) {
        if (!entries.isEmpty()) {
            try (Arena arena = Arena.ofConfined()) {
                map.deleteAll(encode(arena, entries, map.keyLength(), key), entries.size());
            }
        }
    }

    private static <T> MemorySegment encode(
            Arena arena, Collection<T> entries, int length, Encoder<T> encoder) {
        MemorySegment memory = arena.allocate((long) entries.size() * length, Long.BYTES);
        long offset = 0;
        for (T entry : entries) {
            encoder.encode(memory.asSlice(offset, length), entry);
            offset += length;
        }
        return memory;
    }

    /** A copy of an array's first value. */
    public static MemorySegment first(BpfMap array) {
        return at(array, 0);
    }

    /** A copy of one value of an array. */
    public static MemorySegment at(BpfMap array, int index) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(array.valueLength(), Long.BYTES);
            array.lookup(arena.allocateFrom(JAVA_INT, index), value);
            return MemorySegment.ofArray(value.toArray(JAVA_BYTE));
        }
    }

    /** Replaces an array's first value. */
    public static void setFirst(BpfMap array, Consumer<MemorySegment> encoder) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(array.valueLength(), Long.BYTES);
            encoder.accept(value);
            array.update(arena.allocate(Integer.BYTES), value);
        }
    }
}
