package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.Scratch.ofAnswer;
import static weave.kernel.endpoint.maps.Scratch.ofStream;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R7;

import java.util.List;
import weave.core.policy.DomainPattern;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Scratch.Answer;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/**
 * The part of the {@link AnswerParser} that reads a name, also behind compression pointers. The
 * question and the target of an alias replace {@link Answer#NAME}; an owner is compared with it.
 * All its sequences end with a jump.
 */
final class NameReader {
    /** Values of {@link Answer#ROLE}. */
    static final int QUESTION = 0;

    static final int OWNER = 1;
    static final int TARGET = 2;

    private static final int LABEL_LENGTH_MAX = 63;
    private static final int POINTER_BITS = 0xC0;
    private static final int HOPS_MAX = 32;

    /** The name is malformed, or is an owner other than the chain's last name. */
    final Label mismatch = new Label("name does not fit");

    private final ProgramWriter writer;
    private final BpfAssembler asm;
    private final AliasChain chain;
    private final Exits exits;
    private final Location input = ofStream(Stream.FIELD).slice(0, Byte.BYTES);
    private final Location name = ofAnswer(Answer.NAME);
    private final Location start = ofStream(Stream.NAME_START);
    private final Location labelLeft = ofStream(Stream.LABEL_LEFT);
    private final Location role = ofAnswer(Answer.ROLE);
    private final Location pointer = ofAnswer(Answer.POINTER);
    private final Label end = new Label("end of the name");
    private final Label onChain = new Label("owner is on the chain");

    /**
     * Where the parser continues.
     *
     * @param ignore skips the rest of the message
     * @param unasked the same, and counts the answer as lost
     * @param endRecord skips the rest of the record
     */
    record Exits(Label nextStep, Label ignore, Label unasked, Label endRecord) {}

    NameReader(ProgramWriter writer, AliasChain chain, Exits exits) {
        this.writer = writer;
        this.asm = writer.asm;
        this.chain = chain;
        this.exits = exits;
    }

    private void expect(AnswerPhase phase) {
        phase.enter(asm, exits.nextStep());
    }

    void begin(int nextRole) {
        asm.store(role, nextRole).store(start, name.size());
        for (Field field :
                List.of(Answer.HOPS, Answer.HASH, Answer.OWNER_POINTER, Answer.IS_ON_CHAIN)) {
            asm.store(ofAnswer(field), 0);
        }
        expect(AnswerPhase.LABEL);
    }

    /** Reads the byte behind a pointer, which must be an earlier one of the message. */
    void readBuffered(Label read) {
        Label beyond = new Label("pointer leads beyond the buffer");
        Location message = ofAnswer(Answer.MESSAGE);
        asm.load(R3, pointer)
                .load(R2, ofAnswer(Answer.POSITION))
                .jumpIf32(R3, GREATER, R2, mismatch);
        asm.mov(R1, R3).add32(R1, 1).store(pointer, R1).sub32(R3, 1);
        asm.jumpIf(R3, GREATER_OR_EQUAL, message.size(), beyond).add(R3, R7);
        writer.copy(input, new Location(R3, message.offset(), Byte.BYTES));
        asm.jump(read).label(beyond);
        chain.abandon();
        asm.jump(mismatch);
    }

    void label() {
        Label compressed = new Label("compression pointer");
        Label reserved = new Label("reserved type of label");
        Label first = new Label("first label");
        writer.jumpIf(input, EQUAL, 0, end);
        asm.jumpIf32(R1, GREATER_OR_EQUAL, POINTER_BITS, compressed);
        asm.jumpIf32(R1, GREATER, LABEL_LENGTH_MAX, reserved).store(labelLeft, R1);
        writer.jumpIf(start, EQUAL, name.size(), first);
        asm.mov(R3, '.');
        put();
        asm.label(first);
        expect(AnswerPhase.CHARACTER);
        asm.label(reserved);
        writer.jumpIf(role, NOT_EQUAL, OWNER, mismatch);
        writer.jumpIf(pointer, NOT_EQUAL, 0, mismatch);
        asm.jump(exits.ignore()).label(compressed);
        asm.and(R1, ~POINTER_BITS).shiftLeft(R1, Byte.SIZE).store(labelLeft, R1);
        writer.jumpIf(role, EQUAL, QUESTION, exits.ignore());
        expect(AnswerPhase.POINTER);
    }

    /** A label with a dot or a zero would look like another name. */
    void character() {
        Label lower = new Label("in lower case");
        writer.decrement(labelLeft);
        asm.load(R3, input)
                .jumpIf(R3, EQUAL, 0, mismatch)
                .jumpIf(R3, EQUAL, '.', mismatch)
                .jumpIf(R3, LESS, 'A', lower)
                .jumpIf(R3, GREATER, 'Z', lower)
                .add(R3, 'a' - 'A')
                .label(lower);
        put();
        writer.jumpIf(labelLeft, NOT_EQUAL, 0, exits.nextStep());
        expect(AnswerPhase.LABEL);
    }

