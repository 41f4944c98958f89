package weave.kernel.endpoint.maps;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import weave.core.policy.Direction;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** The maps in which the programs count drops, traffic and table overflows, and their readers. */
public final class Counters {
    /** A kind of blocked packet. */
    public static final class DropKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field IFINDEX = LAYOUT.u32();
        public static final Field SIDE = LAYOUT.u32();
        public static final Field PEER = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field PORT = LAYOUT.u16();
        public static final Field PROTOCOL = LAYOUT.u8();
        public static final Field REASON = LAYOUT.u8();

        /** Values of {@link #REASON}. */
        static final int INGRESS = 0;

        public static final int EGRESS = 1;
        public static final int SPOOFED = 2;

        private DropKey() {}
    }

    /** Its count. */
    public static final class DropCount {
        public static final Struct LAYOUT = new Struct();
        public static final Field PACKETS = LAYOUT.u64();

        /** In ticks of {@link Clock}. */
        public static final Field SEEN = LAYOUT.u32();

        public static final Field PADDING = LAYOUT.u32();

        private DropCount() {}
    }

    /** What a full connection table has caused. */
    public static final class Pressure {
        static final Struct LAYOUT = new Struct();

        public static final Field EVICTED_FINISHED = LAYOUT.u64();
        public static final Field EVICTED_PENDING = LAYOUT.u64();
        public static final Field UNTRACKED = LAYOUT.u64();
        public static final Field REFUSED = LAYOUT.u64();

        private Pressure() {}
    }

    /** Totals of dropped packets. */
    public static final class Losses {
        static final Struct LAYOUT = new Struct();

        /** Another connection has their addresses and ports after translation. */
        public static final Field COLLIDED = LAYOUT.u64();

        /** All packets that {@link Table#DROPS} has counted, which may have evicted their kind. */
        public static final Field BLOCKED = LAYOUT.u64();

        private Losses() {}
    }

    /** When a port's marks expire, in ticks of {@link Clock}. */
    public static final class Marks {
        /** Ports whose indexes differ by a multiple of this share their marks. */
        public static final int PORTS = 1 << 12;

        static final Struct LAYOUT = new Struct();

        /** A connection got no entry. */
        public static final Field UNTRACKED = LAYOUT.u32();

        /** A UDP exchange has lost its entry, and its replies may still need netfilter's NAT. */
        public static final Field EVICTED = LAYOUT.u32();

        private Marks() {}
    }

    /** The bytes delivered to containers by path, for each CPU. */
    public static final class Traffic {
        static final Struct LAYOUT = new Struct();
        public static final Field DIRECT = LAYOUT.u64();
        public static final Field BRIDGED = LAYOUT.u64();
        public static final Field TRANSLATED = LAYOUT.u64();

        private Traffic() {}
    }

    private Counters() {}

    public static List<Drop> drops(BpfMap map) {
        List<Drop> drops = new ArrayList<>();
        map.forEach((key, value) -> drops.add(drop(key, value)));
        return drops;
    }

    private static Drop drop(MemorySegment key, MemorySegment value) {
        long reason = DropKey.REASON.get(key);
        return new Drop(
                (int) DropKey.IFINDEX.get(key),
                reason == DropKey.SPOOFED
                        || (int) DropKey.SIDE.get(key) != PolicyLayouts.UNKNOWN_SUBJECT,
                Addresses.getAddress(DropKey.PEER, key),
                reason == DropKey.INGRESS ? Direction.INGRESS : Direction.EGRESS,
                (int) DropKey.PROTOCOL.get(key),
                Addresses.getPort(DropKey.PORT, key),
                DropCount.PACKETS.get(value),
                (int) DropCount.SEEN.get(value),
                reason == DropKey.SPOOFED);
    }

    public static TablePressure pressure(EndpointMaps maps) {
        MemorySegment all = MapEntries.first(maps.of(Table.PRESSURE));
        MemorySegment losses = MapEntries.first(maps.of(Table.LOSSES));
        return new TablePressure(
                Pressure.EVICTED_FINISHED.get(all),
                Pressure.EVICTED_PENDING.get(all),
                Pressure.UNTRACKED.get(all),
                Pressure.REFUSED.get(all),
                Losses.COLLIDED.get(losses),
                Losses.BLOCKED.get(losses));
    }

    public static PathTraffic traffic(BpfMap map) {
        MemorySegment perCpu = MapEntries.first(map);
        return new PathTraffic(
                sum(perCpu, Traffic.DIRECT),
                sum(perCpu, Traffic.BRIDGED),
                sum(perCpu, Traffic.TRANSLATED));
    }

    private static long sum(MemorySegment perCpu, Field counter) {
        long sum = 0;
        for (long offset = 0; offset < perCpu.byteSize(); offset += Traffic.LAYOUT.size()) {
            sum += counter.get(perCpu.asSlice(offset));
        }
        return sum;
    }
}
