package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.Scratch.ofAnswer;
import static weave.kernel.endpoint.maps.Scratch.ofStream;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_GREATER_OR_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import java.util.List;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Server;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Scratch.Answer;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Struct;

/**
 * The callback of {@code bpf_loop} that reads DNS answers (RFC 1035). Each call reads one byte or
 * skips some, and all state is in the {@link Scratch}, so a message may be split anywhere. It has
 * no stack, because the main function needs nearly all of it.
 *
 * <p>If the question matches a pattern, it stands for every A and AAAA record of the answer
 * section. The target of an alias stands for the addresses at the end of the {@link AliasChain}.
 */
final class AnswerParser {

    private static final int RESPONSE = 0x8000;

    /** QR, the opcode and the response code. */
    private static final int KIND_MASK = 0xF80F;

    private static final int TYPE_A = 1;
    private static final int TYPE_CNAME = 5;
    private static final int TYPE_AAAA = 28;
    private static final int CLASS_IN = 1;
    private static final int TTL_MAX = 86_400;

    /** Slightly more than the ticks in 1,024 seconds. */
    private static final int TICKS_PER_1024_SECONDS = Clock.ticks(1024);

    /** The callback's argument. */
    static final class Pointers {
        static final Struct LAYOUT = new Struct();
        static final Field CONTEXT = LAYOUT.u64();
        static final Field SCRATCH = LAYOUT.u64();
        static final Field PORT_STATE = LAYOUT.u64();

        private Pointers() {}
    }

    private final ProgramWriter writer;
    private final BpfAssembler asm;
    private final Location field = ofStream(Stream.FIELD);
    private final Location position = ofAnswer(Answer.POSITION);
    private final Location messageLeft = ofStream(Stream.MESSAGE_LEFT);
    private final Location skip = ofStream(Stream.SKIP);
    private final Location offset = Scratch.of(Scratch.OFFSET);
    private final Location key = Scratch.of(Scratch.KEY);

    private final Label again = new Label("next step");
    private final Label ignore = new Label("ignore the message");
    private final Label stop = new Label("frame is read");
    private final Label address = new Label("address is in the key");
    private final Label nextRecord = new Label("next record");

    private final Label unasked = new Label("query is unknown");
    private final Label endRecord = new Label("skip the rest of the record");
    private final AliasChain chain;
    private final NameReader names;

    private AnswerParser(ProgramWriter writer) {
        this.writer = writer;
        this.asm = writer.asm;
        this.chain = new AliasChain(writer);
        this.names =
                new NameReader(
                        writer, chain, new NameReader.Exits(again, ignore, unasked, endRecord));
    }

    static void write(ProgramWriter writer, Label entry) {
        writer.asm
                .label(entry)
                .load(R6, Pointers.CONTEXT.at(R2))
                .load(R7, Pointers.SCRATCH.at(R2))
                .load(R8, Pointers.PORT_STATE.at(R2));
        new AnswerParser(writer).step();
    }

    private void step() {
        Label storing = new Label("store the address");
        Label buffered = new Label("read behind a pointer");
        Label read = new Label("field is read");
        AddressLearner learner = new AddressLearner(writer);
        writer.jumpIf(ofStream(Stream.PHASE), EQUAL, AnswerPhase.STORING.number(), storing);
        writer.jumpIf(ofAnswer(Answer.POINTER), NOT_EQUAL, 0, buffered);
        asm.load(R1, offset).load(R2, Scratch.of(Scratch.END));
        asm.jumpIf32(R1, GREATER_OR_EQUAL, R2, stop);
        beginMessageIfDue();
        skipIfDue();
        readByte();
        asm.label(read);
        for (AnswerPhase phase : AnswerPhase.values()) {
            Label other = new Label("not " + phase);
            writer.jumpIf(ofStream(Stream.PHASE), NOT_EQUAL, phase.number(), other);
            handle(phase);
            asm.label(other);
        }
        asm.jump(ignore).label(buffered);
        names.readBuffered(read);
        names.writeEndings();
        asm.label(address);
        writer.jumpIf(ofAnswer(Answer.IS_ASKED), EQUAL, 0, ignore);
        learner.begin(nextRecord);
        expect(AnswerPhase.STORING);
        asm.label(storing);
        learner.storeNext(nextRecord);
        asm.jump(again).label(endRecord);
        asm.load(R1, ofAnswer(Answer.DATA_END)).load(R2, position).sub32(R1, R2).store(skip, R1);
        asm.label(nextRecord);
        writer.decrement(ofStream(Stream.RECORDS_LEFT));
        asm.jumpIf32(R1, EQUAL, 0, ignore);
        names.begin(NameReader.OWNER);
        asm.label(unasked);
        ContainerRing.count(writer, PortState.INCOMPLETE);
        asm.label(ignore);
        ignoreMessage(asm);
        asm.label(again).mov(R0, 0).exit();
        asm.label(stop).mov(R0, 1).exit();
    }