    /** Puts the character in R3 before those of the name, or compares it. Continues. */
    private void put() {
        Label write = new Label("write the character");
        writer.decrement(start);
        asm.jumpIf32(R1, LESS, name.size() - DomainPattern.NAME_LENGTH_MAX, mismatch);
        asm.mov(R4, R1).and(R4, name.size() - 1).add(R4, R7);
        Location place = new Location(R4, name.offset(), Byte.BYTES);
        writer.jumpIf(role, NOT_EQUAL, OWNER, write);
        asm.load(R1, place).jumpIf(R1, NOT_EQUAL, R3, mismatch).label(write).store(place, R3);
        asm.load(R1, ofAnswer(Answer.HASH)).xor(R1, R3).mul32(R1, ProgramWriter.GOLDEN_RATIO);
        asm.store(ofAnswer(Answer.HASH), R1);
    }

    /** The owners of a long answer are mostly the same pointer, which is followed only once. */
    void pointer() {
        Label follow = new Label("follow the pointer");
        Location hops = ofAnswer(Answer.HOPS);
        asm.load(R3, input).load(R1, labelLeft).or(R3, R1).add32(R3, 1).store(pointer, R3);
        asm.load(R1, hops).add32(R1, 1).store(hops, R1).jumpIf32(R1, GREATER, HOPS_MAX, mismatch);
        asm.jumpIf32(R1, NOT_EQUAL, 1, follow);
        writer.jumpIf(role, NOT_EQUAL, OWNER, follow);
        writer.jumpIf(start, NOT_EQUAL, name.size(), follow);
        asm.store(ofAnswer(Answer.OWNER_POINTER), R3).load(R1, ofAnswer(Answer.NAME_POINTER));
        asm.jumpIf32(R1, EQUAL, R3, onChain).label(follow);
        expect(AnswerPhase.LABEL);
    }

    void foreignLabel() {
        Label compressed = new Label("compressed owner");
        Label last = new Label("end of the owner");
        writer.jumpIf(input, EQUAL, 0, last);
        asm.jumpIf32(R1, GREATER_OR_EQUAL, POINTER_BITS, compressed)
                .jumpIf32(R1, GREATER, LABEL_LENGTH_MAX, exits.ignore())
                .store(ofStream(Stream.SKIP), R1)
                .jump(exits.nextStep())
                .label(compressed)
                .store(ofStream(Stream.SKIP), 1)
                .label(last);
        expect(AnswerPhase.RECORD_HEADER);
    }

    /** Writes the code at which names end. */
    void writeEndings() {
        Label owner = new Label("end of an owner");
        Label question = new Label("name is complete");
        Label ownerRead = new Label("owner is read");
        asm.label(end);
        writer.jumpIf(role, EQUAL, OWNER, owner);
        writer.jumpIf(start, EQUAL, name.size(), mismatch);
        writer.jumpIf(role, EQUAL, QUESTION, question);
        writer.jumpIfDifferent(ofAnswer(Answer.POSITION), ofAnswer(Answer.DATA_END), mismatch);
        asm.label(question).store(pointer, 0);
        chain.append(exits.unasked());
        writer.jumpIf(role, EQUAL, TARGET, exits.endRecord());
        expect(AnswerPhase.QUESTION_TYPE_AND_CLASS);
        asm.label(owner);
        writer.jumpIfDifferent(start, ofAnswer(Answer.CHAIN_START), ownerRead);
        writer.copy(ofAnswer(Answer.NAME_POINTER), ofAnswer(Answer.OWNER_POINTER));
        asm.label(onChain)
                .store(ofAnswer(Answer.IS_ON_CHAIN), 1)
                .label(ownerRead)
                .store(pointer, 0);
        expect(AnswerPhase.RECORD_HEADER);
        writeMismatch(ownerRead);
    }

    private void writeMismatch(Label ownerRead) {
        Label owner = new Label("owner is not on the chain");
        asm.label(mismatch);
        writer.jumpIf(role, EQUAL, QUESTION, exits.ignore());
        asm.jumpIf32(R1, EQUAL, OWNER, owner).store(pointer, 0);
        chain.breakOff();
        asm.jump(exits.endRecord()).label(owner);
        writer.jumpIf(pointer, NOT_EQUAL, 0, ownerRead);
        writer.copy(ofStream(Stream.SKIP), labelLeft);
        expect(AnswerPhase.FOREIGN_LABEL);
    }
}
