package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_GREATER_OR_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * Keeps netfilter's NAT and the port's from giving two connections the same addresses and ports.
 * Conntrack does not know the connections that bypass it, so the port resolves all such collisions.
 *
 * <p>A connection that netfilter translates gets a second entry, keyed by its real destination and
 * flagged {@link Connection#RESERVED}. It returns replies to the bridge. A later connection with
 * that key takes another source port, from {@link SourcePorts} or from conntrack. Its {@link
 * Translation} names the first entry.
 */
final class NatReservation {
    private final Pipeline pipeline;
    private final BpfAssembler asm;

    /** The key of the connection at its sender's port. */
    private final Location origin;

    private final Location key;

    private NatReservation(Pipeline pipeline, Location origin) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.origin = origin;
        this.key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
    }

    /**
     * Reserves the addresses that a packet of the connection in R9 has after NAT. Changes R7 to R9.
     *
     * @param origin the connection's key
     */
    static void reserve(Pipeline pipeline, Location origin) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new NatReservation(pipeline, origin).reserve();
        }
    }

    /** R8 points to the connection, and R9 to the entry that has its real addresses. */
    private void reserve() {
        Label taken = new Label("another connection may have the key");
        Label store = new Label("store the reservation");
        Label noRoom = new Label("no room for the reservation");
        Label done = new Label("key reserved");
        pipeline.jumpUnlessTcpOrUdp(done);
        pipeline.copy(key, origin);
        pipeline.copy(key.get(ConnectionKey.OTHER_ADDRESS), pipeline.destination());
        pipeline.copy(key.get(ConnectionKey.OTHER_PORT), pipeline.destinationPort());
        pipeline.copy(key.get(ConnectionKey.OWN_PORT), pipeline.sourcePort());
        asm.mov(R8, R9);
        pipeline.findLive(key, store);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.RESERVED, taken);
        for (Field field : Connection.STATE) {
            pipeline.jumpIfDifferent(field.at(R9), field.at(R8), store);
        }
        ConnectionState.jumpUnlessItNames(pipeline, R9, origin, store);
        asm.jump(done).label(taken);
        yieldIfInUse(store, done);
        asm.label(store);
        ConnectionAllocator.store(pipeline, key, draft(), noRoom);
        asm.jump(done).label(noRoom);
        Overflow.markUntracked(pipeline, origin.get(ConnectionKey.IFINDEX));
        asm.label(done);
    }

    /**
     * The connection that had the key first keeps it. The packet is dropped, and its own key is
     * reserved, so that the port gives its retransmission another source port. A UDP exchange that
     * is over gives the key up.
     */
    private void yieldIfInUse(Label unused, Label open) {
        Label udp = new Label("UDP flow has the key");
        Label collision = new Label("key is in use");
        Connection.jumpIfClosed(asm, unused);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.UDP, udp);
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, open);
        asm.jump(collision).label(udp);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BRIDGED, unused);
        Connection.jumpIfEstablished(asm, collision);
        Connection.jumpIfAnswered(asm, unused);
        ConnectionState.loadIdleTicks(pipeline, R1);
        asm.jumpIf32(R1, SIGNED_GREATER_OR_EQUAL, Connection.IDLE_TICKS, unused)
                .label(collision)
                .store(
                        Connection.FLAGS.at(R8),
                        Connection.COLLIDED | Connection.RESERVED | Connection.BRIDGED);
        Overflow.countLoss(pipeline, Counters.Losses.COLLIDED);
        asm.jump(pipeline.drop);
    }

    private Location draft() {
        Location draft = pipeline.stack.allocate(Connection.LAYOUT);
        Location first = draft.get(Connection.TRANSLATION);
        pipeline.copy(draft, Connection.LAYOUT.at(R8));
        pipeline.copy(
                first.get(Translation.OTHER_ADDRESS), origin.get(ConnectionKey.OTHER_ADDRESS));
        pipeline.copy(first.get(Translation.PORTS), origin.get(ConnectionKey.PORTS));
        asm.store(draft.get(Connection.FLAGS), Connection.RESERVED | Connection.BRIDGED)
                .store(draft.get(Connection.FLOW_STATE), 0);
        return draft;
    }

    /** Gives the reservation of the connection in R9 the same state and expiry, if it has one. */
    static void refresh(Pipeline pipeline) {
        Label done = new Label("reservation refreshed");
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BRIDGED, done);
        pipeline.jumpIf(Connection.OPENER.at(R9), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, done);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
            pipeline.copy(key, pipeline.key);
            pipeline.copy(key.get(ConnectionKey.OTHER_ADDRESS), Connection.PEER.at(R9));
            pipeline.copy(key.get(ConnectionKey.OTHER_PORT), Connection.SERVER_PORT.at(R9));
            pipeline.lookUp(Table.CONNECTIONS, key, done);
        }
        pipeline.jumpIfClear(Connection.FLAGS.at(R0), Connection.RESERVED, done);
        ConnectionState.mirrorState(pipeline, done);
        pipeline.asm.label(done);
    }
}
