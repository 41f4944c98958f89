package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.DomainLayouts.Scratch.ofStream;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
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
import weave.core.policy.DomainPattern;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.NameKey;
import weave.kernel.endpoint.maps.DomainLayouts.PatternMatch;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Scratch;
import weave.kernel.endpoint.maps.DomainLayouts.Server;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Struct;

/**
 * The callback of {@code bpf_loop} that reads DNS answers (RFC 1035). Each call reads one byte or
 * skips some, and all state is in the {@link Stream}, so a message may be split anywhere. If the
 * question matches a rule of the container, every A and AAAA record of the answer section is
 * learned. It has no stack, all of which the main function may need.
 */
final class AnswerParser {
    /** The phase in which the rest of a message is of no interest. */
    static final int IDLE = 0;

    private static final int HEADER_LENGTH = 12;
    private static final int RESPONSE = 0x8000;

    /** QR, the opcode and the response code. */
    private static final int KIND_MASK = 0xF80F;

    private static final int LABEL_LENGTH_MAX = 63;
    private static final int POINTER = 0xC0;
    private static final int RECORD_HEADER_LENGTH = 10;
    private static final int TYPE_A = 1;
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

    /** The field that is being read, with its length. */
    private enum Phase {
        MESSAGE_LENGTH(Short.BYTES),
        HEADER(HEADER_LENGTH),
        QUESTION_LABEL(1),
        QUESTION_CHARACTER(1),
        QUESTION_TYPE_AND_CLASS(Integer.BYTES),
        OWNER_LABEL(1),
        RECORD_HEADER(RECORD_HEADER_LENGTH),
        IPV4_ADDRESS(Integer.BYTES),
        IPV6_ADDRESS(Addresses.LENGTH);

        private final int length;

        Phase(int length) {
            this.length = length;
        }

        int number() {
            return IDLE + 1 + ordinal();
        }
    }

    private final ProgramWriter writer;
    private final BpfAssembler asm;
    private final Location field = ofStream(Stream.FIELD);
    private final Location learned = ofStream(Stream.LEARNED);
    private final Location name = learned.get(Learned.NAME).get(NameKey.TEXT);
    private final Location messageLeft = ofStream(Stream.MESSAGE_LEFT);
    private final Location skip = ofStream(Stream.SKIP);
    private final Location offset = Scratch.of(Scratch.OFFSET);
    private final Location key = Scratch.of(Scratch.KEY);

    private final Label again = new Label("next step");
    private final Label ignore = new Label("ignore the message");
    private final Label stop = new Label("frame is read");
    private final Label address = new Label("address is in the key");
    private final Label nextRecord = new Label("next record");

    private AnswerParser(ProgramWriter writer) {
        this.writer = writer;
        this.asm = writer.asm;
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
        asm.load(R1, offset).load(R2, Scratch.of(Scratch.END));
        asm.jumpIf32(R1, GREATER_OR_EQUAL, R2, stop);
        beginMessageIfDue();
        skipIfDue();
        readByte();
        for (Phase phase : Phase.values()) {
            Label other = new Label("not " + phase);
            writer.jumpIf(ofStream(Stream.PHASE), NOT_EQUAL, phase.number(), other);
            handle(phase);
            asm.label(other);
        }
        asm.jump(ignore).label(address);
        AddressLearner.learn(writer, key, learned);
        asm.label(nextRecord);
        decrement(ofStream(Stream.RECORDS_LEFT));
        asm.jumpIf32(R1, EQUAL, 0, ignore);
        expect(Phase.OWNER_LABEL);
        asm.label(ignore).store(ofStream(Stream.PHASE), IDLE).store(skip, Integer.MAX_VALUE);
        asm.label(again).mov(R0, 0).exit();
        asm.label(stop).mov(R0, 1).exit();
    }

    private void beginMessageIfDue() {
        Label udp = new Label("next datagram");
        Label begun = new Label("message has begun");
        writer.jumpIf(messageLeft, NOT_EQUAL, 0, begun);
        asm.store(skip, 0).store(ofStream(Stream.FIELD_FILLED), 0);
        writer.jumpIf(Scratch.of(Scratch.DATAGRAM_LENGTH), NOT_EQUAL, 0, udp);
        asm.store(messageLeft, Phase.MESSAGE_LENGTH.length);
        expect(Phase.MESSAGE_LENGTH);
        asm.label(udp).store(messageLeft, R1);
        expect(Phase.HEADER);
        asm.label(begun);
    }

