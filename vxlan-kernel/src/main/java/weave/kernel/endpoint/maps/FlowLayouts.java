package weave.kernel.endpoint.maps;

import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** The keys and values of the maps that count flows. */
public final class FlowLayouts {
    /** The size of {@link Table#FLOW_COUNTS}. */
    public static final int ENTRIES = 1 << 14;

    /**
     * Peers and ports each have this many, apart, so that a sweep of peers resets no port's quota.
     */
    public static final int HASHED_QUOTAS = 1 << 14;

    public static final int TABLE_QUOTA = 2 * HASHED_QUOTAS;

    /**
     * The index of the {@link Quota} that counts the packets without an entry; it is never reset.
     */
    public static final int LOST_PACKETS = TABLE_QUOTA + 1;

    static final int QUOTAS = LOST_PACKETS + 1;

    private FlowLayouts() {}

    /**
     * A flow at one container's port. It has no client port, so short connections share an entry.
     */
    public static final class CountKey {
        public static final Struct LAYOUT = new Struct();

        /** As {@link Connection#PEER}. */
        public static final Field PEER = LAYOUT.bytes(Addresses.LENGTH);

        /** What the client addressed, as the container sees it. */
        public static final Field FRONTEND = LAYOUT.bytes(Addresses.LENGTH);

        public static final Field IFINDEX = LAYOUT.u32();
        public static final Field SERVER_PORT = LAYOUT.u16();
        public static final Field FRONTEND_PORT = LAYOUT.u16();
        public static final Field PROTOCOL = LAYOUT.u8();

        /** As {@link Connection#OPENER}. */
        public static final Field OPENER = LAYOUT.u8();

        public static final Field FLAGS = LAYOUT.u8();

        /** The low byte of the interval's number; see {@code FlowTable}. */
        public static final Field INTERVAL = LAYOUT.u8();

        public static final Field PORTS = new Field(SERVER_PORT.offset(), Integer.BYTES);

        public static final int DENIED = 1;

        /** Netfilter has replaced the container's source address. */
        public static final int MASQUERADED = 2;

        /** The entry sums all further ports of its peer. */
        public static final int MANY_PORTS = 4;

        /** The entry sums all further peers. */
        public static final int MANY_PEERS = 8;

        private CountKey() {}
    }

    /** Signed, because a packet that netfilter translates is moved to another flow. */
    public static final class Counts {
        public static final Struct LAYOUT = new Struct();
        public static final Field PACKETS = LAYOUT.u64();
        public static final Field BYTES = LAYOUT.u64();
        public static final Field CONNECTIONS = LAYOUT.u64();
        public static final Field REFUSED = LAYOUT.u64();
        public static final Field UNANSWERED = LAYOUT.u64();
        public static final Field LATE_ANSWERS = LAYOUT.u64();

        /** 1 once the container has sent a packet. */
        public static final Field HAS_SENT = LAYOUT.u64();

        private Counts() {}
    }

    /** How many entries an owner has added. It starts at 0 again when its tag changes. */
    public static final class Quota {
        static final Struct LAYOUT = new Struct();

        /** A hash of the owner and the interval. */
        public static final Field TAG = LAYOUT.u32();

        public static final Field USED = LAYOUT.u32();

        private Quota() {}
    }

    /**
     * A denied attempt, by {@link ConnectionKey}, so that its retransmissions count as packets
     * only.
     */
    public static final class Denial {
        public static final Struct LAYOUT = new Struct();
        public static final Field SEQUENCE = LAYOUT.u32();

        /** In ticks of {@link Clock}. */
        public static final Field EXPIRES = LAYOUT.u32();

        private Denial() {}
    }

    /** One CPU's counters for a busy flow. */
    public static final class Cached {
        /** For each bank and direction. */
        public static final int SLOTS = 64;

        public static final int BANK = 2 * SLOTS;
        static final int ENTRIES = 2 * BANK;

        public static final Struct LAYOUT = new Struct();
        public static final Field PACKETS = LAYOUT.u64();
        public static final Field BYTES = LAYOUT.u64();
        public static final Field KEY = LAYOUT.bytes(CountKey.LAYOUT.size());

        static {
            // The kernel rounds each CPU's value up to eight bytes.
            var _ = LAYOUT.u32();
        }

        private Cached() {}
    }
}