    /** Makes the parser skip to the next message. */
    static void ignoreMessage(BpfAssembler asm) {
        asm.store(ofStream(Stream.PHASE), AnswerPhase.IDLE.number());
        asm.store(ofStream(Stream.SKIP), Integer.MAX_VALUE);
        forgetName(asm);
    }

    /** Clears what another stream's name has left in this CPU's memory. */
    static void forgetName(BpfAssembler asm) {
        asm.store(ofAnswer(Answer.POINTER), 0).store(ofAnswer(Answer.ROLE), NameReader.QUESTION);
    }

    private void beginMessageIfDue() {
        Label udp = new Label("next datagram");
        Label begun = new Label("message has begun");
        writer.jumpIf(messageLeft, NOT_EQUAL, 0, begun);
        asm.store(skip, 0).store(ofStream(Stream.FIELD_FILLED), 0).store(position, 0);
        forgetName(asm);
        writer.jumpIf(Scratch.of(Scratch.DATAGRAM_LENGTH), NOT_EQUAL, 0, udp);
        asm.store(messageLeft, AnswerPhase.MESSAGE_LENGTH.length);
        expect(AnswerPhase.MESSAGE_LENGTH);
        asm.label(udp).store(messageLeft, R1);
        expect(AnswerPhase.HEADER);
        asm.label(begun);
    }

    /**
     * Skips to the end of the skipped bytes, of the message or of the frame. Bytes to which a
     * pointer may lead are read instead.
     */
    private void skipIfDue() {
        Label none = new Label("nothing to skip");
        Label inMessage = new Label("skip ends in the message");
        Label inFrame = new Label("skip ends in the frame");
        Label unread = new Label("skip without reading");
        asm.load(R3, skip).jumpIf(R3, EQUAL, 0, none);
        writer.jumpIf(ofStream(Stream.PHASE), EQUAL, AnswerPhase.IDLE.number(), unread);
        writer.jumpIf(position, LESS, Answer.MESSAGE.size(), none);
        asm.label(unread);
        asm.load(R1, messageLeft).jumpIf(R3, LESS_OR_EQUAL, R1, inMessage).mov(R3, R1);
        asm.label(inMessage).load(R1, Scratch.of(Scratch.END)).load(R2, offset).sub32(R1, R2);
        asm.jumpIf(R3, LESS_OR_EQUAL, R1, inFrame).mov(R3, R1);
        asm.label(inFrame).add32(R2, R3).store(offset, R2);
        asm.load(R1, position).add32(R1, R3).store(position, R1);
        for (Location left : List.of(skip, messageLeft)) {
            asm.load(R1, left).sub32(R1, R3).store(left, R1);
        }
        asm.jump(again).label(none);
    }

    /** Continues if the byte completes the field. */
    private void readByte() {
        Label inRecord = new Label("byte belongs to the record");
        Label kept = new Label("byte kept for pointers");
        Label wanted = new Label("byte is not skipped");
        Location filled = ofStream(Stream.FIELD_FILLED);
        Location message = ofAnswer(Answer.MESSAGE);
        Location input = new Location(R9, field.offset(), Byte.BYTES);
        writer.jumpIf(ofAnswer(Answer.ROLE), NOT_EQUAL, NameReader.TARGET, inRecord);
        writer.jumpIfDifferent(position, ofAnswer(Answer.DATA_END), inRecord);
        asm.jump(names.mismatch).label(inRecord);
        asm.load(R9, filled).and(R9, field.size() - 1).add(R9, R7).load(R2, offset);
        writer.loadBytes(input, stop);
        writer.decrement(messageLeft);
        asm.load(R1, offset).add32(R1, 1).store(offset, R1);
        asm.load(R3, position).mov(R1, R3).add32(R1, 1).store(position, R1);
        asm.jumpIf(R3, GREATER_OR_EQUAL, message.size(), kept).add(R3, R7);
        writer.copy(new Location(R3, message.offset(), Byte.BYTES), input);
        asm.label(kept);
        writer.jumpIf(skip, EQUAL, 0, wanted);
        writer.decrement(skip);
        asm.jump(again).label(wanted).load(R1, filled).add32(R1, 1).store(filled, R1);
        asm.load(R2, ofStream(Stream.FIELD_LENGTH)).jumpIf32(R1, LESS, R2, again).store(filled, 0);
    }

    private void handle(AnswerPhase phase) {
        switch (phase) {
            case IDLE, STORING -> asm.jump(ignore);
            case MESSAGE_LENGTH -> {
                asm.load(R1, word(0)).bigEndian16(R1).store(messageLeft, R1).store(position, 0);
                expect(AnswerPhase.HEADER);
            }
            case HEADER -> header();
            case LABEL -> names.label();
            case CHARACTER -> names.character();
            case POINTER -> names.pointer();
            case FOREIGN_LABEL -> names.foreignLabel();
            case QUESTION_TYPE_AND_CLASS -> {
                writer.jumpIf(word(2), NOT_EQUAL, network16(CLASS_IN), ignore);
                names.begin(NameReader.OWNER);
            }
            case RECORD_HEADER -> recordHeader();
            case IPV4_ADDRESS -> {
                Location mapped = key.get(RingKey.ADDRESS);
                asm.store(mapped.get(Addresses.UPPER_HALF), 0)
                        .store(mapped.get(Addresses.MARK), Addresses.IPV4_MARK);
                writer.copy(mapped.get(Addresses.IPV4), field.slice(0, Integer.BYTES));
                asm.jump(address);
            }
            case IPV6_ADDRESS -> {
                writer.copy(key.get(RingKey.ADDRESS), field);
                asm.jump(address);
            }
        }
    }

