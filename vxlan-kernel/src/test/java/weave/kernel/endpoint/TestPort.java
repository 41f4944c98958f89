package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Row;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.program.Stages;
import weave.kernel.link.Links;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Field;
import weave.linux.bpf.SkBuff;

/** Runs the endpoint programs on frames as they do at a port. Test runs use interface 1. */
final class TestPort implements AutoCloseable {
    static final int INDEX = 1;
    static final int PASSED = -1;
    static final int DROPPED = 2;
    static final int REDIRECTED = 7;

    /** A side that allows TCP port 80 and UDP port 53. */
    static final int SOME = 1;

    private static final PolicyTables TABLES =
            new PolicyTables(
                    Map.of(),
                    List.of(),
                    Map.of(AddressPrefix.IPV4, 0, AddressPrefix.IPV6, 0),
                    List.of(new Row(SOME, 0, 2)),
                    List.of(
                            PortSet.ALL,
                            PortSet.of(Protocol.TCP, 80, 80)
                                    .plus(PortSet.of(Protocol.UDP, 53, 53))));

    private static final int FRAME_LENGTH_MAX = 2048;
    private static final int CONTEXT_ROOM = 512;

    final PolicyEnforcer enforcer;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment before = arena.allocate(FRAME_LENGTH_MAX, Long.BYTES);
    private final MemorySegment after = arena.allocate(FRAME_LENGTH_MAX, Long.BYTES);
    private final MemorySegment context = arena.allocate(SkBuff.LAYOUT);
    private final MemorySegment contextAfter = arena.allocate(CONTEXT_ROOM, Long.BYTES);

    /**
     * The outcome of a run.
     *
     * @param mayBypass whether a frame from the container may bypass the bridge
     */
    @SuppressWarnings("ArrayRecordComponent") // Results are never compared.
    record Result(int verdict, byte[] frame, boolean mayBypass) {
        boolean passed() {
            return verdict == PASSED;
        }
    }

    TestPort(PolicyEnforcer enforcer) {
        this.enforcer = enforcer;
    }

    static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    void enforce(int ingress, int egress) {
        enforcer.enforce(TABLES, Map.of(INDEX, new Sides(ingress, egress)));
    }

    /** The container sends a frame. */
    Result send(byte[] frame) {
        return run(enforcer.program(true), frame, INDEX, 0);
    }

    /** A frame from elsewhere arrives over the bridge. */
    Result receive(byte[] frame) {
        return run(enforcer.program(false), frame, INDEX + 1, 0);
    }

    /** The same for UDP payloads of one length that GRO has merged. */
    Result receiveMerged(byte[] frame, int length) {
        context.set(JAVA_INT, SkBuff.GSO_SIZE_OFFSET, length);
        try {
            return receive(frame);
        } finally {
            context.set(JAVA_INT, SkBuff.GSO_SIZE_OFFSET, 0);
        }
    }

    /** The host's own frame arrives. */
    Result receiveFromHost(byte[] frame) {
        return receiveTagged(frame, Stages.socketTag(enforcer.maps()));
    }

    /** A frame without an arrival interface has this {@code tc_index}. */
    Result receiveTagged(byte[] frame, int tag) {
        context.set(JAVA_INT, TestRuns.TAG_OFFSET, tag);
        try {
            return run(enforcer.program(false), frame, 0, 0);
        } finally {
            context.set(JAVA_INT, TestRuns.TAG_OFFSET, 0);
        }
    }

    /** Whether a frame that arrives past the bridge is delivered, and not returned to it. */
    boolean deliversDirectly(byte[] frame) {
        long bytes = enforcer.traffic().directBytes();
        int verdict = run(enforcer.pastPort(), frame, INDEX + 1, INDEX + 1).verdict();
        assertEquals(REDIRECTED, verdict);
        return enforcer.traffic().directBytes() > bytes;
    }

    /** Makes all entries of the connection table older. */
    void age(int seconds) {
        BpfMap table = enforcer.maps().of(Table.CONNECTIONS);
        int ticks = Clock.ticks(seconds);
        table.forEach((key, entry) -> {
            for (Field time : List.of(Connection.EXPIRES, Connection.LAST_SEEN)) {
                time.set(entry, time.get(entry) - ticks);
            }
            if (Connection.EXPIRES.get(entry) > Integer.MAX_VALUE) {
                Connection.EXPIRES.set(entry, 0);
            }
            if (ConnectionKey.PROTOCOL.get(key) == Packets.UDP) {
                Connection.SEQUENCE.set(entry, Connection.SEQUENCE.get(entry) - ticks);
            }
            table.update(key, entry);
        });
    }

    private Result run(BpfProgram program, byte[] frame, int arrivedBy, int bridgeEntry) {
        MemorySegment.copy(frame, 0, before, JAVA_BYTE, 0, frame.length);
        context.set(JAVA_INT, TestRuns.ARRIVAL_OFFSET, arrivedBy);
        context.set(JAVA_INT, PortHandover.PORT, INDEX);
        context.set(JAVA_INT, PortHandover.BRIDGE_ENTRY, bridgeEntry);
        BpfProgram.TestRun run =
                program.testRun(before.asSlice(0, frame.length), after, context, contextAfter, 1);
        return new Result(
                run.result(),
                after.asSlice(0, run.length()).toArray(JAVA_BYTE),
                contextAfter.get(JAVA_INT, PortHandover.VERDICT) == PortHandover.MAY_BYPASS);
    }

    ConnectionCounts connections() {
        return connections(() -> {});
    }

    ConnectionCounts connections(Runnable betweenParts) {
        try (Links links = new Links()) {
            return enforcer.connections(links::all, betweenParts);
        }
    }

    @Override
    public void close() {
        enforcer.close();
        arena.close();
    }
}
