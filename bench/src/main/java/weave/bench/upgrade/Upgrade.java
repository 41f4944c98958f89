package weave.bench.upgrade;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import weave.bench.carrier.Ends;
import weave.bench.carrier.Weaved;
import weave.bench.carrier.WeavedStatus;
import weave.bench.compare.Figure;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.EchoStream;

/**
 * Replaces the daemons of two hosts in turn while one UDP echo per millisecond passes between their
 * containers, on encrypted sleeve and on the kernel datapath.
 */
public final class Upgrade {
    private static final int UNDERLAY_MTU = 1500;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final String PASSWORD = "--password=only-for-this-benchmark";

    /** After this many responses, the path counts as working. */
    private static final int RESPONSES = 1000;

    /**
     * The results.
     *
     * @param figures for each datapath, the longest time without a response in milliseconds: during
     *     a handover ("upgrade-gap"), and before it ("upgrade-baseline"); and the echoes lost in a
     *     handover ("upgrade-lost")
     */
    public record Outcome(int rounds, List<Figure> figures, String version) {}

    private record Datapath(String name, String overlay, List<String> flags) {}

    private static final List<Datapath> DATAPATHS =
            List.of(
                    new Datapath(
                            "sleeve-encrypted", "sleeve", List.of("--datapath=sleeve", PASSWORD)),
                    new Datapath("vxlan", "fastdp", List.of("--datapath=vxlan")));

    private Upgrade() {}

    /**
     * @param program the path of weaved
     * @param flags additional flags of both daemons
     */
    public static Outcome run(
            String program, List<String> flags, int rounds, Consumer<String> progress) {
        List<Figure> figures = new ArrayList<>();
        for (Datapath datapath : DATAPATHS) {
            List<String> all = new ArrayList<>(List.of("--handover"));
            all.addAll(datapath.flags());
            all.addAll(flags);
            progress.accept(datapath.name() + ": setting up");
            figures.addAll(
                    measure(
                            new Weaved(datapath.name(), program, all),
                            datapath.overlay(),
                            rounds,
                            progress));
        }
        return new Outcome(rounds, figures, new Weaved("weaved", program, flags).version());
    }

    private static List<Figure> measure(
            Weaved carrier, String overlay, int rounds, Consumer<String> progress) {
        List<Double> gaps = new ArrayList<>();
        List<Double> baselines = new ArrayList<>();
        List<Double> losses = new ArrayList<>();
        try (Lab lab = Lab.open("upgrade", UNDERLAY_MTU)) {
            Ends ends = carrier.up(lab);
            ends.awaitReply(carrier.name(), Patience.SOON);
            WeavedStatus.awaitCarriedBy(overlay, lab);
            try (EchoStream stream = new EchoStream(ends)) {
                awaitResponses(stream);
                for (int round = 0; round < rounds; round++) {
                    stream.mark();
                    awaitResponses(stream);
                    baselines.add(stream.longestGapNanos() / NANOS_PER_MILLI);
                    stream.mark();
                    long lostBefore = stream.lost();
                    carrier.handOver(lab, Side.values()[round % Side.values().length]);
                    awaitResponses(stream);
                    WeavedStatus.awaitCarriedBy(overlay, lab);
                    awaitResponses(stream);
                    gaps.add(stream.longestGapNanos() / NANOS_PER_MILLI);
                    losses.add((double) (stream.lost() - lostBefore));
                    progress.accept(
                            String.format(
                                    "%s: round %d of %d: gap of %.0f ms",
                                    carrier.name(), round + 1, rounds, gaps.getLast()));
                }
            }
        }
        return List.of(
                Figure.cost(carrier.name(), "upgrade-gap", "ms", gaps),
                Figure.cost(carrier.name(), "upgrade-baseline", "ms", baselines),
                Figure.cost(carrier.name(), "upgrade-lost", "echoes", losses));
    }

    private static void awaitResponses(EchoStream stream) {
        long wanted = stream.sent() + RESPONSES;
        Patience.until(Patience.SOON, () -> "no responses", () -> stream.answered() >= wanted);
    }
}