    private void header() {

        Location flow = Scratch.of(Scratch.FLOW);
        // An error or an empty answer ends its query too.
        findQuery(flow);
        asm.load(R1, word(2))
                .and(R1, network16(KIND_MASK))
                .jumpIf32(R1, NOT_EQUAL, network16(RESPONSE), ignore);
        writer.jumpIf(word(4), NOT_EQUAL, network16(1), ignore);
        asm.load(R1, word(6))
                .bigEndian16(R1)
                .jumpIf(R1, EQUAL, 0, ignore)
                .store(ofStream(Stream.RECORDS_LEFT), R1);
        writer.lookUp(Table.DNS_SERVERS, flow.get(RingKey.ADDRESS), ignore);
        writer.copy(ofStream(Stream.GRACE_TICKS), Server.GRACE_TICKS.at(R0));
        chain.begin();
        names.begin(NameReader.QUESTION);
    }

    /** An answer without a query is still read, to count it if it had an allowed name. */
    private void findQuery(Location flow) {
        Label overdue = new Label("query has no slot");
        Label asked = new Label("container has asked");
        Label done = new Label("query looked up");
        asm.store(ofAnswer(Answer.IS_ASKED), 0);
        writer.jumpIf(Scratch.of(Scratch.DATAGRAM_LENGTH), EQUAL, 0, asked);
        writer.copy(key, flow);
        writer.copy(key.get(RingKey.NUMBER), word(0));
        writer.lookUp(Table.DNS_QUERIES, key, overdue);
        jumpIfExpired(done);
        ContainerRing.settle(writer);
        asm.jump(asked).label(overdue);
        writer.lookUp(Table.DNS_OVERDUE, key, done);
        jumpIfExpired(done);
        writer.delete(Table.DNS_OVERDUE, key);
        asm.label(asked).store(ofAnswer(Answer.IS_ASKED), 1).label(done);
    }

    private void jumpIfExpired(Label expired) {
        asm.load(R1, RingEntry.EXPIRES.at(R0))
                .load(R2, Scratch.of(Scratch.NOW))
                .jumpIf32(R1, LESS_OR_EQUAL, R2, expired);
    }

    /** The type, class, TTL and length. A TTL with the highest bit counts as 0 (RFC 2181). */
    private void recordHeader() {
        Label positive = new Label("TTL is positive");
        Label limited = new Label("TTL is limited");
        Label notAlias = new Label("no CNAME record");
        Label notIpv4 = new Label("no A record");
        asm.load(R1, field.slice(4, Integer.BYTES))
                .bigEndian32(R1)
                .jumpIf32(R1, SIGNED_GREATER_OR_EQUAL, 0, positive)
                .mov(R1, 0)
                .label(positive)
                .jumpIf32(R1, LESS_OR_EQUAL, TTL_MAX, limited)
                .mov(R1, TTL_MAX)
                .label(limited)
                .mul32(R1, TICKS_PER_1024_SECONDS)
                .add32(R1, 1023)
                .shiftRight32(R1, 10)
                .store(ofStream(Stream.TTL_TICKS), R1)
                .load(R3, word(8))
                .bigEndian16(R3);
        asm.load(R1, position).add32(R1, R3).store(ofAnswer(Answer.DATA_END), R1);
        writer.jumpIf(word(2), NOT_EQUAL, network16(CLASS_IN), endRecord);
        writer.jumpIf(word(0), NOT_EQUAL, network16(TYPE_A), notIpv4);
        asm.jumpIf(R3, NOT_EQUAL, AnswerPhase.IPV4_ADDRESS.length, endRecord);
        expect(AnswerPhase.IPV4_ADDRESS);
        asm.label(notIpv4).jumpIf32(R1, NOT_EQUAL, network16(TYPE_CNAME), notAlias);
        writer.jumpIf(ofAnswer(Answer.IS_ON_CHAIN), EQUAL, 0, endRecord);
        chain.limitTtl();
        names.begin(NameReader.TARGET);
        asm.label(notAlias)
                .jumpIf32(R1, NOT_EQUAL, network16(TYPE_AAAA), endRecord)
                .jumpIf(R3, NOT_EQUAL, AnswerPhase.IPV6_ADDRESS.length, endRecord);
        expect(AnswerPhase.IPV6_ADDRESS);
    }

    /** Ends the step. */
    private void expect(AnswerPhase phase) {
        phase.enter(asm, again);
    }

    private Location word(int at) {
        return field.slice(at, Short.BYTES);
    }
}
