package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.Scratch.ofAnswer;
import static weave.kernel.endpoint.maps.Scratch.ofStream;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.NameKey;
import weave.kernel.endpoint.maps.DomainLayouts.PatternMatch;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Scratch.Answer;
import weave.kernel.endpoint.maps.Scratch.Candidate;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;

/**
 * The part of the {@link AnswerParser} that follows the CNAME records from the question, and
 * collects the names that match a pattern as {@link Candidate}s.
 */
final class AliasChain {
    /** A value of {@link Answer#CHAIN_START} that no owner has. */
    private static final int BROKEN = -1;

    /** The end of a name such as {@code db.shop.svc.cluster.local}, as a key begins with it. */
    private static final String LOCAL = "lacol.";

    private final ProgramWriter writer;
    private final BpfAssembler asm;
    private final Location count = ofAnswer(Answer.CANDIDATE_COUNT);

    AliasChain(ProgramWriter writer) {
        this.writer = writer;
        this.asm = writer.asm;
    }

    /** Turns an index in a register into the base of that candidate. */
    static Location candidateAt(BpfAssembler asm, Register index) {
        asm.and(index, Answer.CANDIDATES_MAX).mul(index, Candidate.LAYOUT.size()).add(index, R7);
        return new Location(index, ofAnswer(Answer.CANDIDATES).offset(), Candidate.LAYOUT.size());
    }

    /** Precedes the question. */
    void begin() {
        asm.store(count, 0).store(ofAnswer(Answer.IS_GRANTED), 0);
        asm.store(ofAnswer(Answer.CHAIN_TICKS), Integer.MAX_VALUE);
    }

    /** Takes the TTL of the current record into account. */
    void limitTtl() {
        Label done = new Label("TTL of the chain is known");
        asm.load(R1, ofStream(Stream.TTL_TICKS)).load(R2, ofAnswer(Answer.CHAIN_TICKS));
        asm.jumpIf32(R1, GREATER_OR_EQUAL, R2, done).store(ofAnswer(Answer.CHAIN_TICKS), R1);
        asm.label(done);
    }

    /** No later record belongs to the chain. */
    void breakOff() {
        asm.store(ofAnswer(Answer.CHAIN_START), BROKEN).store(ofAnswer(Answer.NAME_POINTER), 0);
    }

    /** The same for a chain that is too long to follow; counted if an address may be lost. */
    void abandon() {
        Label done = new Label("chain abandoned");
        writer.jumpIf(ofAnswer(Answer.IS_GRANTED), NOT_EQUAL, 0, done);
        writer.jumpIf(ofAnswer(Answer.CHAIN_START), EQUAL, BROKEN, done);
        ContainerRing.count(writer, PortState.INCOMPLETE);
        asm.label(done);
        breakOff();
    }

    /**
     * Appends the name that has just been read. Changes R9.
     *
     * @param unasked where to go if it is granted, but the container's query is unknown
     */
    void append(Label unasked) {
        Label done = new Label("name appended");
        Location text = ofAnswer(Answer.NAME);
        asm.load(R3, ofStream(Stream.NAME_START)).store(ofAnswer(Answer.CHAIN_START), R3);
        asm.and(R3, text.size() - 1).add(R3, R7).store(ofAnswer(Answer.NAME_POINTER), 0);
        Location candidate = candidateAt(asm.load(R9, count), R9);
        Location name = candidate.get(Candidate.LEARNED).get(Learned.NAME);
        writer.copy(name.get(NameKey.TEXT), new Location(R3, text.offset(), text.size()));
        asm.store(name.get(NameKey.PREFIX_BITS), text.size() * Byte.SIZE);
        chooseReportedName(name);
        DomainCheck.findPattern(writer, name, Scratch.of(Scratch.EPOCH), done);
        writer.copy(candidate.get(Candidate.LEARNED).get(Learned.PATTERN), PatternMatch.ID.at(R0));
        writer.copy(candidate.get(Candidate.HASH), ofAnswer(Answer.HASH));
        setFlags(candidate.get(Candidate.FLAGS), unasked);
        Label full = new Label("too many candidates");
        writer.jumpIf(count, GREATER_OR_EQUAL, Answer.CANDIDATES_MAX, full);
        asm.add32(R1, 1).store(count, R1).jump(done).label(full);
        asm.load(R1, candidate.get(Candidate.FLAGS))
                .and(R1, Candidate.GRANTED)
                .jumpIf(R1, EQUAL, 0, done);
        ContainerRing.count(writer, PortState.INCOMPLETE);
        asm.label(done);
    }

    /** Reports show the first name that is not a cluster's alias or a search domain's. */
    private void chooseReportedName(Location name) {
        Label replace = new Label("report this name");
        Label done = new Label("reported name chosen");
        Location reported = ofStream(Stream.LEARNED).get(Learned.NAME);
        writer.jumpIf(ofAnswer(Answer.ROLE), EQUAL, NameReader.QUESTION, replace);
        for (int i = 0; i < LOCAL.length(); i++) {
            writer.jumpIf(reported.get(NameKey.TEXT).slice(i, 1), NOT_EQUAL, LOCAL.charAt(i), done);
        }
        asm.label(replace);
        writer.copy(reported, name);
        asm.label(done);
    }

    /** R0 points to the name's {@link PatternMatch}. */
    private void setFlags(Location flags, Label unasked) {
        Label alias = new Label("target of an alias");
        Label open = new Label("no name supersedes it");
        Label done = new Label("flags set");
        asm.load(R3, PatternMatch.CLASS.at(R0)).store(flags, Candidate.QUESTION);
        writer.jumpIf(ofAnswer(Answer.ROLE), NOT_EQUAL, NameReader.QUESTION, alias);
        asm.jump(open).label(alias).store(flags, Candidate.SUPERSEDED);
        writer.jumpIf(ofAnswer(Answer.IS_GRANTED), NOT_EQUAL, 0, done);
        asm.store(flags, 0).label(open);
        DomainCheck.findGrant(writer, done);
        writer.jumpIf(ofAnswer(Answer.IS_ASKED), EQUAL, 0, unasked);
        writer.setBits(flags, Candidate.GRANTED);
        writer.jumpIf(ofAnswer(Answer.ROLE), NOT_EQUAL, NameReader.QUESTION, done);
        asm.store(ofAnswer(Answer.IS_GRANTED), 1).label(done);
    }
}
