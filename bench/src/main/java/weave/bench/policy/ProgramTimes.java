package weave.bench.policy;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.bench.policy.TcpFrames.ACK;
import static weave.bench.policy.TcpFrames.CONTAINER_MAC;
import static weave.bench.policy.TcpFrames.REMOTE_MAC;
import static weave.bench.policy.TcpFrames.SYN;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import weave.bench.compare.Figure;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;
import weave.bench.policy.ManyPolicies.Allowed;
import weave.bench.policy.TcpFrames.Endpoint;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.Protocol;
import weave.core.policy.Workload;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.PolicyEnforcer.Stage;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.maps.Sources;
import weave.linux.bpf.SkBuff;

/**
 * Measures the time per packet of the endpoint programs, with BPF_PROG_TEST_RUN. Every stage is on:
 * source verification, connection tracking, 5,000 services, flows, and policies of which the last
 * for a subnet allows the packets.
 */
public final class ProgramTimes implements AutoCloseable {
    /** Test runs use this interface, so it acts as the container's port. */
    private static final int LOOPBACK = 1;

    private static final int OTHER_PORT = 2;
    private static final int PASSED = -1;

    /** Larger than the kernel's context. */
    private static final int CONTEXT_LENGTH_MAX = 512;

    private static final int SINGLE_RUNS_MAX = 3000;
    private static final int FIRST_CLIENT_PORT = 1024;
    private static final int CLIENT_PORTS = 60_000;
    private static final int HTTP_PORT = 80;
    private static final int FIRST_REMOTE_HOST = 3;
    private static final int REMOTE_HOSTS = 250;

    /** A multiple of {@link #REMOTE_HOSTS}, so a connection's number selects a matching pair. */
    private static final int SERVICES = 5000;

    private static final int FIRST_SERVICE = address("10.96.1.0");
    private static final int CONTAINER = address(ManyPolicies.selected().getFirst());

    private final Arena arena = Arena.ofShared();
    private final PolicyEnforcer enforcer;
    private final MemorySegment context = arena.allocate(SkBuff.LAYOUT);
    private final MemorySegment contextAfter = arena.allocate(CONTEXT_LENGTH_MAX, Long.BYTES);
    private final MemorySegment packet = arena.allocate(TcpFrames.LENGTH, Long.BYTES);
    private final MemorySegment packetAfter = arena.allocate(2 * TcpFrames.LENGTH);
    private final int remoteSubnet;
    private final int serverPort;
    private final int repeatedRuns;
    private final int singleRuns;
    private final Map<String, List<Double>> nanosByMetric = new LinkedHashMap<>();
    private int connections;

    /** The addresses of a connection's packets as they reach the programs. */
    private record Connection(
            boolean isOutbound, Endpoint container, Endpoint destination, Endpoint remote) {}

    private ProgramTimes(ManyPolicies policies, int runs, Stage... stages) {
        enforcer = PolicyEnforcer.open("weave", Set.of(stages));
        Allowed allowed =
                policies.all().stream()
                        .filter(policy -> policy.kind() == ManyPolicies.Kind.SUBNET)
                        .toList()
                        .getLast();
        remoteSubnet = address(allowed.cidr());
        serverPort = allowed.port() == 0 ? HTTP_PORT : allowed.port();
        repeatedRuns = runs;
        singleRuns = Math.min(runs / 10, SINGLE_RUNS_MAX);
        context.set(JAVA_INT, SkBuff.INGRESS_IFINDEX_OFFSET, OTHER_PORT);
    }

    /**
     * Measures both programs with packets of known, new and translated connections. Attaches
     * nothing to any interface.
     *
     * @param carrier the name under which the figures appear
     * @param runs the number of packets in each figure of a known connection
     */
    public static List<Figure> measure(
            ManyPolicies policies, String carrier, int rounds, int runs) {
        try (Namespace own = Namespace.create("programs")) {
            return own.call(() -> {
                try (ProgramTimes times = new ProgramTimes(policies, runs, Stage.values())) {
                    times.configure(policies);
                    for (int round = 0; round < rounds; round++) {
                        times.measureDirection(/* isOutbound= */ true);
                        times.measureDirection(/* isOutbound= */ false);
                    }
                    return times.figures(carrier);
                }
            });
        }
    }

    /** Measures what counting flows adds to a packet of a known connection, in alternating runs. */
    public static List<Figure> measureCounting(String carrier, int rounds, int runs) {
        ManyPolicies policies = new ManyPolicies(1);
        try (Namespace own = Namespace.create("programs")) {
            return own.call(() -> {
                try (ProgramTimes with = new ProgramTimes(policies, runs, Stage.values());
                        ProgramTimes without = new ProgramTimes(policies, runs, Stage.POLICY)) {
                    with.configure(policies);
                    without.configure(policies);
                    for (int round = 0; round < rounds; round++) {
                        with.compareWith(without, /* isOutbound= */ true);
                        with.compareWith(without, /* isOutbound= */ false);
                    }
                    return with.figures(carrier);
                }
            });
        }
    }

    private void compareWith(ProgramTimes reference, boolean isOutbound) {
        String suffix = isOutbound ? "-out" : "-in";
        int base = reference.timeKnown(isOutbound);
        keep("uncounted" + suffix, base);
        keep("counting" + suffix, timeKnown(isOutbound) - base);
        long counted =
                enforcer.drainFlows().samples().stream()
                        .mapToLong(sample -> sample.totals().packets())
                        .sum();
        if (counted < repeatedRuns) {
            throw new BenchException("flows: the BPF programs did not count every packet");
        }
    }