    /** Skips to the end of the skipped bytes, of the message or of the frame. */
    private void skipIfDue() {
        Label none = new Label("nothing to skip");
        Label inMessage = new Label("skip ends in the message");
        Label inFrame = new Label("skip ends in the frame");
        asm.load(R3, skip).jumpIf(R3, EQUAL, 0, none);
        asm.load(R1, messageLeft).jumpIf(R3, LESS_OR_EQUAL, R1, inMessage).mov(R3, R1);
        asm.label(inMessage).load(R1, Scratch.of(Scratch.END)).load(R2, offset).sub32(R1, R2);
        asm.jumpIf(R3, LESS_OR_EQUAL, R1, inFrame).mov(R3, R1);
        asm.label(inFrame).add32(R2, R3).store(offset, R2);
        for (Location left : List.of(skip, messageLeft)) {
            asm.load(R1, left).sub32(R1, R3).store(left, R1);
        }
        asm.jump(again).label(none);
    }

    /** Continues if the byte completes the field. */
    private void readByte() {
        Location filled = ofStream(Stream.FIELD_FILLED);
        asm.load(R9, filled).and(R9, field.size() - 1).add(R9, R7).load(R2, offset);
        writer.loadBytes(new Location(R9, field.offset(), Byte.BYTES), stop);
        decrement(messageLeft);
        asm.load(R1, offset).add32(R1, 1).store(offset, R1);
        asm.load(R1, filled).add32(R1, 1).store(filled, R1);
        asm.load(R2, ofStream(Stream.FIELD_LENGTH)).jumpIf32(R1, LESS, R2, again).store(filled, 0);
    }

