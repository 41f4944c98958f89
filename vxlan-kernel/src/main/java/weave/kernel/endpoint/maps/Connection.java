package weave.kernel.endpoint.maps;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R9;

import java.lang.foreign.MemorySegment;
import java.util.List;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Struct;

/** An entry of the connection table. */
public final class Connection {
    /** The default size of the table; the only one of earlier releases. */
    public static final int ENTRIES = 1 << 18;

    /** One half is for local initiators by port, the other for remote ones by address. */
    public static final int ACCOUNTS = 1 << 16;

    public static final Struct LAYOUT = new Struct();

    /**
     * The remote end as policies see it. It differs from the key if netfilter has translated the
     * connection on this host: it is then the real backend, or the real local client.
     */
    public static final Field PEER = LAYOUT.bytes(Addresses.LENGTH);

    /**
     * How a packet that matches the entry's key is rewritten, if {@link #TRANSLATED} is set.
     * Otherwise {@code DomainCheck} may use it.
     */
    public static final Field TRANSLATION = LAYOUT.bytes(Translation.LAYOUT.size());

    /** The policy generation in which the connection was last allowed. */
    public static final Field GENERATION = LAYOUT.u32();

    /** In ticks of {@link Clock}. */
    public static final Field EXPIRES = LAYOUT.u32();

    /** The entry's index in the slot array; see {@code ConnectionAllocator}. */
    public static final Field SLOT = LAYOUT.u32();

    /**
     * The sequence number of the SYN, by which an alias recognises a retransmission. For UDP, the
     * tick of the first packet.
     */
    public static final Field SEQUENCE = LAYOUT.u32();

    /** The initiator that the entry is charged to. */
    public static final Field ACCOUNT = LAYOUT.u16();

    /** The server's TCP, UDP or SCTP port as policies see it, in network order. */
    public static final Field SERVER_PORT = LAYOUT.u16();

    public static final Field OPENER = LAYOUT.u8();
    public static final Field FLAGS = LAYOUT.u8();

    /**
     * The TCP flags ACK, FIN and RST that the container has sent, or {@link #DATAGRAM} and {@link
     * #STREAM}. Each direction has a byte of its own, because different CPUs write them.
     */
    public static final Field SENT = LAYOUT.u8();

    public static final Field RECEIVED = LAYOUT.u8();

    /**
     * The flags of {@code FlowCounter}. They use padding, so that tables without them can be
     * adopted.
     */
    public static final Field FLOW_STATE =
            new Field(TRANSLATION.offset() + Translation.PADDING.offset(), Byte.BYTES);

    /** The interval in which the connection was counted. */
    public static final Field FLOW_INTERVAL = new Field(FLOW_STATE.offset() + 1, Byte.BYTES);

    /** The tick of the last packet; 0 in an entry that a release without this field has made. */
    public static final Field LAST_SEEN =
            new Field(FLOW_STATE.offset() + Short.BYTES, Integer.BYTES);

    /** Part of the cookie of the socket that uses a UDP flow. Only aliases need a MAC there. */
    public static final Field SOCKET =
            new Field(TRANSLATION.offset() + Translation.MAC.offset(), Integer.BYTES);

    /** What an alias or a reservation shares with its connection. */
    public static final List<Field> STATE = List.of(EXPIRES, LAST_SEEN, SENT, RECEIVED);

    /** Values of {@link #OPENER}; {@code LegacyFlows} has the same. */
    public static final int OPENED_BY_OTHER = 0;

    public static final int OPENED_BY_CONTAINER = 1;

    /** Policies do not apply to connections from the host to its own containers. */
    public static final int OPENED_BY_HOST = 2;

    /** A flag: the first packet was seen, so the opener is certain. */
    public static final int BEGUN = 1;

    /** A flag: conntrack follows the connection, so all its packets must cross the bridge. */
    public static final int BRIDGED = 2;

    /** A flag: the port rewrites the connection's packets. */
    public static final int TRANSLATED = 4;

    /** A flag: the verdict assumes that netfilter translates a frontend; implies BRIDGED. */
    public static final int PROVISIONAL = 8;

    /**
     * A flag: netfilter's NAT uses the entry's key; see {@code NatReservation}. Implies BRIDGED.
     */
    public static final int RESERVED = 16;

