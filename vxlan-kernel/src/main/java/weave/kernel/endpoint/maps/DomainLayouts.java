package weave.kernel.endpoint.maps;

import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R7;

import weave.linux.bpf.Field;
import weave.linux.bpf.Location;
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

        private RingEntry() {}
    }

    /** An address, under the latest name that matched one pattern. */
    public static final class Learned {
        /** An address has an entry for each of up to this many patterns. */
        public static final int WAYS = 8;

        public static final Struct LAYOUT = new Struct();
        static final Field ENTRY = LAYOUT.bytes(RingEntry.LAYOUT.size());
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

        /** Where the question's name begins in its key, which is filled from the end. */
        public static final Field NAME_START = LAYOUT.u32();

        public static final Field GRACE_TICKS = LAYOUT.u32();
        public static final Field TTL_TICKS = LAYOUT.u32();

        /** The value for the answer's addresses. It ends with the name. */
        public static final Field LEARNED = LAYOUT.bytes(Learned.LAYOUT.size());

        private Stream() {}
    }

    /** A CPU's memory for one packet, as the stack is too small. */
    public static final class Scratch {
        static final Struct LAYOUT = new Struct();

        /** The container and its resolver, as the key of a stream. */
        public static final Field FLOW = LAYOUT.bytes(RingKey.LAYOUT.size());

        public static final Field KEY = LAYOUT.bytes(RingKey.LAYOUT.size());
        public static final Field SLOT_KEY = LAYOUT.bytes(SlotKey.LAYOUT.size());
        public static final Field GROUP_KEY = LAYOUT.bytes(PolicyLayouts.GroupKey.LAYOUT.size());
        public static final Field ROW_KEY = LAYOUT.bytes(PolicyLayouts.RowKey.LAYOUT.size());
        public static final Field SIDE = LAYOUT.u32();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field NOW = LAYOUT.u32();

        /** The next byte of the frame to read, and the end of its payload. */
        public static final Field OFFSET = LAYOUT.u32();

        public static final Field END = LAYOUT.u32();

        /** The length of each UDP payload in the frame, which GRO may have merged; 0 for TCP. */
        public static final Field DATAGRAM_LENGTH = LAYOUT.u32();

        /** The sequence number behind a TCP segment. */
        public static final Field NEXT_SEQUENCE = LAYOUT.u32();

        public static final Field STREAM = LAYOUT.bytes(Stream.LAYOUT.size());

        /** Never written: pads a name that is moved to the start of its key. */
        static final Field ZEROS = LAYOUT.bytes(NameKey.TEXT.size());

        private Scratch() {}

        /** A field of the scratch memory, to which R7 points in the DNS stages. */
        public static Location of(Field field) {
            return field.at(R7);
        }

        public static Location ofStream(Field field) {
            return of(STREAM).get(field);
        }
    }
}