    private void handle(Phase phase) {
        switch (phase) {
            case MESSAGE_LENGTH -> {
                asm.load(R1, word(0)).bigEndian16(R1).store(messageLeft, R1);
                expect(Phase.HEADER);
            }
            case HEADER -> header();
            case QUESTION_LABEL -> questionLabel();
            case QUESTION_CHARACTER -> questionCharacter();
            case QUESTION_TYPE_AND_CLASS -> {
                writer.jumpIf(word(2), NOT_EQUAL, network16(CLASS_IN), ignore);
                expect(Phase.OWNER_LABEL);
            }
            case OWNER_LABEL -> ownerLabel();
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
        Label asked = new Label("container has asked");
        Location flow = Scratch.of(Scratch.FLOW);
        asm.load(R1, word(2))
                .and(R1, network16(KIND_MASK))
                .jumpIf32(R1, NOT_EQUAL, network16(RESPONSE), ignore);
        writer.jumpIf(word(4), NOT_EQUAL, network16(1), ignore);
        asm.load(R1, word(6))
                .bigEndian16(R1)
                .jumpIf(R1, EQUAL, 0, ignore)
                .store(ofStream(Stream.RECORDS_LEFT), R1);
        writer.jumpIf(Scratch.of(Scratch.DATAGRAM_LENGTH), EQUAL, 0, asked);
        writer.copy(key, flow);
        writer.copy(key.get(RingKey.NUMBER), word(0));
        writer.lookUp(Table.DNS_QUERIES, key, ignore);
        asm.load(R1, RingEntry.EXPIRES.at(R0))
                .load(R2, Scratch.of(Scratch.NOW))
                .jumpIf32(R1, LESS_OR_EQUAL, R2, ignore)
                .label(asked);
        writer.lookUp(Table.DNS_SERVERS, flow.get(RingKey.ADDRESS), ignore);
        writer.copy(ofStream(Stream.GRACE_TICKS), Server.GRACE_TICKS.at(R0));
        asm.store(ofStream(Stream.NAME_START), name.size());
        expect(Phase.QUESTION_LABEL);
    }

    private void questionLabel() {
        Label first = new Label("first label");
        Label end = new Label("end of the name");
        writer.jumpIf(firstByte(), EQUAL, 0, end);
        asm.jumpIf32(R1, GREATER, LABEL_LENGTH_MAX, ignore).store(ofStream(Stream.LABEL_LEFT), R1);
        writer.jumpIf(ofStream(Stream.NAME_START), EQUAL, name.size(), first);
        asm.mov(R3, '.');
        prepend();
        asm.label(first);
        expect(Phase.QUESTION_CHARACTER);
        asm.label(end);
        matchName();
        expect(Phase.QUESTION_TYPE_AND_CLASS);
    }

    /** A label with a dot or a zero would look like another name. */
    private void questionCharacter() {
        Label lower = new Label("in lower case");
        asm.load(R3, firstByte())
                .jumpIf(R3, EQUAL, 0, ignore)
                .jumpIf(R3, EQUAL, '.', ignore)
                .jumpIf(R3, LESS, 'A', lower)
                .jumpIf(R3, GREATER, 'Z', lower)
                .add(R3, 'a' - 'A')
                .label(lower);
        prepend();
        decrement(ofStream(Stream.LABEL_LEFT));
        asm.jumpIf32(R1, NOT_EQUAL, 0, again);
        expect(Phase.QUESTION_LABEL);
    }

    /** Puts the character in R3 before those of the name. */
    private void prepend() {
        decrement(ofStream(Stream.NAME_START));
        asm.jumpIf32(R1, LESS, name.size() - DomainPattern.NAME_LENGTH_MAX, ignore)
                .and(R1, name.size() - 1)
                .add(R1, R7)
                .store8(R1, name.offset(), R3);
    }

    /** Moves the name to the start of its key, and continues if a rule of the container has it. */
    private void matchName() {
        Location nameKey = learned.get(Learned.NAME);
        Location epoch = Scratch.of(Scratch.EPOCH);
        writer.jumpIf(ofStream(Stream.NAME_START), GREATER_OR_EQUAL, name.size(), ignore);
        asm.and(R1, name.size() - 1).mov(R3, R7).add(R3, R1);
        writer.copy(name, new Location(R3, name.offset(), name.size()));
        asm.store(nameKey.get(NameKey.PREFIX_BITS), name.size() * Byte.SIZE);
        DomainCheck.findPattern(writer, nameKey, epoch, ignore);
        writer.copy(learned.get(Learned.PATTERN), PatternMatch.ID.at(R0));
        asm.load(R3, PatternMatch.CLASS.at(R0));
        DomainCheck.findGrant(
                writer, Scratch.of(Scratch.ROW_KEY), epoch, Scratch.of(Scratch.SIDE), ignore);
    }

    private void ownerLabel() {
        Label pointer = new Label("compressed name");
        Label end = new Label("end of the owner");
        writer.jumpIf(firstByte(), EQUAL, 0, end);
        asm.jumpIf32(R1, GREATER_OR_EQUAL, POINTER, pointer)
                .jumpIf32(R1, GREATER, LABEL_LENGTH_MAX, ignore)
                .store(skip, R1)
                .jump(again)
                .label(pointer)
                .store(skip, 1)
                .label(end);
        expect(Phase.RECORD_HEADER);
    }

    /** The type, class, TTL and length. A TTL with the highest bit counts as 0 (RFC 2181). */
    private void recordHeader() {
        Label positive = new Label("TTL is positive");
        Label limited = new Label("TTL is limited");
        Label other = new Label("other record");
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
        writer.jumpIf(word(2), NOT_EQUAL, network16(CLASS_IN), other);
        writer.jumpIf(word(0), NOT_EQUAL, network16(TYPE_A), notIpv4);
        asm.jumpIf(R3, NOT_EQUAL, Phase.IPV4_ADDRESS.length, other);
        expect(Phase.IPV4_ADDRESS);
        asm.label(notIpv4)
                .jumpIf32(R1, NOT_EQUAL, network16(TYPE_AAAA), other)
                .jumpIf(R3, NOT_EQUAL, Phase.IPV6_ADDRESS.length, other);
        expect(Phase.IPV6_ADDRESS);
        asm.label(other).store(skip, R3).jump(nextRecord);
    }

    /** Ends the step. */
    private void expect(Phase phase) {
        asm.store(ofStream(Stream.PHASE), phase.number())
                .store(ofStream(Stream.FIELD_LENGTH), phase.length)
                .jump(again);
    }

    /** R1 is then the new value. */
    private void decrement(Location counter) {
        asm.load(R1, counter).sub32(R1, 1).store(counter, R1);
    }

    private Location firstByte() {
        return field.slice(0, Byte.BYTES);
    }

    private Location word(int at) {
        return field.slice(at, Short.BYTES);
    }
}
