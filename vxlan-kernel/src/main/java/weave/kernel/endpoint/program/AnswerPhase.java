package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.Scratch.ofStream;

import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;

/** The field that the {@link AnswerParser} is reading, with its length. */
enum AnswerPhase {
    /** The rest of the message is of no interest. */
    IDLE(0),
    MESSAGE_LENGTH(Short.BYTES),
    HEADER(12),
    LABEL(1),
    CHARACTER(1),
    QUESTION_TYPE_AND_CLASS(Integer.BYTES),
    /** A label of an owner that is not on the chain. */
    FOREIGN_LABEL(1),
    RECORD_HEADER(10),
    IPV4_ADDRESS(Integer.BYTES),
    IPV6_ADDRESS(Addresses.LENGTH),
    /** The second byte of a compression pointer. */
    POINTER(1),
    /** An address is being stored. */
    STORING(0);

    final int length;

    AnswerPhase(int length) {
        this.length = length;
    }

    /** The value of {@link Stream#PHASE}. Other releases adopt the streams, so it must stay. */
    @SuppressWarnings("EnumOrdinal")
    int number() {
        return ordinal();
    }

    /** Writes the code that enters this phase, and ends the step. */
    void enter(BpfAssembler asm, Label nextStep) {
        asm.store(ofStream(Stream.PHASE), number())
                .store(ofStream(Stream.FIELD_LENGTH), length)
                .jump(nextStep);
    }
}
