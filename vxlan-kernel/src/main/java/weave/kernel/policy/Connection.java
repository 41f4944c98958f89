package weave.kernel.policy;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R9;

import java.lang.foreign.MemorySegment;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Struct;

/** An entry of the connection table. */
final class Connection {
    static final Struct LAYOUT = new Struct();

    /**
     * The remote end as policies see it. It differs from the key if netfilter has translated the
     * connection on this host: it is then the real backend, or the real local client.
     */
    static final Field PEER = LAYOUT.bytes(Addresses.LENGTH);

    /** How a packet that matches the entry's key is rewritten, if {@link #TRANSLATED} is set. */
    static final Field TRANSLATION = LAYOUT.bytes(Translation.LAYOUT.size());

    /** The policy generation in which the connection was last allowed. */
    static final Field GENERATION = LAYOUT.u32();

    /** In ticks of {@link Clock}. */
    static final Field EXPIRES = LAYOUT.u32();

    /** The entry's index in the slot array; see {@link ConnectionAllocator}. */
    static final Field SLOT = LAYOUT.u32();

    /** The sequence number of the SYN, by which an alias recognises a retransmission. */
    static final Field SEQUENCE = LAYOUT.u32();

    /** The initiator that the entry is charged to. */
    static final Field ACCOUNT = LAYOUT.u16();

    /** The server's TCP, UDP or SCTP port as policies see it, in network order. */
    static final Field SERVER_PORT = LAYOUT.u16();

    static final Field OPENER = LAYOUT.u8();
    static final Field FLAGS = LAYOUT.u8();

    /**
     * The TCP flags ACK, FIN and RST that the container has sent. Each direction has a byte of its
     * own, because different CPUs write them.
     */
    static final Field SENT = LAYOUT.u8();

    static final Field RECEIVED = LAYOUT.u8();

    /**
     * The flags of {@link FlowCounter}. They use padding, so that tables without them can be
     * adopted.
     */
    static final Field FLOW_STATE =
            new Field(TRANSLATION.offset() + Translation.PADDING.offset(), Byte.BYTES);

    /** The interval in which the connection was counted. */
    static final Field FLOW_INTERVAL = new Field(FLOW_STATE.offset() + 1, Byte.BYTES);

    /** Values of {@link #OPENER}; {@link LegacyFlows} has the same. */
    static final int OPENED_BY_OTHER = 0;

    static final int OPENED_BY_CONTAINER = 1;

    /** Policies do not apply to connections from the host to its own containers. */
    static final int OPENED_BY_HOST = 2;

    /** A flag: the first packet was seen, so the opener is certain. */
    static final int BEGUN = 1;

    /** A flag: conntrack follows the connection, so all its packets must cross the bridge. */
    static final int BRIDGED = 2;

    /** A flag: the port rewrites the connection's packets. */
    static final int TRANSLATED = 4;

    /** A flag: the verdict assumes that netfilter translates a frontend; implies BRIDGED. */
    static final int PROVISIONAL = 8;

    static final int FIN = 0x01;
    static final int RST = 0x04;
    static final int ACK = 0x10;

    /** For established TCP and for SCTP: longer than the two hours of TCP's keepalive timer. */
    static final int ESTABLISHED_TIMEOUT = Clock.ticks(8000);

    /** For half-open and closed TCP: as long as conntrack's SYN_SENT and TIME_WAIT. */
    static final int TRANSIENT_TIMEOUT = Clock.ticks(120);

    /** For other protocols: longer than conntrack keeps a UDP flow, whose replies need NAT. */
    static final int DATAGRAM_TIMEOUT = Clock.ticks(200);

    private Connection() {}

    /** Whether an entry has neither expired nor been closed. */
    static boolean isOpen(MemorySegment entry, int now) {
        long sent = SENT.get(entry);
        long received = RECEIVED.get(entry);
        return EXPIRES.get(entry) > now
                && ((sent | received) & RST) == 0
                && (sent & received & FIN) == 0;
    }

    /** Jumps if the entry in R9 has seen a RST, or a FIN from both ends. Changes R1 to R3. */
    static void jumpIfClosed(BpfAssembler asm, Label closed) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.mov(R3, R1).or(R3, R2).jumpIf(R3, ANY_BIT_OF, RST, closed);
        asm.and(R1, R2).jumpIf(R1, ANY_BIT_OF, FIN, closed);
    }

    /** Jumps unless both ends of the entry in R9 have sent an ACK. Changes R1 and R2. */
    static void jumpIfHalfOpen(BpfAssembler asm, Label halfOpen) {
        asm.load(R1, SENT.at(R9)).load(R2, RECEIVED.at(R9));
        asm.and(R1, R2).and(R1, ACK).jumpIf(R1, EQUAL, 0, halfOpen);
    }
}
