package weave.kernel.endpoint.maps;

import static weave.linux.bpf.Register.R7;

import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.NameKey;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.SlotKey;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.linux.bpf.Field;
import weave.linux.bpf.Location;
import weave.linux.bpf.Struct;

/**
 * A CPU's memory for the stages for domain names, as the stack is too small. R7 points to it in
 * those stages.
 */
public final class Scratch {
    static final Struct LAYOUT = new Struct();

    /** The container and its resolver, as the key of a stream. */
    public static final Field FLOW = LAYOUT.bytes(RingKey.LAYOUT.size());

    public static final Field KEY = LAYOUT.bytes(RingKey.LAYOUT.size());

    /** The key of the entry that loses its slot. */
    public static final Field VICTIM = LAYOUT.bytes(RingKey.LAYOUT.size());

    public static final Field SLOT_KEY = LAYOUT.bytes(SlotKey.LAYOUT.size());
    public static final Field GROUP_KEY = LAYOUT.bytes(PolicyLayouts.GroupKey.LAYOUT.size());

    /** Room for a key of rows or of ports. */
    public static final Field ROW_KEY = LAYOUT.bytes(PolicyLayouts.PortsKey.LAYOUT.size());

    /** The candidate that is being stored. */
    public static final Field CANDIDATE = LAYOUT.bytes(Candidate.LAYOUT.size());

    public static final Field SEARCH = LAYOUT.bytes(Search.LAYOUT.size());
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

    /** 1 if {@link #ANSWER} has been restored from the stream's previous segment. */
    public static final Field IS_RESUMED = LAYOUT.u32();

    public static final Field ANSWER = LAYOUT.bytes(Answer.LAYOUT.size());

    /** Never written: pads the name at the end of {@link #ANSWER} when that is copied. */
    static final Field ZEROS = LAYOUT.bytes(NameKey.TEXT.size());

    public static final Field STREAM = LAYOUT.bytes(Stream.LAYOUT.size());

    private Scratch() {}

    public static Location of(Field field) {
        return field.at(R7);
    }

    public static Location ofStream(Field field) {
        return of(STREAM).get(field);
    }

    public static Location ofAnswer(Field field) {
        return of(ANSWER).get(field);
    }

    /** A name of an answer that matches a pattern: the question, or the target of an alias. */
    public static final class Candidate {
        public static final Struct LAYOUT = new Struct();
        public static final Field LEARNED = LAYOUT.bytes(Learned.LAYOUT.size());
        public static final Field HASH = LAYOUT.u32();
        public static final Field FLAGS = LAYOUT.u32();

        /** An enforced rule of the container has the name. */
        public static final int GRANTED = 1;

        /** It stands for the addresses of every owner. */
        public static final int QUESTION = 2;

        /** The question is granted, so this name only keeps connections open after an edit. */
        public static final int SUPERSEDED = 4;

        private Candidate() {}
    }

    /** What the parser knows of the message that it is reading. */
    public static final class Answer {
        public static final int CANDIDATES_MAX = 7;

        static final Struct LAYOUT = new Struct();

        /** The offset in the message of the next byte of the frame. */
        public static final Field POSITION = LAYOUT.u32();

        /** The same for the end of the record's data. */
        public static final Field DATA_END = LAYOUT.u32();

        /** One more than the offset of the next byte behind a compression pointer; otherwise 0. */
        public static final Field POINTER = LAYOUT.u32();

        /** The same for the pointer that the owner consists of. */
        public static final Field OWNER_POINTER = LAYOUT.u32();

        /** The same for a pointer that is known to lead to {@link #NAME}. */
        public static final Field NAME_POINTER = LAYOUT.u32();

        public static final Field HOPS = LAYOUT.u32();

        /** Which name of the message is being read. */
        public static final Field ROLE = LAYOUT.u32();

        public static final Field HASH = LAYOUT.u32();

        /** Where {@link #NAME} begins in its buffer; beyond that if the chain is broken. */
        public static final Field CHAIN_START = LAYOUT.u32();

        /** The shortest TTL of the aliases so far. */
        public static final Field CHAIN_TICKS = LAYOUT.u32();

        /** 1 if the record's owner is {@link #NAME}. */
        public static final Field IS_ON_CHAIN = LAYOUT.u32();

        /** 1 if the container's query is known. */
        public static final Field IS_ASKED = LAYOUT.u32();

        /** 1 if the question is {@link Candidate#GRANTED}. */
        public static final Field IS_GRANTED = LAYOUT.u32();

        public static final Field CANDIDATE_COUNT = LAYOUT.u32();

        /** Twice the index of the next candidate to store, plus 1 for its entry on standby. */
        public static final Field NEXT_STORE = LAYOUT.u32();

        static final Field PADDING = LAYOUT.u32();

        /** One more holds the name that is being matched. */
        public static final Field CANDIDATES =
                LAYOUT.bytes((CANDIDATES_MAX + 1) * Candidate.LAYOUT.size());

        /** The start of the message, to which compression pointers lead. */
        public static final Field MESSAGE = LAYOUT.bytes(1536);

        /** The last name of the chain, backwards. */
        public static final Field NAME = LAYOUT.bytes(NameKey.TEXT.size());

        private Answer() {}
    }

    /** A connection whose address is looked up under each of its names. */
    public static final class Search {
        static final Struct LAYOUT = new Struct();
        public static final Field GROUP = LAYOUT.u32();

        /** The first expiry that counts. */
        public static final Field EXPIRES_MIN = LAYOUT.u32();

        /** The id of the connection's pinned pattern, or 0. */
        public static final Field PINNED = LAYOUT.u32();

        /** The id of the pattern that was tried last. */
        public static final Field PATTERN = LAYOUT.u32();

        /** The side of the ports that it allows. */
        public static final Field EXTENSION = LAYOUT.u32();

        public static final Field PORT = LAYOUT.u16();
        public static final Field PROTOCOL = LAYOUT.u8();
        static final Field PADDING = LAYOUT.u8();

        private Search() {}
    }
}