    /** A flag: a netfilter rule may apply, whatever path the packets take. Implies BRIDGED. */
    public static final int HELD = 32;

    public static final int HELD_ON_BRIDGE = HELD | BRIDGED;

    /** A flag beside RESERVED: netfilter has translated the key into one that is in use. */
    public static final int COLLIDED = 64;

    public static final int FIN = 0x01;
    public static final int RST = 0x04;
    public static final int ACK = 0x10;

    /** A state: a packet of another protocol than TCP has passed. */
    public static final int DATAGRAM = 0x40;

    /**
     * A state: a UDP flow to the container has gone on after its first exchange. It may as well be
     * a client's next lookup from the same port, and the next request would restore the entry.
     */
    public static final int REPEATED = 0x20;

    /** A state: any other flow has gone on after its first exchange, and counts as established. */
    public static final int STREAM = 0x80;

    /** After this time an exchange is no longer in progress. Conntrack takes 2 s too. */
    public static final int IDLE_TICKS = 2;

    /** For established TCP: as long as kube-proxy has conntrack keep it. */
    public static final int ESTABLISHED_TIMEOUT = Clock.ticks(86_400);

    /** For half-closed TCP and for SCTP: longer than the two hours of TCP's keepalive timer. */
    public static final int KEEPALIVE_TIMEOUT = Clock.ticks(8000);

    /** For half-open and closed TCP: as long as conntrack's SYN_SENT and TIME_WAIT. */
    public static final int TRANSIENT_TIMEOUT = Clock.ticks(120);

    /** For streams and bridged flows: longer than conntrack keeps UDP, whose replies need NAT. */
    public static final int DATAGRAM_TIMEOUT = Clock.ticks(200);

    /** For other UDP: longer than the 30 s for which conntrack keeps a single exchange. */
    public static final int EXCHANGE_TIMEOUT = Clock.ticks(40);

    private Connection() {}

    /** Whether an entry has neither expired nor been closed. */
    public static boolean isOpen(MemorySegment entry, int now) {
        long sent = SENT.get(entry);
        long received = RECEIVED.get(entry);
        return EXPIRES.get(entry) > now
                && ((sent | received) & RST) == 0
                && (sent & received & FIN) == 0;
    }

    static int countOpen(BpfMap table) {
        int now = Clock.now();
        int[] open = {0};
        table.forEach((_, entry) -> open[0] += isOpen(entry, now) ? 1 : 0);
        return open[0];
    }

    /** Jumps if the entry in R9 has seen a RST, or a FIN from both ends. Changes R1 to R3. */
    public static void jumpIfClosed(BpfAssembler asm, Label closed) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.mov(R3, R1).or(R3, R2).jumpIf(R3, ANY_BIT_OF, RST, closed);
        asm.and(R1, R2).jumpIf(R1, ANY_BIT_OF, FIN, closed);
    }

    /** Whether an open entry may not be evicted. */
    public static boolean isEstablished(MemorySegment entry) {
        long sent = SENT.get(entry);
        long received = RECEIVED.get(entry);
        return (sent & received & ACK) != 0 || ((sent | received) & STREAM) != 0;
    }

    /** The same for the entry in R9. Changes R1 to R3. */
    public static void jumpIfEstablished(BpfAssembler asm, Label established) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.mov(R3, R1).or(R3, R2).and(R3, STREAM);
        asm.and(R1, R2).and(R1, ACK).or(R1, R3).jumpIf(R1, NOT_EQUAL, 0, established);
    }

    /** Jumps if either end of the entry in R9 has one of these states. Changes R1 and R2. */
    public static void jumpIfEither(BpfAssembler asm, int states, Label target) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.or(R1, R2).jumpIf(R1, ANY_BIT_OF, states, target);
    }

    /** Jumps if both ends of the entry in R9 have sent a datagram. Changes R1 and R2. */
    public static void jumpIfAnswered(BpfAssembler asm, Label answered) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.and(R1, R2).jumpIf(R1, ANY_BIT_OF, DATAGRAM, answered);
    }

    /** Jumps unless both ends of the entry in R9 have sent an ACK. Changes R1 and R2. */
    public static void jumpIfHalfOpen(BpfAssembler asm, Label halfOpen) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.and(R1, R2).and(R1, ACK).jumpIf(R1, EQUAL, 0, halfOpen);
    }
}