    private int timeKnown(boolean isOutbound) {
        return run(establish(direct(isOutbound)), isOutbound, ACK, repeatedRuns);
    }

    private void configure(ManyPolicies policies) {
        AddressPrefix own = AddressPrefix.ofIpv4(CONTAINER);
        Workload container =
                new Workload(ManyPolicies.NAMESPACE, "box", Map.of(), List.of(own), List.of());
        List<Workload> all = List.of(container);
        PolicyTables tables = PolicyCompiler.compile(policies.model(), all, all);
        enforcer.sources(
                new Sources(
                        true, Map.of(own, LOOPBACK), Map.of(CONTAINER_MAC, LOOPBACK), Set.of()));
        enforcer.services(IntStream.range(0, SERVICES).mapToObj(this::frontend).toList());
        enforcer.enforce(tables, Map.of(LOOPBACK, tables.containers().get(container)));
    }

    private Frontend frontend(int index) {
        var backend =
                new Frontend.Backend(
                        AddressPrefix.ofIpv4(remoteHost(index)), serverPort, REMOTE_MAC);
        return new Frontend(
                AddressPrefix.ofIpv4(FIRST_SERVICE + index),
                Protocol.TCP,
                HTTP_PORT,
                List.of(backend),
                true);
    }

    /**
     * A test run that repeats a packet does not restore it, so first and translated packets must
     * run singly. A single run has a fixed overhead, which is found with the known connection.
     */
    private void measureDirection(boolean isOutbound) {
        String suffix = isOutbound ? "-out" : "-in";
        Connection known = establish(direct(isOutbound));
        int knownNanos = run(known, isOutbound, ACK, repeatedRuns);
        int overhead = median(() -> run(known, isOutbound, ACK, 1)) - knownNanos;
        keep("known-flow" + suffix, knownNanos);
        keep("new-flow" + suffix, median(() -> open(direct(isOutbound))) - overhead);
        Connection translated = establish(toService());
        keep(
                "translated-flow" + suffix,
                median(() -> run(translated, isOutbound, ACK, 1)) - overhead);
        if (isOutbound) {
            keep("new-translated-out", median(() -> open(toService())) - overhead);
        }
    }

    private Connection direct(boolean isOutbound) {
        int number = connections++;
        int clientPort = clientPort(number);
        Endpoint container =
                new Endpoint(CONTAINER_MAC, CONTAINER, isOutbound ? clientPort : serverPort);
        Endpoint remote =
                new Endpoint(REMOTE_MAC, remoteHost(number), isOutbound ? serverPort : clientPort);
        return new Connection(isOutbound, container, remote, remote);
    }

    private Connection toService() {
        Endpoint service =
                new Endpoint(REMOTE_MAC, FIRST_SERVICE + connections % SERVICES, HTTP_PORT);
        Connection toBackend = direct(/* isOutbound= */ true);
        return new Connection(true, toBackend.container, service, toBackend.remote);
    }

    private int remoteHost(int number) {
        return remoteSubnet + FIRST_REMOTE_HOST + number % REMOTE_HOSTS;
    }

    private static int clientPort(int number) {
        return FIRST_CLIENT_PORT + number / REMOTE_HOSTS % CLIENT_PORTS;
    }

    private int open(Connection connection) {
        return run(connection, connection.isOutbound, SYN, 1);
    }

    private Connection establish(Connection connection) {
        open(connection);
        run(connection, !connection.isOutbound, SYN | ACK, 1);
        run(connection, connection.isOutbound, ACK, 1);
        return connection;
    }

    /** Returns the mean time of {@code count} runs in nanoseconds. */
    private int run(Connection connection, boolean isOutbound, int flags, int count) {
        byte[] frame =
                isOutbound
                        ? TcpFrames.of(connection.container, connection.destination, flags)
                        : TcpFrames.of(connection.remote, connection.container, flags);
        MemorySegment.copy(frame, 0, packet, JAVA_BYTE, 0, frame.length);
        var run =
                enforcer.program(isOutbound)
                        .testRun(packet, packetAfter, context, contextAfter, count);
        if (run.result() != PASSED) {
            throw new BenchException("policy: the BPF programs dropped an allowed packet");
        }
        boolean hasExpectedAddress =
                isOutbound
                        ? addressAt(TcpFrames.DESTINATION_OFFSET) == connection.remote.address()
                        : addressAt(TcpFrames.SOURCE_OFFSET) == connection.destination.address();
        if (!hasExpectedAddress) {
            throw new BenchException("policy: the BPF programs did not translate a service");
        }
        return run.durationNanos();
    }

    private int addressAt(int offset) {
        return packetAfter.asByteBuffer().order(ByteOrder.BIG_ENDIAN).getInt(offset);
    }

    private int median(IntSupplier nanos) {
        int[] all = new int[singleRuns];
        Arrays.setAll(all, _ -> nanos.getAsInt());
        Arrays.sort(all);
        return all[singleRuns / 2];
    }

    private void keep(String metric, double nanos) {
        nanosByMetric.computeIfAbsent(metric, _ -> new ArrayList<>()).add(nanos);
    }

    private List<Figure> figures(String carrier) {
        List<Figure> figures = new ArrayList<>();
        nanosByMetric.forEach(
                (metric, values) -> figures.add(Figure.cost(carrier, metric, "ns", values)));
        return figures;
    }

    private static int address(String cidr) {
        return (int) ManyPolicies.prefix(cidr).low();
    }

    @Override
    public void close() {
        enforcer.close();
        arena.close();
    }
}
