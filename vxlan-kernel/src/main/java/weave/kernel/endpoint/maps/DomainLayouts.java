package weave.kernel.endpoint.maps;

import static weave.linux.bpf.NetworkOrder.network16;

import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/** The keys and values of the maps for domain names. */
public final class DomainLayouts {
    public static final int DNS_PORT = network16(53);

    /** In place of a group in {@link PolicyLayouts.RowKey}: the side has rules with names. */
    public static final int HAS_NAMES = -2;

    /** In place of a group, minus a class: the row's value is the side of additional ports. */
    public static final int FIRST_CLASS = -3;

    /** In place of a side, with a pattern's id as the group: the row's value is its class. */
    public static final int PATTERNS = -2;

    /** In place of a side, with a port's index as the group: the port reads DNS answers. */
    public static final int READING_PORTS = -3;

    private DomainLayouts() {}

    /** The key of a container's learned address, pending query or TCP stream. */
    public static final class RingKey {
        public static final Struct LAYOUT = new Struct();

        /** A learned address, or else the resolver's. */
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);

        public static final Field IFINDEX = LAYOUT.u32();

        /** The container's UDP or TCP port; 0 for a learned address. */
        public static final Field PORT = LAYOUT.u16();

        /** A query's ID, or the way of a learned address; 0 for a stream. */
        public static final Field NUMBER = LAYOUT.u16();

        private RingKey() {}
    }

    /** A pending query. The other values of a {@code ContainerRing} begin like it. */
    public static final class RingEntry {
        static final Struct LAYOUT = new Struct();

        /** The ring's cursor when the entry took its slot. */
        public static final Field TURN = LAYOUT.u32();

        /** In ticks of {@link Clock}. */
        public static final Field EXPIRES = LAYOUT.u32();

        /** The bit of {@link #EXPIRES} that marks an unanswered query or an open stream. */
        public static final int PENDING = 1;

        private RingEntry() {}
    }

    /**
     * An address, under the latest name that matched one pattern. On standby, each name has its own
     * entry, and one that has never been valid for new connections expires at 0.
     */
    public static final class Learned {
        /** An address has an entry for each of up to this many patterns. */
        public static final int WAYS = 8;

        public static final Struct LAYOUT = new Struct();
        static final Field ENTRY = LAYOUT.bytes(RingEntry.LAYOUT.size());

        /** The pattern's id; on standby, a hash of the name. */
        public static final Field PATTERN = LAYOUT.u32();

        public static final Field NAME = LAYOUT.bytes(NameKey.LAYOUT.size());

        private Learned() {}
    }

    /**
     * A name in lower case, backwards and padded with zeros: {@code moc.elpmaxe.www}. An exact
     * pattern is the prefix up to the first zero, a wildcard that up to a dot.
     */
    public static final class NameKey {
        static final Struct LAYOUT = new Struct();
        public static final Field PREFIX_BITS = LAYOUT.u32();
        public static final Field TEXT = LAYOUT.bytes(256);

        private NameKey() {}
    }

    /** The most specific pattern that matches a name. */
    public static final class PatternMatch {
        static final Struct LAYOUT = new Struct();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field CLASS = LAYOUT.u32();

        /** The same in every epoch and daemon. */
        public static final Field ID = LAYOUT.u32();

        private PatternMatch() {}
    }

    /** A slot of a {@code ContainerRing}; the value is the {@link RingKey} of its entry. */
    public static final class SlotKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field IFINDEX = LAYOUT.u32();
        public static final Field RING = LAYOUT.u16();
        public static final Field SLOT = LAYOUT.u16();

        private SlotKey() {}
    }

    /** The cursors and counters of a port; see {@code DomainStatus.Counts}. */
    public static final class PortState {
        public static final Struct LAYOUT = new Struct();
        public static final Field LAST_UNTRUSTED = LAYOUT.bytes(Addresses.LENGTH);
        public static final Field LEARNED = LAYOUT.u64();
        public static final Field UNTRUSTED = LAYOUT.u64();
        public static final Field INCOMPLETE = LAYOUT.u64();
        public static final Field EVICTED = LAYOUT.u64();
        public static final Field ADDRESS_CURSOR = LAYOUT.u32();
        public static final Field QUERY_CURSOR = LAYOUT.u32();
        public static final Field STREAM_CURSOR = LAYOUT.u32();

        private PortState() {}
    }

    /** A trusted DNS server; the key is its address. */
    public static final class Server {
        static final Struct KEY = new Struct();
        public static final Field ADDRESS = KEY.bytes(Addresses.LENGTH);
        static final Struct LAYOUT = new Struct();
        public static final Field GRACE_TICKS = LAYOUT.u32();

        /** 1 for one of {@code Resolvers.atBridge}. */
        public static final Field IS_AT_BRIDGE = LAYOUT.u32();

        private Server() {}
    }

    /** The state of the {@code AnswerParser}, which a TCP connection keeps between segments. */
    public static final class Stream {
        public static final Struct LAYOUT = new Struct();
        public static final Field ENTRY = LAYOUT.bytes(RingEntry.LAYOUT.size());

        /** The bytes of the field that is being read. */
        public static final Field FIELD = LAYOUT.bytes(Addresses.LENGTH);

        /** The next sequence number, in host order, once {@link #IS_SYNCHRONISED} is set. */
        public static final Field SEQUENCE = LAYOUT.u32();

        public static final Field IS_SYNCHRONISED = LAYOUT.u32();
        public static final Field PHASE = LAYOUT.u32();
        public static final Field FIELD_LENGTH = LAYOUT.u32();
        public static final Field FIELD_FILLED = LAYOUT.u32();

        /** The bytes to skip before the field. */
        public static final Field SKIP = LAYOUT.u32();

        public static final Field MESSAGE_LEFT = LAYOUT.u32();
        public static final Field LABEL_LEFT = LAYOUT.u32();
        public static final Field RECORDS_LEFT = LAYOUT.u32();

        /** Where the name that is being read begins in its buffer, which is filled from the end. */
        public static final Field NAME_START = LAYOUT.u32();

        public static final Field GRACE_TICKS = LAYOUT.u32();
        public static final Field TTL_TICKS = LAYOUT.u32();

        /** The value for {@link Table#DNS_RECENT}. */
        public static final Field LEARNED = LAYOUT.bytes(Learned.LAYOUT.size());

        private Stream() {}
    }
}
