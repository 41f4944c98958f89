package weave.bench.failover;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.Weaved;
import weave.bench.carrier.WeavedStatus;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.EchoStream;
import weave.bench.traffic.Metric;

/**
 * Measures how long there is no answer when the kernel's datapath breaks. Datagrams go to and fro
 * every millisecond. Once sleeve carries them, the datapath is repaired. Each round breaks it once
 * in every way, on the left and on the right host in turn.
 */
public final class Failover {
    private static final String FAST = "fastdp";
    private static final String SLEEVE = "sleeve";
    private static final int UNDERLAY_MTU = 1500;

    /** After this many answers, the way counts as working. */
    private static final int ANSWERS = 50;

    /**
     * After this many frames on each host, the kernel counts as carrying them. The heartbeats alone
     * are fewer.
     */
    private static final int FRAMES = 50;

    private static final double MILLI = 1e6;

    /**
     * The place of the number of received packets in a line of proc_net_dev(5), counted from the
     * name.
     */
    private static final int PACKETS_RECEIVED = 2;

    private static final int PACKETS_SENT = 10;

    /**
     * The results.
     *
     * @param figures times in milliseconds, for every way to break the datapath: the longest time
     *     without an answer when it broke, the same when it was repaired ("-return"), and how long
     *     after the repair the kernel carried frames again ("-back")
     * @param version the version of the daemon
     */
    public record Outcome(int rounds, List<Figure> figures, String version) {}

    private final Lab lab;
    private final EchoStream stream;
    private final Map<Breakage, List<List<Double>>> values = new EnumMap<>(Breakage.class);

    private Failover(Lab lab, EchoStream stream) {
        this.lab = lab;
        this.stream = stream;
        for (Breakage breakage : Breakage.values()) {
            values.put(breakage, List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
        }
    }

    /**
     * Measures.
     *
     * @param name the name of the carrier in the figures
     * @param program the path of weaved
     * @param flags the flags of both daemons
     */
    public static Outcome run(
            String name,
            String program,
            List<String> flags,
            int rounds,
            Consumer<String> progress) {
        if (!Commands.exists("iptables")) {
            throw new BenchException("failover: needs iptables");
        }
        Carrier carrier = Weaved.fast(name, program, flags);
        progress.accept("failover: setting up");
        try (Lab lab = Lab.open("failover", UNDERLAY_MTU)) {
            Ends ends = carrier.up(lab);
            ends.awaitReply(name, Patience.SOON);
            try (EchoStream stream = new EchoStream(ends)) {
                Failover failover = new Failover(lab, stream);
                failover.awaitFast();
                for (int round = 0; round < rounds; round++) {
                    failover.round(round, rounds, progress);
                }
                return new Outcome(rounds, failover.figures(name), carrier.version());
            }
        }
    }

    private void round(int round, int rounds, Consumer<String> progress) {
        Side side = Side.values()[round % Side.values().length];
        for (Breakage breakage : Breakage.values()) {
            List<List<Double>> into = values.get(breakage);
            breakAndMend(breakage, lab.host(side), into);
            progress.accept(
                    String.format(
                            "round %d of %d: %s: outage of %.0f ms, %.0f ms at restoration",
                            round + 1,
                            rounds,
                            breakage.text(),
                            into.get(0).getLast(),
                            into.get(1).getLast()));
        }
    }

    private void breakAndMend(Breakage breakage, Namespace host, List<List<Double>> into) {
        stream.mark();
        breakage.breakAt(host);
        // The daemons are not asked for their status before sleeve works, so as not to disturb
        // them.
        awaitAnswers();
        WeavedStatus.awaitCarriedBy(SLEEVE, lab);
        awaitAnswers();
        into.get(0).add(stream.longestGapNanos() / MILLI);
        stream.mark();
        breakage.mendAt(host);
        long mended = System.nanoTime();
        awaitFast();
        into.get(1).add(stream.longestGapNanos() / MILLI);
        into.get(2).add((System.nanoTime() - mended) / MILLI);
    }

    /** Waits until datagrams that are sent from now on are answered. */
    private void awaitAnswers() {
        long wanted = stream.sent() + ANSWERS;
        Patience.until(
                Patience.SOON, () -> "no responses over sleeve", () -> stream.answered() >= wanted);
    }

    private void awaitFast() {
        WeavedStatus.awaitCarriedBy(FAST, lab);
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            long wanted = framesCarried(host) + FRAMES;
            Patience.until(
                    Patience.SOON,
                    () -> "traffic does not use the kernel datapath",
                    () -> framesCarried(host) >= wanted);
        }
    }

    /**
     * Returns how many frames the kernel has sent by its VXLAN device or received by the plain
     * device, to which only frames for containers are steered. Heartbeats are not among them: the
     * daemon sends them itself.
     */
    private static long framesCarried(Namespace host) {
        String all = host.call(() -> Files.readString(Path.of("/proc/thread-self/net/dev")));
        return packets(all, Breakage.DEVICE, PACKETS_SENT)
                + packets(all, Breakage.DEVICE + "-in", PACKETS_RECEIVED);
    }

    private static long packets(String all, String device, int field) {
        return all.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(device + ":"))
                .mapToLong(line -> Long.parseLong(line.split("[: ]+")[field]))
                .findFirst()
                .orElse(0);
    }

    private List<Figure> figures(String carrier) {
        List<String> endings = List.of("", "-return", "-back");
        List<Figure> figures = new ArrayList<>();
        values.forEach((breakage, of) -> {
            for (int i = 0; i < endings.size(); i++) {
                figures.add(figure(carrier, breakage.metric() + endings.get(i), of.get(i)));
            }
        });
        return figures;
    }

    private static Figure figure(String carrier, String metric, List<Double> values) {
        double[] all = values.stream().mapToDouble(Double::doubleValue).toArray();
        return new Figure(carrier, metric, "ms", Metric.LOWER, Spread.of(all), values);
    }
}
