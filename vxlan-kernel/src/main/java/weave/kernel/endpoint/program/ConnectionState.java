package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_socket_cookie;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;

/** The stage that follows a connection's state, and derives from it when the entry expires. */
final class ConnectionState {
    private final Pipeline pipeline;
    private final BpfAssembler asm;

    private ConnectionState(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
    }

    /** Notes in the draft of a UDP flow when it began. */
    static void begin(Pipeline pipeline, Location draft) {
        Label done = new Label("start noted");
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, done);
        pipeline.copy(draft.get(Connection.SEQUENCE), pipeline.now);
        pipeline.asm.label(done);
    }

    /**
     * Updates the entry in R9. It writes only on a change, as the CPUs of both directions read the
     * entry. Changes R7 and R8.
     */
    static void update(Pipeline pipeline) {
        new ConnectionState(pipeline).update();
    }

    /** R7 has the bits of the state that have changed, and R8 the timeout. */
    private void update() {
        Label unchanged = new Label("entry unchanged");
        Label sameState = new Label("state unchanged");
        Location state = (pipeline.isOutbound ? Connection.SENT : Connection.RECEIVED).at(R9);
        if (pipeline.isOutbound && pipeline.knowsSockets) {
            restartForAnotherSocket();
        }
        loadPacketState();
        // A reset that the receiver has ignored is undone by the next packet of its alleged sender.
        asm.load(R1, state)
                .mov(R7, R1)
                .and(R1, ~Connection.RST)
                .or(R1, R8)
                .xor(R7, R1)
                .jumpIf(R7, EQUAL, 0, sameState)
                .store(state, R1)
                .label(sameState);
        findTimeout();
        asm.load(R2, pipeline.now)
                .add32(R8, R2)
                .load(R1, Connection.EXPIRES.at(R9))
                .xor(R1, R8)
                .or(R1, R7)
                .jumpIf(R1, EQUAL, 0, unchanged)
                .store(Connection.EXPIRES.at(R9), R8)
                .store(Connection.LAST_SEEN.at(R9), R2);
        ServiceTranslator.refreshAlias(pipeline);
        if (!pipeline.isOutbound) {
            NatReservation.refresh(pipeline);
        }
        asm.label(unchanged);
    }

    /** A busy resolver reuses its ports within seconds, which must not make them streams. */
    private void restartForAnotherSocket() {
        Label done = new Label("socket compared");
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, done);
        pipeline.jumpIf(Connection.OPENER.at(R9), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, done);
        asm.mov(R1, R6)
                .call(BPF_FUNC_get_socket_cookie)
                .load(R1, Connection.SOCKET.at(R9))
                .jumpIf32(R1, EQUAL, R0, done)
                .store(Connection.SOCKET.at(R9), R0)
                .store(Connection.SENT.at(R9), 0)
                .store(Connection.RECEIVED.at(R9), 0);
        pipeline.copy(Connection.SEQUENCE.at(R9), pipeline.now);
        asm.label(done);
    }

    /**
     * R8 is then the packet's contribution. As in conntrack, an answered flow becomes a stream if
     * it goes on after the first exchange.
     */
    private void loadPacketState() {
        Label answered = new Label("flow was answered");
        Label stream = new Label("flow is a stream");
        Label done = new Label("packet state loaded");
        asm.load(R8, pipeline.stateFlags);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, done);
        asm.or(R8, Connection.DATAGRAM);
        Connection.jumpIfAnswered(asm, answered);
        asm.jump(done)
                .label(answered)
                .load(R1, pipeline.now)
                .load(R2, Connection.SEQUENCE.at(R9))
                .sub32(R1, R2)
                .jumpIf32(R1, SIGNED_LESS, Connection.IDLE_TICKS, done);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, stream);
        pipeline.jumpIf(Connection.OPENER.at(R9), EQUAL, Connection.OPENED_BY_CONTAINER, stream);
        asm.or(R8, Connection.REPEATED).jump(done);
        asm.label(stream).or(R8, Connection.STREAM).label(done);
    }

    private void findTimeout() {
        Label closing = new Label("one end has closed");
        Label datagram = new Label("timeout of a datagram");
        Label found = new Label("timeout found");
        asm.mov(R8, Connection.TRANSIENT_TIMEOUT);
        Connection.jumpIfClosed(asm, found);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, datagram);
        Connection.jumpIfHalfOpen(asm, found);
        Connection.jumpIfEither(asm, Connection.FIN, closing);
        asm.mov(R8, Connection.ESTABLISHED_TIMEOUT).jump(found).label(closing);
        // An entry that has missed the start may have missed the other end's FIN too.
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BEGUN, found);
        asm.mov(R8, Connection.KEEPALIVE_TIMEOUT)
                .jump(found)
                .label(datagram)
                .mov(R8, Connection.KEEPALIVE_TIMEOUT)
                .jumpIf32(R1, EQUAL, PacketParser.SCTP, found)
                .mov(R8, Connection.DATAGRAM_TIMEOUT);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BRIDGED, found);
        Connection.jumpIfEither(asm, Connection.STREAM | Connection.REPEATED, found);
        asm.mov(R8, Connection.EXCHANGE_TIMEOUT).label(found);
    }

    /** The result is signed: another CPU may have seen a later tick. Changes R2. */
    static void loadIdleTicks(Pipeline pipeline, Register ticks) {
        pipeline.asm
                .load(ticks, pipeline.now)
                .load(R2, Connection.LAST_SEEN.at(R9))
                .sub32(ticks, R2);
    }

    /** Tests whether the translation of an entry leads to the addresses and ports of a key. */
    static void jumpUnlessItNames(Pipeline pipeline, Register entry, Location key, Label other) {
        Location translation = Connection.TRANSLATION.at(entry);
        pipeline.jumpIfDifferent(
                translation.get(Translation.OTHER_ADDRESS),
                key.get(ConnectionKey.OTHER_ADDRESS),
                other);
        pipeline.jumpIfDifferent(
                translation.get(Translation.PORTS), key.get(ConnectionKey.PORTS), other);
    }

    /**
     * Copies the {@link Connection#STATE} of the connection in R9 to its second entry in R0, unless
     * that now belongs to another connection.
     */
    static void mirrorState(Pipeline pipeline, Label foreign) {
        jumpUnlessItNames(pipeline, R0, pipeline.key, foreign);
        Connection.STATE.forEach(field -> pipeline.copy(field.at(R0), field.at(R9)));
    }
}
