package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import weave.kernel.endpoint.FlowSample.Client;
import weave.kernel.endpoint.FlowSample.Target;
import weave.kernel.endpoint.FlowSample.Totals;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.FlowLayouts;
import weave.kernel.endpoint.maps.FlowLayouts.Cached;
import weave.kernel.endpoint.maps.FlowLayouts.CountKey;
import weave.kernel.endpoint.maps.FlowLayouts.Counts;
import weave.kernel.endpoint.maps.FlowLayouts.Quota;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;

/**
 * Reads and resets the flow counters. Each key has the number of an interval. The reader starts the
 * next interval, and then removes the entries of earlier ones, which no program updates any more.
 * So each packet is read once, also across restarts.
 */
final class FlowTable {
    /** For programs that have read the previous interval's number; they run for microseconds. */
    private static final long SETTLE_NANOS = 2_000_000;

    private static final Totals NOTHING = new Totals(0, 0, 0, 0, 0, 0);

    private final EndpointMaps maps;
    private final BpfMap counts;
    private int reportedLost;
    private boolean isStopped;

    FlowTable(EndpointMaps maps) {
        this.maps = maps;
        this.counts = maps.of(Table.FLOW_COUNTS);
        this.reportedLost = lostPackets();
    }

    /** Ends the interval, and returns its flows. */
    synchronized FlowBatch drain() {
        if (isStopped) {
            return FlowBatch.EMPTY;
        }
        List<FlowSample> samples = isEmpty() ? List.of() : takeAllBut(startInterval());
        int before = reportedLost;
        reportedLost = lostPackets();
        return new FlowBatch(samples, Integer.toUnsignedLong(reportedLost - before));
    }

    /** Waits for a running drain, so that the maps may be closed. */
    synchronized void stop() {
        isStopped = true;
    }

    private boolean isEmpty() {
        try (Arena arena = Arena.ofConfined()) {
            return !counts.nextKey(null, arena.allocate(counts.keyLength()));
        }
    }

    private byte startInterval() {
        BpfMap clock = maps.of(Table.FLOW_CLOCK);
        long next = Scalar.VALUE.get(MapEntries.first(clock)) + 1;
        MapEntries.setFirst(clock, value -> Scalar.VALUE.set(value, next));
        long settled = System.nanoTime() + SETTLE_NANOS;
        while (settled - System.nanoTime() > 0) {
            LockSupport.parkNanos(settled - System.nanoTime());
        }
        return (byte) next;
    }

    private List<FlowSample> takeAllBut(byte interval) {
        Map<ByteBuffer, MemorySegment> taken = new LinkedHashMap<>();
        counts.forEach((key, value) -> {
            if ((byte) CountKey.INTERVAL.get(key) != interval) {
                taken.put(copyOf(key), MemorySegment.ofBuffer(copyOf(value)));
            }
        });
        MapEntries.remove(
                counts, taken.keySet(), (to, key) -> to.copyFrom(MemorySegment.ofBuffer(key)));
        drainCache(
                maps.of(Table.FLOW_CACHE),
                interval,
                (key, cached) ->
                        taken.merge(
                                copyOf(key),
                                MemorySegment.ofBuffer(copyOf(cached)),
                                FlowTable::addPackets));
        return taken.entrySet().stream()
                .map(flow -> sample(MemorySegment.ofBuffer(flow.getKey()), flow.getValue()))
                .filter(sample -> !sample.totals().equals(NOTHING))
                .toList();
    }

    private static ByteBuffer copyOf(MemorySegment struct) {
        return ByteBuffer.wrap(struct.toArray(JAVA_BYTE));
    }

    private static MemorySegment addPackets(MemorySegment sum, MemorySegment more) {
        for (Field field : List.of(Counts.PACKETS, Counts.BYTES, Counts.HAS_SENT)) {
            field.set(sum, field.get(sum) + field.get(more));
        }
        return sum;
    }

    private int lostPackets() {
        return (int)
                Quota.USED.get(MapEntries.at(maps.of(Table.FLOW_QUOTAS), FlowLayouts.LOST_PACKETS));
    }

    private static FlowSample sample(MemorySegment key, MemorySegment value) {
        long flags = CountKey.FLAGS.get(key);
        boolean isDenied = (flags & CountKey.DENIED) != 0;
        Client client =
                switch ((int) CountKey.OPENER.get(key)) {
                    case Connection.OPENED_BY_CONTAINER -> Client.CONTAINER;
                    case Connection.OPENED_BY_HOST -> Client.HOST;
                    default -> Client.PEER;
                };
        Target target =
                new Target(
                        (int) CountKey.PROTOCOL.get(key),
                        Addresses.getPort(CountKey.SERVER_PORT, key),
                        Addresses.getAddress(CountKey.FRONTEND, key),
                        Addresses.getPort(CountKey.FRONTEND_PORT, key));
        return new FlowSample(
                (int) CountKey.IFINDEX.get(key),
                client,
                (flags & CountKey.MANY_PEERS) == 0
                        ? Optional.of(Addresses.getAddress(CountKey.PEER, key))
                        : Optional.empty(),
                (flags & CountKey.MANY_PORTS) == 0 ? Optional.of(target) : Optional.empty(),
                isDenied,
                (flags & CountKey.MASQUERADED) != 0,
                Counts.HAS_SENT.get(value) != 0,
                totals(value, isDenied));
    }

    private static Totals totals(MemorySegment value, boolean isDenied) {
        long connections = Counts.CONNECTIONS.get(value);
        return new Totals(
                connections,
                isDenied ? connections : Counts.REFUSED.get(value),
                isDenied ? 0 : Counts.UNANSWERED.get(value),
                Counts.LATE_ANSWERS.get(value),
                Counts.PACKETS.get(value),
                Counts.BYTES.get(value));
    }

    /**
     * Empties the bank that the current interval does not use.
     *
     * @param sink gets each {@link CountKey} with its {@link Counts}, valid during the call
     */
    private static void drainCache(
            BpfMap cache, byte current, BiConsumer<MemorySegment, MemorySegment> sink) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment index = arena.allocate(JAVA_INT);
            MemorySegment perCpu = arena.allocate(cache.valueLength(), Long.BYTES);
            MemorySegment counts = arena.allocate(Counts.LAYOUT.size(), Long.BYTES);
            for (int slot = 0; slot < Cached.BANK; slot++) {
                index.set(JAVA_INT, 0, (~current & 1) * Cached.BANK + slot);
                cache.lookup(index, perCpu);
                boolean isUsed = false;
                for (long offset = 0; offset < perCpu.byteSize(); offset += Cached.LAYOUT.size()) {
                    MemorySegment entry = perCpu.asSlice(offset, Cached.LAYOUT.size());
                    isUsed |= CountKey.IFINDEX.get(Cached.KEY.slice(entry)) != 0;
                    if (Cached.PACKETS.get(entry) != 0) {
                        Counts.PACKETS.set(counts, Cached.PACKETS.get(entry));
                        Counts.BYTES.set(counts, Cached.BYTES.get(entry));
                        Counts.HAS_SENT.set(counts, slot >= Cached.SLOTS ? 1 : 0);
                        sink.accept(Cached.KEY.slice(entry), counts);
                    }
                }
                if (isUsed) {
                    cache.update(index, perCpu.fill((byte) 0));
                }
            }
        }
    }
}
