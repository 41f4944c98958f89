package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_ANY;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_loop;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import java.util.List;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.Tcp;
import weave.core.frame.Udp;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.DomainLayouts;
import weave.kernel.endpoint.maps.DomainLayouts.PortState;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.DomainLayouts.Server;
import weave.kernel.endpoint.maps.DomainLayouts.Stream;
import weave.kernel.endpoint.maps.PolicyLayouts.RowKey;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The stage for accepted DNS packets of containers that have rules with domain names, or audited
 * egress rules. It records their queries to trusted resolvers, and has the {@link AnswerParser}
 * read the answers before they are delivered. R7 points to the {@link Scratch}, and R8 to the
 * {@link PortState}.
 *
 * <p>A TCP stream is read from its first byte and in order. A container controls where segments
 * begin, and could otherwise pass off a TXT record's data as an answer.
 */
final class DnsSnooper {
    /** Longer than resolvers wait for their upstream. */
    private static final int QUERY_TIMEOUT = Clock.ticks(30);

    private static final int DATAGRAM_LENGTH_MAX = 0xFFFF;

    /** More than any frame needs, unless its compression pointers are made to waste time. */
    private static final int STEPS_MAX = 1 << 20;

    private static final int SYN = 0x02;

    /** As {@link RingEntry#EXPIRES}: pending until the container closes it. */
    private static final int OPEN_STREAM = -1;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location flow = Scratch.of(Scratch.FLOW);
    private final Location stream = Scratch.of(Scratch.STREAM);
    private final Label parser = new Label("answer parser");
    private final Label incomplete = new Label("DNS packet not read");
    private final Label done = new Label("DNS packet read");

    DnsSnooper(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
    }

    private boolean isOn() {
        return pipeline.hasDomains && !pipeline.hook.isAtBridge();
    }

