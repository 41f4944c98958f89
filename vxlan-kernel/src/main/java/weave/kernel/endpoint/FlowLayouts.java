package weave.kernel.endpoint;

import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** The keys and values of the maps that count flows. */
final class FlowLayouts {
    /** The size of {@link Table#FLOW_COUNTS}. */
    static final int ENTRIES = 1 << 14;

    /**
     * Peers and ports each have this many, apart, so that a sweep of peers resets no port's quota.
     */
    static final int HASHED_QUOTAS = 1 << 14;

    static final int TABLE_QUOTA = 2 * HASHED_QUOTAS;

    /**
     * The index of the {@link Quota} that counts the packets without an entry; it is never reset.
     */
    static final int LOST_PACKETS = TABLE_QUOTA + 1;

    static final int QUOTAS = LOST_PACKETS + 1;

    private FlowLayouts() {}

    /**
     * A flow at one container's port. It has no client port, so short connections share an entry.
     */
    static final class CountKey {
        static final Struct LAYOUT = new Struct();

        /** As {@link Connection#PEER}. */
        static final Field PEER = LAYOUT.bytes(Addresses.LENGTH);

        /** What the client addressed, as the container sees it. */
        static final Field FRONTEND = LAYOUT.bytes(Addresses.LENGTH);

        static final Field IFINDEX = LAYOUT.u32();
        static final Field SERVER_PORT = LAYOUT.u16();
        static final Field FRONTEND_PORT = LAYOUT.u16();
        static final Field PROTOCOL = LAYOUT.u8();

        /** As {@link Connection#OPENER}. */
        static final Field OPENER = LAYOUT.u8();

        static final Field FLAGS = LAYOUT.u8();

        /** The low byte of the interval's number; see {@link FlowTable}. */
        static final Field INTERVAL = LAYOUT.u8();

        static final Field PORTS = new Field(SERVER_PORT.offset(), Integer.BYTES);

        static final int DENIED = 1;

        /** Netfilter has replaced the container's source address. */
        static final int MASQUERADED = 2;

        /** The entry sums all further ports of its peer. */
        static final int MANY_PORTS = 4;

        /** The entry sums all further peers. */
        static final int MANY_PEERS = 8;

        private CountKey() {}
    }

    /** Signed, because a packet that netfilter translates is moved to another flow. */
    static final class Counts {
        static final Struct LAYOUT = new Struct();
        static final Field PACKETS = LAYOUT.u64();
        static final Field BYTES = LAYOUT.u64();
        static final Field CONNECTIONS = LAYOUT.u64();
        static final Field REFUSED = LAYOUT.u64();
        static final Field UNANSWERED = LAYOUT.u64();
        static final Field LATE_ANSWERS = LAYOUT.u64();

        /** 1 once the container has sent a packet. */
        static final Field HAS_SENT = LAYOUT.u64();

        private Counts() {}
    }

    /** How many entries an owner has added. It starts at 0 again when its tag changes. */
    static final class Quota {
        static final Struct LAYOUT = new Struct();

        /** A hash of the owner and the interval. */
        static final Field TAG = LAYOUT.u32();

        static final Field USED = LAYOUT.u32();

        private Quota() {}
    }

    /**
     * A denied attempt, by {@link ConnectionKey}, so that its retransmissions count as packets
     * only.
     */
    static final class Denial {
        static final Struct LAYOUT = new Struct();
        static final Field SEQUENCE = LAYOUT.u32();

        /** In ticks of {@link Clock}. */
        static final Field EXPIRES = LAYOUT.u32();

        private Denial() {}
    }

    /** One CPU's counters for a busy flow. */
    static final class Cached {
        /** For each bank and direction. */
        static final int SLOTS = 64;

        static final int BANK = 2 * SLOTS;
        static final int ENTRIES = 2 * BANK;

        static final Struct LAYOUT = new Struct();
        static final Field PACKETS = LAYOUT.u64();
        static final Field BYTES = LAYOUT.u64();
        static final Field KEY = LAYOUT.bytes(CountKey.LAYOUT.size());

        static {
            // The kernel rounds each CPU's value up to eight bytes.
            var _ = LAYOUT.u32();
        }

        private Cached() {}
    }
}
