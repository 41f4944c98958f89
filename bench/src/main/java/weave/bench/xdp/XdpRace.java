package weave.bench.xdp;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.lab.CCompiler;
import weave.bench.lab.Commands;
import weave.xdp.program.PacketOutcome;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.XdpFeatures;

/**
 * Compares AF_XDP sockets in Java and in C, which do the same tasks in turn on the same interface.
 */
public final class XdpRace {
    /** The name of the figures of our sockets. */
    public static final String OURS = "weaved";

    /** The name of the figures of the program in C. */
    public static final String REFERENCE = "c";

    /**
     * What is to be measured.
     *
     * @param device the interface; {@code null} for a veth pair that is made for the measurement
     * @param mode where the XDP program runs; {@code null} for the driver if it supports XDP
     * @param redirection which packets the XDP program gives to the sockets
     * @param copyMode the copy mode of the sockets
     * @param hugePages whether the frames are to lie in huge pages
     * @param pollsBusily whether the kernel is to work in our system calls, not in interrupts
     * @param length the length of the frames that are sent, in bytes
     * @param withOverlay whether the overlay's forwarding is measured as well, on a veth pair of
     *     its own
     * @param warmupRounds the number of rounds before, which do not count
     */
    public record Plan(
            List<XdpTask> tasks,
            String device,
            XdpMode mode,
            Redirection redirection,
            CopyMode copyMode,
            boolean hugePages,
            boolean pollsBusily,
            int queues,
            int length,
            double seconds,
            boolean withOverlay,
            int warmupRounds,
            int rounds) {
        /** The number of rounds that do not count, while the JIT compiler is at work. */
        public static final int WARMUP_ROUNDS = 3;

        /**
         * The greatest length of a container's frame that fits into a datagram in one piece of
         * memory.
         */
        public static final int OVERLAY_LENGTH_MAX = 3900;

        private static final int SHORTEST = 64;

        /** Tells whether frames are sent in several pieces. */
        boolean isJumbo() {
            return length > QueueGroup.PIECE_MAX;
        }

        /** Returns where a program runs on a veth pair. The driver of veth supports XDP. */
        XdpMode modeOfPair() {
            return mode == null ? XdpMode.DRIVER : mode;
        }

        /** Returns the name of a round for people. Those below 0 are for the warm-up. */
        String nameOf(int round) {
            return round < 0 ? "warm-up" : "round " + (round + 1) + " of " + rounds;
        }

        /** Makes a plan for all tasks with short frames on a veth pair, in copy mode. */
        public static Plan onVeth(double seconds, int warmupRounds, int rounds) {
            return new Plan(
                    List.of(XdpTask.values()),
                    null,
                    XdpMode.DRIVER,
                    Redirection.ALL,
                    CopyMode.COPY,
                    false,
                    false,
                    1,
                    SHORTEST,
                    seconds,
                    false,
                    warmupRounds,
                    rounds);
        }
    }

    /** One rate divided by another, round by round; {@code by} names the two. */
    public record Times(String task, String by, Spread spread) {}

    /**
     * The results.
     *
     * @param where the interface, and how frames come from it
     * @param missing the features that AF_XDP does not have there, with the reasons
     * @param figures the frames per second of all queues together and, if there are several, of
     *     each one; for our sockets also the heap bytes per frame
     * @param times a ratio for each task; without the program in C only for the overlay
     * @param packets how many packets the program gave to the sockets, or passed on and why; empty
     *     if it does not count
     * @param version the version of the compiler, or why there is none
     */
    public record Outcome(
            String where,
            Plan plan,
            List<String> missing,
            List<Figure> figures,
            List<Times> times,
            Map<PacketOutcome, Long> packets,
            String version) {}

    private final Plan plan;
    private final Consumer<String> progress;
    private final Tally ours = new Tally(OURS);
    private final Tally theirs = new Tally(REFERENCE);

    private XdpRace(Plan plan, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /** Measures. */
    public static Outcome run(Plan plan, Consumer<String> progress) {
        return new XdpRace(plan, progress).run();
    }

    private Outcome run() {
        boolean hasReference = Commands.exists(CCompiler.NAME);
        LoopInC loop = hasReference ? new LoopInC() : null;
        try (XdpBed bed = new XdpBed(plan, progress);
                OverlayRace overlay = plan.withOverlay ? new OverlayRace(plan, progress) : null) {
            List<String> missing = missing(bed.features());
            for (int round = -plan.warmupRounds; round < plan.rounds; round++) {
                for (XdpTask task : plan.tasks) {
                    // The order changes from round to round, as the first one finds the machine in
                    // another state than the second.
                    boolean isOursFirst = round % 2 == 0;
                    if (isOursFirst) {
                        runOurs(bed, task, round);
                    }
                    if (loop != null) {
                        runTheirs(bed, task, round, loop);
                    }
                    if (!isOursFirst) {
                        runOurs(bed, task, round);
                    }
                }
                if (overlay != null) {
                    overlay.round(round);
                }
            }
            String version =
                    hasReference
                            ? Commands.output(CCompiler.NAME, "--version").lines().findFirst().get()
                            : "not compared with C: not installed: " + CCompiler.NAME;
            List<Figure> figures = new ArrayList<>(ours.figures());
            figures.addAll(theirs.figures());
            List<Times> times = new ArrayList<>(ours.dividedBy(theirs));
            if (overlay != null) {
                figures.addAll(overlay.figures());
                times.add(overlay.times());
            }
            return new Outcome(bed.text(), plan, missing, figures, times, bed.packets(), version);
        }
    }

    private static List<String> missing(XdpFeatures features) {
        List<String> missing = new ArrayList<>();
        for (XdpFeatures.Feature feature : XdpFeatures.Feature.values()) {
            if (!features.has(feature)) {
                missing.add(feature.label() + ": " + features.reason(feature));
            }
        }
        return missing;
    }

    private void runOurs(XdpBed bed, XdpTask task, int round) {
        try (Feed feed = new Feed(bed, plan, task);
                QueueGroup group = bed.open()) {
            List<Callable<QueueRun.Result>> queues = new ArrayList<>();
            byte[] frame = TestFrame.unknown(plan.length);
            for (int queue = 0; queue < plan.queues; queue++) {
                QueueSocket socket = group.socket(queue);
                queues.add(new QueueRun(task, socket, frame, processor(queue), plan.seconds));
            }
            keep(ours, task, round, OURS, QueueThreads.start(queues).results());
            feed.stop();
        }
    }

    private void runTheirs(XdpBed bed, XdpTask task, int round, LoopInC loop) {
        try (Feed feed = new Feed(bed, plan, task)) {
            List<Callable<QueueRun.Result>> queues = new ArrayList<>();
            for (int queue = 0; queue < plan.queues; queue++) {
                int own = queue;
                queues.add(() -> loop.run(bed, plan, task, own, processor(own)));
            }
            keep(theirs, task, round, REFERENCE, QueueThreads.start(queues).results());
            feed.stop();
        }
    }

    private void keep(
            Tally tally, XdpTask task, int round, String who, List<QueueRun.Result> results) {
        if (round >= 0) {
            tally.add(task, results);
        }
        progress.accept(
                String.format(
                        "%s: %s %s: %.3f Mframes/s",
                        plan.nameOf(round), task.label(), who, Tally.megaframes(results)));
    }

    /**
     * Returns the processor for a queue's thread, counted from the last one. The source's thread
     * runs on the one next to it.
     */
    static int processor(int queue) {
        int count = Runtime.getRuntime().availableProcessors();
        return count - 1 - queue % count;
    }
}
