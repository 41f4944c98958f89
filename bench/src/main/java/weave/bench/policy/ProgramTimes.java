package weave.bench.policy;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.DoubleStream;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;
import weave.bench.policy.ManyPolicies.Allowed;
import weave.bench.traffic.Metric;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.Workload;
import weave.kernel.policy.PolicyEnforcer;
import weave.linux.bpf.SkBuff;

/**
 * Measures how long the programs at a container's port take for a packet, by the kernel's own test
 * runs. The packets are those of TCP connections that the last policy allows, so every table is
 * asked.
 */
public final class ProgramTimes implements AutoCloseable {
    /** Test runs are on this interface, which is so the container's port. */
    private static final int LOOPBACK = 1;

    private static final int ELSEWHERE = 2;
    private static final int PASSED = -1;

    /** More than the kernel's context has. */
    private static final int CONTEXT_ROOM = 512;

    private static final int FRAME_LENGTH = 64;
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;
    private static final int FIRST_PORT = 1024;
    private static final int PORTS = 60_000;

    private final ManyPolicies policies;
    private final Arena arena = Arena.ofShared();
    private final PolicyEnforcer enforcer = PolicyEnforcer.open("weave");
    private final MemorySegment context = arena.allocate(SkBuff.LAYOUT);
    private final MemorySegment contextAfter = arena.allocate(CONTEXT_ROOM, Long.BYTES);
    private final MemorySegment packet = arena.allocate(FRAME_LENGTH, Long.BYTES);
    private final MemorySegment after = arena.allocate(2 * FRAME_LENGTH);
    private int connection;

    private ProgramTimes(ManyPolicies policies) {
        this.policies = policies;
        context.set(JAVA_INT, SkBuff.INGRESS_IFINDEX_OFFSET, ELSEWHERE);
        Workload container =
                new Workload(
                        ManyPolicies.NAMESPACE,
                        "box",
                        Map.of(),
                        List.of(ManyPolicies.prefix(ManyPolicies.selected().getFirst())),
                        List.of());
        List<Workload> all = List.of(container);
        PolicyTables tables = PolicyCompiler.compile(policies.model(), all, all);
        enforcer.enforce(tables, Map.of(LOOPBACK, tables.containers().get(container)), Map.of());
    }

    /**
     * Measures both programs, that for what the container sends and that for what it is sent, with
     * packets of a connection that they know and with the first ones of new connections. Touches no
     * port of this machine.
     *
     * @param carrier the name under which the figures appear
     * @param runs how many packets count in each figure of a known connection
     */
    public static List<Figure> measure(
            ManyPolicies policies, String carrier, int rounds, int runs) {
        try (Namespace own = Namespace.create("programs")) {
            return own.call(() -> {
                try (ProgramTimes times = new ProgramTimes(policies)) {
                    return times.figures(carrier, rounds, runs);
                }
            });
        }
    }

    private List<Figure> figures(String carrier, int rounds, int runs) {
        List<Figure> figures = new ArrayList<>();
        for (boolean isLeaving : new boolean[] {true, false}) {
            double[] known = new double[rounds];
            double[] opening = new double[rounds];
            for (int round = 0; round < rounds; round++) {
                known[round] = known(isLeaving, runs);
                opening[round] = known[round] + excess(isLeaving, Math.min(runs, PORTS) / 10);
            }
            String way = isLeaving ? "-out" : "-in";
            figures.add(figure(carrier, "known-flow" + way, known));
            figures.add(figure(carrier, "new-flow" + way, opening));
        }
        return figures;
    }

    private static Figure figure(String carrier, String metric, double[] values) {
        return new Figure(
                carrier,
                metric,
                "ns",
                Metric.LOWER,
                Spread.of(values),
                DoubleStream.of(values).boxed().toList());
    }

    private int known(boolean isLeaving, int runs) {
        open(isLeaving);
        return run(isLeaving, ACK, runs);
    }

    private int open(boolean isLeaving) {
        connection++;
        return run(isLeaving, SYN, 1);
    }

    /**
     * Returns how much longer a first packet takes than a later one. It can be run only once, which
     * by itself takes longer than one of many runs; so it is compared with single runs, too.
     */
    private double excess(boolean isLeaving, int runs) {
        return median(runs, () -> open(isLeaving)) - median(runs, () -> run(isLeaving, ACK, 1));
    }

    private static double median(int runs, IntSupplier nanos) {
        int[] all = new int[runs];
        Arrays.setAll(all, _ -> nanos.getAsInt());
        Arrays.sort(all);
        return all[runs / 2];
    }

    private int run(boolean isLeaving, int flags, int count) {
        MemorySegment.copy(frame(isLeaving, flags), 0, packet, JAVA_BYTE, 0, FRAME_LENGTH);
        var run = enforcer.program(isLeaving).testRun(packet, after, context, contextAfter, count);
        if (run.result() != PASSED) {
            throw new BenchException("policy: the BPF programs dropped an allowed packet");
        }
        return run.durationNanos();
    }

    private byte[] frame(boolean isLeaving, int flags) {
        Allowed last = policies.all().getLast();
        int container = (int) ManyPolicies.prefix("10.32.0.1").low() + connection / PORTS;
        int other = (int) ManyPolicies.prefix(last.cidr()).low();
        ByteBuffer frame = ByteBuffer.allocate(FRAME_LENGTH);
        frame.position(12);
        frame.putShort((short) 0x0800).put((byte) 0x45).put((byte) 0).putShort((short) 40);
        frame.putInt(0).put((byte) 64).put((byte) 6).putShort((short) 0);
        frame.putInt(isLeaving ? container : other).putInt(isLeaving ? other : container);
        frame.putShort((short) (FIRST_PORT + connection % PORTS)).putShort((short) last.port());
        frame.putLong(0).put((byte) 0x50).put((byte) flags);
        return frame.array();
    }

    @Override
    public void close() {
        enforcer.close();
        arena.close();
    }
}