    /** Precedes the rewriting of the packet. Changes R7 to R9. */
    void inspect() {
        if (!isOn()) {
            return;
        }
        pipeline.mergeStates();
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            identifyFlow(pipeline.stack.allocate(RingKey.LAYOUT));
        }
        if (pipeline.isOutbound) {
            recordQuery();
        } else {
            readAnswer();
        }
        asm.jump(done).label(incomplete);
        ContainerRing.count(pipeline, PortState.INCOMPLETE);
        asm.label(done);
    }

    /** Writes the callback, which must follow the main function. */
    void writeParser() {
        if (isOn() && !pipeline.isOutbound) {
            AnswerParser.write(pipeline, parser);
        }
    }

    /** The key has the addresses that the container sees. */
    private void identifyFlow(Location key) {
        Label dns = new Label("DNS packet");
        if (!pipeline.isOutbound) {
            Label plain = new Label("answer is not translated");
            pipeline.jumpIfClear(pipeline.flags, Connection.TRANSLATED, plain);
            fillKey(
                    key,
                    pipeline.target.get(Translation.OTHER_ADDRESS),
                    pipeline.target.get(Translation.OTHER_PORT),
                    pipeline.target.get(Translation.OWN_PORT));
            asm.jump(dns).label(plain);
        }
        fillKey(
                key,
                pipeline.wire.get(ConnectionKey.OTHER_ADDRESS),
                pipeline.wire.get(ConnectionKey.OTHER_PORT),
                pipeline.wire.get(ConnectionKey.OWN_PORT));
        asm.label(dns);
        pipeline.jumpIf(pipeline.packetClass, NOT_EQUAL, PacketParser.TRACKED, done);
        pipeline.jumpUnlessTcpOrUdp(done);
        Location ifindex = pipeline.wire.get(ConnectionKey.IFINDEX);
        pipeline.lookUp(Table.DNS_PORTS, ifindex, done);
        asm.mov(R8, R0).store(key.get(RingKey.IFINDEX), 0);
        pipeline.lookUp(Table.DNS_SCRATCH, key.get(RingKey.IFINDEX), done);
        asm.mov(R7, R0).store(key.get(RingKey.NUMBER), 0);
        pipeline.copy(key.get(RingKey.IFINDEX), ifindex);
        pipeline.copy(flow, key);
        pipeline.copy(Scratch.of(Scratch.NOW), pipeline.now);
        PolicyCheck.findSubject(pipeline, ifindex, done);
        pipeline.copy(pipeline.side, Subject.EGRESS.at(R0));
    }

    private void fillKey(Location key, Location server, Location serverPort, Location ownPort) {
        pipeline.jumpIf(serverPort, NOT_EQUAL, DomainLayouts.DNS_PORT, done);
        pipeline.copy(key.get(RingKey.ADDRESS), server);
        pipeline.copy(key.get(RingKey.PORT), ownPort);
    }

    private void recordQuery() {
        Label first = new Label("query or SYN");
        Label syn = new Label("SYN to a resolver");
        Label untrusted = new Label("resolver is not trusted");
        Label tcp = new Label("DNS over TCP");
        Location query = stream.get(Stream.ENTRY);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.UDP, first);
        pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, syn);
        pipeline.jumpIfClear(pipeline.stateFlags, Connection.FIN | Connection.RST, done);
        pipeline.lookUp(Table.DNS_STREAMS, flow, done);
        ContainerRing.settle(pipeline);
        asm.jump(done).label(syn);
        // The sequence numbers of an earlier connection from this port no longer apply.
        forgetStream();
        asm.label(first);
        requireReadingPort();
        pipeline.lookUp(Table.DNS_SERVERS, flow.get(RingKey.ADDRESS), untrusted);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, tcp);
        asm.load(R2, pipeline.transportOffset).add(R2, Udp.HEADER_LENGTH);
        pipeline.loadBytes(flow.get(RingKey.NUMBER), done);
        asm.load(R1, pipeline.now)
                .add32(R1, QUERY_TIMEOUT)
                .or(R1, RingEntry.PENDING)
                .store(query.get(RingEntry.EXPIRES), R1);
        ContainerRing.QUERIES.store(pipeline, flow, query, incomplete);
        asm.jump(done).label(tcp);
        pipeline.clear(stream);
        asm.store(query.get(RingEntry.EXPIRES), OPEN_STREAM);
        ContainerRing.STREAMS.store(pipeline, flow, stream, incomplete);
        asm.jump(done).label(untrusted);
        pipeline.copy(PortState.LAST_UNTRUSTED.at(R8), flow.get(RingKey.ADDRESS));
        ContainerRing.count(pipeline, PortState.UNTRUSTED);
        // A successor adopts the maps that this program refers to.
        for (Table table : List.of(Table.DNS_SB_PORTS, Table.DNS_SB_RINGS, Table.DNS_RECENT)) {
            asm.loadMap(R1, pipeline.maps.of(table));
        }
    }

    private void forgetStream() {
        for (Table table : List.of(Table.DNS_STREAMS, Table.DNS_DORMANT, Table.DNS_PARTIAL)) {
            pipeline.delete(table, flow);
        }
    }

    /** A port keeps its state after its rules have gone. */
    private void requireReadingPort() {
        Location row = Scratch.of(Scratch.ROW_KEY);
        pipeline.copy(row.get(RowKey.EPOCH), pipeline.state.get(State.EPOCH));
        pipeline.copy(row.get(RowKey.GROUP), flow.get(RingKey.IFINDEX));
        asm.store(row.get(RowKey.SIDE), DomainLayouts.READING_PORTS);
        pipeline.lookUp(Table.ROWS, row, done);
    }

    /** Replaces this CPU's memory by that of the previous segment, if that ended in an answer. */
    private void restoreAnswer() {
        Label none = new Label("no partial answer");
        Location zero = Scratch.of(Scratch.IS_RESUMED);
        AnswerParser.forgetName(asm);
        asm.store(zero, 0);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, none);
        pipeline.lookUp(Table.DNS_PARTIAL, flow, none);
        pipeline.update(Table.DNS_SCRATCH, zero, Scratch.FLOW.at(R0), BPF_ANY);
        pipeline.copy(Scratch.of(Scratch.NOW), pipeline.now);
        asm.store(Scratch.of(Scratch.IS_RESUMED), 1).label(none);
    }

    /** Jumps unless the stream stands behind the length of a message that is of interest. */
    private void jumpUnlessInAnswer(Label target) {
        pipeline.jumpIf(stream.get(Stream.MESSAGE_LEFT), EQUAL, 0, target);
        pipeline.jumpIf(stream.get(Stream.PHASE), EQUAL, AnswerPhase.IDLE.number(), target);
        asm.jumpIf32(R1, EQUAL, AnswerPhase.MESSAGE_LENGTH.number(), target);
    }

    private void saveStream(Label lost) {
        Label saved = new Label("partial answer saved");
        pipeline.copy(stream.get(Stream.SEQUENCE), Scratch.of(Scratch.NEXT_SEQUENCE));
        ContainerRing.STREAMS.store(pipeline, flow, stream, lost);
        pipeline.delete(Table.DNS_DORMANT, flow);
        pipeline.delete(Table.DNS_PARTIAL, flow);
        jumpUnlessInAnswer(saved);
        // The flow is the first field of the scratch memory.
        pipeline.update(Table.DNS_PARTIAL, flow, flow, BPF_ANY);
        asm.label(saved);
    }

    private void readAnswer() {
        Label tcp = new Label("answer over TCP");
        Label parse = new Label("parse the payload");
        Label merged = new Label("datagram length known");
        Label save = new Label("save the stream");
        Label lost = new Label("stream is lost");
        restoreAnswer();
        pipeline.copy(Scratch.of(Scratch.SIDE), pipeline.side);
        pipeline.copy(Scratch.of(Scratch.EPOCH), pipeline.state.get(State.EPOCH));
        requireGenuineSource();
        findEnd();
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, tcp);
        requireReadingPort();
        asm.load(R1, pipeline.transportOffset)
                .add(R1, Udp.HEADER_LENGTH)
                .store(Scratch.of(Scratch.OFFSET), R1)
                .store(stream.get(Stream.MESSAGE_LEFT), 0)
                .store(stream.get(Stream.PHASE), AnswerPhase.IDLE.number())
                .load(R1, ProgramWriter.context(SkBuff.GSO_SIZE_OFFSET))
                .jumpIf(R1, NOT_EQUAL, 0, merged)
                .mov(R1, DATAGRAM_LENGTH_MAX)
                .label(merged)
                .store(Scratch.of(Scratch.DATAGRAM_LENGTH), R1)
                .jump(parse)
                .label(tcp);
        resumeStream(lost);
        asm.label(parse);
        runParser();
        asm.jumpIf32(R0, EQUAL, STEPS_MAX, lost);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, save);
        pipeline.jumpIf(pipeline.isFirstFragment, EQUAL, 0, done);
        pipeline.jumpIf(stream.get(Stream.PHASE), EQUAL, AnswerPhase.IDLE.number(), done);
        pipeline.jumpIf(Scratch.ofAnswer(Scratch.Answer.CANDIDATE_COUNT), EQUAL, 0, done);
        asm.jump(incomplete).label(save);
        saveStream(lost);
        asm.jump(done).label(lost);
        forgetStream();
        asm.jump(incomplete);
    }

    private void requireGenuineSource() {
        Label genuine = new Label("source is not masqueraded");
        pipeline.lookUp(Table.DNS_SERVERS, flow.get(RingKey.ADDRESS), genuine);
        pipeline.jumpIf(Server.IS_AT_BRIDGE.at(R0), EQUAL, 0, genuine);
        pipeline.jumpIf(pipeline.isFromHostStack, NOT_EQUAL, 0, genuine);
        pipeline.jumpIf(pipeline.opener, NOT_EQUAL, Connection.OPENED_BY_HOST, incomplete);
        asm.label(genuine);
    }

    /** Short frames are padded. The length field is 0 above 64 KB. */
    private void findEnd() {
        Label ipv6 = new Label("length of IPv6");
        Label read = new Label("read the length");
        Label found = new Label("end found");
        Location end = Scratch.of(Scratch.END);
        Location length = end.slice(0, Short.BYTES);
        pipeline.jumpIfIpv6(ipv6);
        asm.mov(R2, Ethernet.HEADER_LENGTH + Ipv4.TOTAL_LENGTH_OFFSET)
                .mov(R9, Ethernet.HEADER_LENGTH)
                .jump(read)
                .label(ipv6)
                .mov(R2, Ethernet.HEADER_LENGTH + Ipv6.PAYLOAD_LENGTH_OFFSET)
                .mov(R9, Ethernet.HEADER_LENGTH + Ipv6.HEADER_LENGTH)
                .label(read);
        pipeline.loadBytes(length, done);
        asm.load(R1, ProgramWriter.context(SkBuff.LEN_OFFSET))
                .load(R2, length)
                .bigEndian16(R2)
                .jumpIf(R2, EQUAL, 0, found)
                .add(R2, R9)
                .jumpIf(R2, GREATER, R1, found)
                .mov(R1, R2)
                .label(found)
                .store(end, R1);
    }

    /**
     * Loads the stream's state, and skips the bytes that it has seen. A segment that arrives early
     * is dropped, so that the resolver retransmits it.
     */
    private void resumeStream(Label lost) {
        Label unknown = new Label("stream is unknown");
        Label hasData = new Label("SYN or data");
        Label synchronised = new Label("stream is synchronised");
        Label resumed = new Label("stream resumed");
        Location offset = Scratch.of(Scratch.OFFSET);
        Location next = Scratch.of(Scratch.NEXT_SEQUENCE);
        Location lengthAndFlags = offset.slice(0, Short.BYTES);
        pipeline.jumpIfSet(pipeline.stateFlags, Connection.RST, done);
        asm.load(R2, pipeline.transportOffset).add(R2, Tcp.FLAGS_OFFSET - 1);
        pipeline.loadBytes(lengthAndFlags, done);
        // R9 becomes 1 for a SYN, which takes a sequence number before the data.
        asm.load(R9, lengthAndFlags.slice(1, Byte.BYTES))
                .and(R9, SYN)
                .shiftRight(R9, 1)
                .load(R1, lengthAndFlags.slice(0, Byte.BYTES))
                .shiftRight(R1, 4)
                .mul(R1, Integer.BYTES)
                .load(R2, pipeline.transportOffset)
                .add32(R1, R2)
                .store(offset, R1)
                .load(R2, Scratch.of(Scratch.END))
                .jumpIf32(R1, GREATER, R2, done)
                .sub32(R2, R1)
                .store(next, R2)
                .jumpIf(R9, NOT_EQUAL, 0, hasData)
                .jumpIf32(R2, EQUAL, 0, done)
                .label(hasData)
                .store(Scratch.of(Scratch.DATAGRAM_LENGTH), 0);
        loadStream(unknown);
        pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, lost);
        // R3 becomes the sequence number of the first byte of data.
        asm.load(R3, pipeline.sequence).bigEndian32(R3).add32(R3, R9);
        pipeline.jumpIf(stream.get(Stream.IS_SYNCHRONISED), NOT_EQUAL, 0, synchronised);
        asm.jumpIf(R9, EQUAL, 0, lost)
                .store(stream.get(Stream.SEQUENCE), R3)
                .store(stream.get(Stream.IS_SYNCHRONISED), 1)
                .label(synchronised)
                .load(R2, next)
                .load(R4, stream.get(Stream.SEQUENCE))
                .sub32(R4, R3)
                .jumpIf32(R4, SIGNED_LESS, 0, pipeline.drop)
                .jumpIf32(R4, GREATER, R2, done)
                .add32(R2, R3)
                .store(next, R2)
                .load(R1, offset)
                .add32(R1, R4)
                .store(offset, R1)
                .jump(resumed)
                .label(unknown)
                .jumpIf(R9, NOT_EQUAL, 0, done);
        requireReadingPort();
        pipeline.lookUp(Table.DNS_SERVERS, flow.get(RingKey.ADDRESS), done);
        asm.jump(incomplete).label(resumed);
        Label intact = new Label("answer can be continued");
        pipeline.jumpIf(Scratch.of(Scratch.IS_RESUMED), NOT_EQUAL, 0, intact);
        jumpUnlessInAnswer(intact);
        AnswerParser.ignoreMessage(asm);
        ContainerRing.count(pipeline, PortState.INCOMPLETE);
        asm.label(intact);
    }

    private void loadStream(Label unknown) {
        Label dormant = new Label("stream has no slot");
        Label loaded = new Label("stream loaded");
        pipeline.lookUp(Table.DNS_STREAMS, flow, dormant);
        pipeline.copy(stream, Stream.LAYOUT.at(R0));
        asm.jump(loaded).label(dormant);
        pipeline.lookUp(Table.DNS_DORMANT, flow, unknown);
        pipeline.copy(stream, Stream.LAYOUT.at(R0));
        asm.label(loaded);
    }

    /** R0 is then the number of steps. */
    private void runParser() {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location pointers = pipeline.stack.allocate(AnswerParser.Pointers.LAYOUT);
            asm.store(pointers.get(AnswerParser.Pointers.CONTEXT), R6)
                    .store(pointers.get(AnswerParser.Pointers.SCRATCH), R7)
                    .store(pointers.get(AnswerParser.Pointers.PORT_STATE), R8)
                    .mov(R1, STEPS_MAX)
                    .loadFunction(R2, parser)
                    .address(R3, pointers)
                    .mov(R4, 0)
                    .call(BPF_FUNC_loop);
        }
    }
}
