package weave.bench.flows;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import weave.bench.carrier.Weaved;
import weave.bench.carrier.WeavedStatus;
import weave.bench.compare.Figure;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/**
 * Runs the same traffic through new daemons with and without flows. Both have an empty policy file,
 * so both have the connection table. Memory is the client's daemon's resident set plus its BPF
 * maps.
 */
public final class FlowCosts {
    /** The carrier of the figures. */
    public static final String NAME = "flows";

    private static final int UNDERLAY_MTU = 1500;
    private static final int CONNECTIONS = 10_000;
    private static final int SERVER_PORT = 8080;
    private static final int PORTS = 65_535;
    private static final int SCANS = 3;

    /** Longer than the daemon's interval. */
    private static final Duration RECORDING = Duration.ofMillis(5500);

    private static final double BYTES_PER_MB = 1e6;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final int BYTES_PER_KIB = 1024;

    private final List<Double> delays = new ArrayList<>();
    private final String program;

    /** Megabytes after the short connections, and after the scans that follow. */
    private record Memory(double usual, double scanned) {}

    private FlowCosts(String program) {
        this.program = program;
    }

    /**
     * Measures the added memory, and the time from a first connection until the other host reports
     * it.
     *
     * @param program the path of weaved
     */
    public static List<Figure> measure(String program, int rounds, Consumer<String> progress) {
        FlowCosts costs = new FlowCosts(program);
        List<Double> usual = new ArrayList<>();
        List<Double> scanned = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            progress.accept("daemons: round " + round + " of " + rounds);
            Memory without = costs.run(/* hasFlows= */ false);
            Memory with = costs.run(/* hasFlows= */ true);
            usual.add(with.usual - without.usual);
            scanned.add(with.scanned - without.scanned);
        }
        return List.of(
                Figure.cost(NAME, "memory", "MB", usual),
                Figure.cost(NAME, "memory-scanned", "MB", scanned),
                Figure.cost(NAME, "new-edge", "ms", costs.delays));
    }

    private Memory run(boolean hasFlows) {
        try (Lab lab = Lab.open(NAME, UNDERLAY_MTU)) {
            Path policy = lab.write(Side.LEFT, "policy.yaml", "# No policies.\n");
            Weaved daemons =
                    Weaved.attaching(
                            NAME, program, List.of("--policy=" + policy, "--flows=" + hasFlows));
            daemons.up(lab).awaitReply(NAME, Patience.SOON);
            connect(lab, Side.LEFT, CONNECTIONS);
            Patience.pause(RECORDING);
            double usual = megabytes(daemons.pid(Side.LEFT));
            for (int i = 0; i < SCANS; i++) {
                scan(lab);
            }
            Patience.pause(RECORDING);
            Memory memory = new Memory(usual, megabytes(daemons.pid(Side.LEFT)));
            if (hasFlows) {
                scan(lab);
                long began = System.nanoTime();
                connect(lab, Side.RIGHT, 1);
                awaitCount(lab, Side.RIGHT, 1);
                delays.add((System.nanoTime() - began) / NANOS_PER_MILLI);
                awaitCount(lab, Side.LEFT, CONNECTIONS);
            }
            return memory;
        } catch (IOException failure) {
            throw new BenchException("flows: " + failure.getMessage());
        }
    }

    private static void connect(Lab lab, Side client, int count) throws IOException {
        try (ServerSocket server =
                lab.container(client.other()).call(() -> new ServerSocket(SERVER_PORT))) {
            lab.container(client)
                    .call(() -> {
                        for (int i = 0; i < count; i++) {
                            new Socket(Lab.containerIp(client.other()), SERVER_PORT).close();
                            server.accept().close();
                        }
                        return null;
                    });
        }
    }

    private static void scan(Lab lab) throws IOException {
        try (DatagramChannel channel = lab.container(Side.LEFT).call(DatagramChannel::open)) {
            for (int port = 1; port <= PORTS; port++) {
                channel.send(
                        ByteBuffer.allocate(1),
                        new InetSocketAddress(Lab.containerIp(Side.RIGHT), port));
            }
        }
    }

    private static void awaitCount(Lab lab, Side client, int expected) {
        Namespace host = lab.host(client.other());
        String path = "/flows?port=" + SERVER_PORT + "&from=" + Lab.containerIp(client);
        LongSupplier counted =
                () -> WeavedStatus.json(host, path).at("/flows/0/connections").asLong();
        Patience.until(
                Patience.SOON,
                () ->
                        "flows: "
                                + counted.getAsLong()
                                + " of "
                                + expected
                                + " connections are counted",
                () -> counted.getAsLong() == expected);
    }

    private static double megabytes(long pid) throws IOException {
        Path process = Path.of("/proc", Long.toString(pid));
        Map<Long, Long> maps = new HashMap<>();
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(process.resolve("fdinfo"))) {
            for (Path descriptor : descriptors) {
                try {
                    String info = Files.readString(descriptor);
                    field(info, "map_id")
                            .ifPresent(id -> maps.put(id, field(info, "memlock").orElseThrow()));
                } catch (IOException _) {
                    // The daemon has closed it meanwhile.
                }
            }
        }
        long resident =
                field(Files.readString(process.resolve("status")), "VmRSS").orElseThrow()
                        * BYTES_PER_KIB;
        return (resident + maps.values().stream().mapToLong(Long::longValue).sum()) / BYTES_PER_MB;
    }

    private static Optional<Long> field(String text, String name) {
        return Pattern.compile("(?m)^" + name + ":\\s*(\\d+)")
                .matcher(text)
                .results()
                .findFirst()
                .map(match -> Long.valueOf(match.group(1)));
    }
}
