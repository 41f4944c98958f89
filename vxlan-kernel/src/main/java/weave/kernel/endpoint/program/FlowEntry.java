package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.FlowLayouts.CountKey;
import weave.kernel.endpoint.maps.FlowLayouts.Counts;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * Builds the key of a connection's flow on the stack, and updates that flow's counts. R9 points to
 * the connection.
 */
final class FlowEntry implements AutoCloseable {
    private static final int UDP_LENGTH_OFFSET = 4;

    final Location key;

    /** The end of the updates. */
    final Label done = new Label("flow counted");

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final StackAllocator.Scope scope;

    /**
     * @param connection its {@link ConnectionKey}
     */
    FlowEntry(Pipeline pipeline, Location connection) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.scope = pipeline.stack.scope();
        this.key = pipeline.stack.allocate(CountKey.LAYOUT);
        pipeline.copy(key.get(CountKey.PEER), Connection.PEER.at(R9));
        pipeline.copy(key.get(CountKey.IFINDEX), connection.get(ConnectionKey.IFINDEX));
        pipeline.copy(key.get(CountKey.SERVER_PORT), Connection.SERVER_PORT.at(R9));
        pipeline.copy(key.get(CountKey.PROTOCOL), pipeline.protocol());
        pipeline.copy(key.get(CountKey.OPENER), Connection.OPENER.at(R9));
        asm.load(R1, Connection.FLOW_STATE.at(R9))
                .and(R1, CountKey.MASQUERADED)
                .store(key.get(CountKey.FLAGS), R1);
        FlowAllocator.loadInterval(pipeline);
        asm.store(key.get(CountKey.INTERVAL), R1);
        guessServer(connection);
        setFrontend(connection);
        pipeline.clearIfEcho(key.get(CountKey.PORTS));
    }

    /**
     * A TCP connection that is older than its entry may have been picked up from a server's packet.
     */
    private void guessServer(Location connection) {
        Label kept = new Label("server is known");
        Label clientFound = new Label("client port found");
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BEGUN, kept);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, kept);
        pipeline.jumpIfClear(key.get(CountKey.SERVER_PORT), ConnectionKey.EPHEMERAL, kept);
        asm.load(R2, connection.get(ConnectionKey.OWN_PORT)).mov(R3, Connection.OPENED_BY_OTHER);
        pipeline.jumpIf(
                key.get(CountKey.OPENER), EQUAL, Connection.OPENED_BY_CONTAINER, clientFound);
        asm.load(R2, connection.get(ConnectionKey.OTHER_PORT))
                .mov(R3, Connection.OPENED_BY_CONTAINER);
        asm.label(clientFound).jumpIf(R2, ANY_BIT_OF, ConnectionKey.EPHEMERAL, kept);
        asm.store(key.get(CountKey.SERVER_PORT), R2)
                .store(key.get(CountKey.OPENER), R3)
                .label(kept);
    }

    private void setFrontend(Location connection) {
        Label server = new Label("container is the server");
        Label translated = new Label("frontend is in the translation");
        Label set = new Label("frontend set");
        Location back = Connection.TRANSLATION.at(R9);
        pipeline.jumpIf(
                key.get(CountKey.OPENER), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, server);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.TRANSLATED, translated);
        pipeline.copy(key.get(CountKey.FRONTEND), connection.get(ConnectionKey.OTHER_ADDRESS));
        pipeline.copy(key.get(CountKey.FRONTEND_PORT), connection.get(ConnectionKey.OTHER_PORT));
        asm.jump(set).label(translated);
        pipeline.copy(key.get(CountKey.FRONTEND), back.get(Translation.OTHER_ADDRESS));
        pipeline.copy(key.get(CountKey.FRONTEND_PORT), back.get(Translation.OTHER_PORT));
        asm.jump(set).label(server);
        pipeline.copy(key.get(CountKey.FRONTEND), connection.get(ConnectionKey.OWN_ADDRESS));
        pipeline.clear(key.get(CountKey.FRONTEND_PORT));
        asm.label(set);
    }

    /** Looks up the key, once it is final. Changes R7 and R8. */
    void find() {
        FlowAllocator.find(pipeline, key, done);
        if (pipeline.isOutbound) {
            asm.store(Counts.HAS_SENT.at(R7), 1);
        }
    }

    void add(Field counter, int amount) {
        asm.mov(R1, amount).atomicAdd64(R7, counter.offset(), R1);
    }

    /** Adds the packet, or subtracts it if the sign is -1. A GSO packet counts as its segments. */
    void addPacket(int sign) {
        Label segmented = new Label("segments known");
        Label whole = new Label("length known");
        asm.load(R8, ProgramWriter.context(SkBuff.LEN_OFFSET));
        pipeline.jumpIf(pipeline.isFirstFragment, EQUAL, 0, whole);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, whole);
        // Later fragments have no ports, so the first one counts for the whole datagram.
        Location length = pipeline.stack.allocate(Short.BYTES);
        asm.load(R2, pipeline.transportOffset).add(R2, UDP_LENGTH_OFFSET);
        pipeline.loadBytes(length, whole);
        asm.load(R8, length).bigEndian16(R8).load(R1, pipeline.transportOffset).add(R8, R1);
        asm.label(whole).mul(R8, sign).atomicAdd64(R7, Counts.BYTES.offset(), R8);
        pipeline.jumpIf(ProgramWriter.context(SkBuff.GSO_SEGS_OFFSET), NOT_EQUAL, 0, segmented);
        asm.mov(R1, 1).label(segmented).mul(R1, sign).atomicAdd64(R7, Counts.PACKETS.offset(), R1);
    }

    @Override
    public void close() {
        asm.label(done);
        scope.close();
    }
}
