package weave.kernel.endpoint.program;

import static weave.kernel.endpoint.maps.DomainLayouts.Scratch.ofStream;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R9;

import java.util.List;
import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Scratch;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;

/** The part of the {@link AnswerParser} that stores the address of one record. Changes R9. */
final class AddressLearner {
    /** The clock may be about to tick. */
    private static final int ROUNDING_TICKS = 1;

    private AddressLearner() {}

    /**
     * @param key has the address
     * @param learned has the name and its pattern
     */
    static void learn(ProgramWriter writer, Location key, Location learned) {
        Label learnable = new Label("address may be learned");
        Label failed = new Label("address not stored");
        Label done = new Label("record handled");
        Location range = Scratch.of(Scratch.GROUP_KEY);
        PolicyCheck.fillGroupKey(
                writer, range, Scratch.of(Scratch.EPOCH), key.get(RingKey.ADDRESS));
        writer.lookUp(Table.DNS_EXCLUDED, range, learnable);
        writer.asm.jump(done).label(learnable).load(R1, Scratch.of(Scratch.NOW));
        for (Field ticks : List.of(Stream.TTL_TICKS, Stream.GRACE_TICKS)) {
            writer.asm.load(R2, ofStream(ticks)).add32(R1, R2);
        }
        writer.asm
                .add32(R1, ROUNDING_TICKS)
                .store(learned.get(RingEntry.EXPIRES), R1)
                .store(key.get(RingKey.PORT), 0);
        writer.copy(key.get(RingKey.IFINDEX), Scratch.of(Scratch.FLOW).get(RingKey.IFINDEX));
        chooseWay(writer, key, learned);
        ContainerRing.ADDRESSES.store(writer, key, learned, failed);
        ContainerRing.count(writer, PortState.LEARNED);
        writer.asm.jump(done).label(failed);
        ContainerRing.count(writer, PortState.INCOMPLETE);
        writer.asm.label(done);
    }

    /**
     * Takes the first way that is free or has the same pattern, or else the one that expires first.
     * R9 is the least expiry so far, with its way in the lowest byte.
     */
    private static void chooseWay(ProgramWriter writer, Location key, Location learned) {
        Label same = new Label("same pattern");
        Label chosen = new Label("way chosen");
        BpfAssembler asm = writer.asm;
        Location expires = learned.get(RingEntry.EXPIRES);
        asm.mov(R9, -1);
        for (int way = 0; way < Learned.WAYS; way++) {
            Label later = new Label("way expires later");
            asm.store(key.get(RingKey.NUMBER), way);
            writer.lookUp(Table.DNS_LEARNED, key, chosen);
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
        writer.lookUp(Table.DNS_LEARNED, key, chosen);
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
