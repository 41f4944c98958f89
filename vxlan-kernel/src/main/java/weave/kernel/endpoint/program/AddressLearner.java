package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.Scratch.ofAnswer;
import static weave.kernel.endpoint.maps.Scratch.ofStream;
import static weave.linux.bpf.BpfConstants.BPF_ANY;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Scratch.Answer;
import weave.kernel.endpoint.maps.Scratch.Candidate;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/**
 * The part of the {@link AnswerParser} that stores the address of one record, which is in {@link
 * Scratch#KEY}, under each {@link Candidate}.
 */
final class AddressLearner {
    /** The clock may be about to tick. */
    private static final int ROUNDING_TICKS = 1;

    private final ProgramWriter writer;
    private final BpfAssembler asm;
    private final Location key = Scratch.of(Scratch.KEY);
    private final Location candidate = Scratch.of(Scratch.CANDIDATE);
    private final Location learned = candidate.get(Candidate.LEARNED);
    private final Location next = ofAnswer(Answer.NEXT_STORE);

    AddressLearner(ProgramWriter writer) {
        this.writer = writer;
        this.asm = writer.asm;
    }

    /** Continues if a name may allow the address, and records its latest name. */
    void begin(Label excluded) {
        Label learnable = new Label("address may be learned");
        Location range = Scratch.of(Scratch.GROUP_KEY);
        Location recent = ofStream(Stream.LEARNED);
        PolicyCheck.fillGroupKey(
                writer, range, Scratch.of(Scratch.EPOCH), key.get(RingKey.ADDRESS));
        writer.lookUp(Table.DNS_EXCLUDED, range, learnable);
        asm.jump(excluded).label(learnable);
        writer.copy(key.get(RingKey.IFINDEX), Scratch.of(Scratch.FLOW).get(RingKey.IFINDEX));
        asm.store(key.get(RingKey.PORT), 0).store(key.get(RingKey.NUMBER), 0).store(next, 0);
        asm.load(R3, ofStream(Stream.TTL_TICKS));
        limitByChain();
        setExpiry(recent);
        writer.update(Table.DNS_RECENT, key, recent, BPF_ANY);
    }

    /** Writes one entry, and continues. Jumps once all are written. Changes R8 and R9. */
    void storeNext(Label finished) {
        Label standby = new Label("entry on standby");
        Label valid = new Label("name is valid for new connections");
        Label failed = new Label("address not stored");
        Label done = new Label("candidate handled");
        Location flags = candidate.get(Candidate.FLAGS);
        asm.load(R3, next).add32(R3, 1).store(next, R3).sub32(R3, 1).shiftRight32(R3, 1);
        asm.load(R2, ofAnswer(Answer.CANDIDATE_COUNT)).jumpIf32(R3, GREATER_OR_EQUAL, R2, finished);
        writer.copy(candidate, AliasChain.candidateAt(asm, R3));
        loadTtl(done);
        setExpiry(learned);
        asm.load(R1, next).and(R1, 1).jumpIf(R1, EQUAL, 0, standby);
        asm.load(R1, flags).and(R1, Candidate.GRANTED).jumpIf(R1, EQUAL, 0, done);
        chooseWay(ContainerRing.ADDRESSES);
        ContainerRing.ADDRESSES.store(writer, key, learned, failed);
        ContainerRing.count(writer, PortState.LEARNED);
        asm.jump(done).label(failed);
        ContainerRing.count(writer, PortState.INCOMPLETE);
        asm.jump(done).label(standby);
        asm.load(R1, flags).and(R1, Candidate.SUPERSEDED).jumpIf(R1, EQUAL, 0, valid);
        asm.store(learned.get(RingEntry.EXPIRES), 0).label(valid);
        storeOnStandby(done);
        asm.label(done);
    }

    /** R3 is then the TTL. The target of an alias stands only for the chain's own addresses. */
    private void loadTtl(Label foreign) {
        Label known = new Label("TTL is known");
        asm.load(R3, ofStream(Stream.TTL_TICKS));
        writer.jumpIf(candidate.get(Candidate.FLAGS), ANY_BIT_OF, Candidate.QUESTION, known);
        writer.jumpIf(ofAnswer(Answer.IS_ON_CHAIN), EQUAL, 0, foreign);
        limitByChain();
        asm.label(known);
    }

    private void limitByChain() {
        Label limited = new Label("TTL is limited by the chain");
        asm.load(R1, ofAnswer(Answer.CHAIN_TICKS)).jumpIf32(R3, LESS_OR_EQUAL, R1, limited);
        asm.mov(R3, R1).label(limited);
    }

    /** R3 is the TTL. */
    private void setExpiry(Location entry) {
        asm.load(R1, Scratch.of(Scratch.NOW)).add32(R3, R1);
        asm.load(R1, ofStream(Stream.GRACE_TICKS)).add32(R3, R1).add32(R3, ROUNDING_TICKS);
        asm.store(entry.get(RingEntry.EXPIRES), R3);
    }

    private void storeOnStandby(Label done) {
        Label failed = new Label("no room on standby");
        writer.lookUp(Table.DNS_SB_PORTS, key.get(RingKey.IFINDEX), done);
        asm.mov(R8, R0);
        writer.copy(learned.get(Learned.PATTERN), candidate.get(Candidate.HASH));
        chooseWay(ContainerRing.STANDBY);
        ContainerRing.STANDBY.store(writer, key, learned, failed);
        asm.jump(done).label(failed);
        ContainerRing.count(writer, PortState.EVICTED);
    }

    /**
     * Takes the first way that is free or has the same pattern, or else the one that expires first.
     * R9 is the least expiry so far, with its way in the lowest byte.
     */
    private void chooseWay(ContainerRing ring) {
        Label same = new Label("same pattern");
        Label chosen = new Label("way chosen");
        Location expires = learned.get(RingEntry.EXPIRES);
        asm.mov(R9, -1);
        for (int way = 0; way < Learned.WAYS; way++) {
            Label later = new Label("way expires later");
            asm.store(key.get(RingKey.NUMBER), way);
            writer.lookUp(ring.table, key, chosen);
            asm.load(R1, Learned.PATTERN.at(R0))
                    .load(R2, learned.get(Learned.PATTERN))
                    .jumpIf(R1, EQUAL, R2, same)
                    .load(R1, RingEntry.EXPIRES.at(R0))
                    .shiftLeft(R1, Byte.SIZE)
                    .or(R1, way)
                    .jumpIf(R1, GREATER, R9, later)
                    .mov(R9, R1)
                    .label(later);
        }
        asm.and(R9, 0xFF).store(key.get(RingKey.NUMBER), R9);
        writer.lookUp(ring.table, key, chosen);
        ContainerRing.countIfLive(writer, RingEntry.EXPIRES.at(R0));
        // A client may still cache an earlier answer with a longer TTL.
        asm.jump(chosen)
                .label(same)
                .load(R1, RingEntry.EXPIRES.at(R0))
                .load(R2, expires)
                .jumpIf32(R1, LESS_OR_EQUAL, R2, chosen)
                .store(expires, R1)
                .label(chosen);
    }
}
