package weave.bench.hosts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import weave.bench.compare.Spread;
import weave.bench.hosts.TuningResult.Trial;
import weave.bench.hosts.agent.TuningFlags;
import weave.bench.lab.BenchException;

/**
 * Searches for faster flags. Each step measures candidates against the best flags so far, and keeps
 * the largest significant gain. New daemons then confirm the result against the baseline. An
 * unclear gain is measured once more, because with few rounds one disturbed round hides any gain.
 */
public final class FlagSearch {
    /** With fewer, the sign test has no 95 % interval. */
    public static final int ROUNDS_MIN = 6;

    static final String BASELINE = "baseline";
    static final String TUNED = "tuned";

    /**
     * A second pair of daemons with the same flags, which shows how much pairs differ by chance.
     */
    static final String CONTROL = "control";

    /** The names that candidates cannot have. */
    public static final List<String> RESERVED = List.of(BASELINE, TUNED, CONTROL);

    /** A gain that is worth more rounds, if the measurement does not rule it out. */
    public static final double USEFUL_GAIN = 1.1;

    private static final double GAIN_MIN = 1.03;
    private static final int STEPS_MAX = 4;

    /** Runs measurements, each with new daemons. */
    public interface Bench {
        /** Measures the goal's metrics. */
        HostsResult screen(List<Variant> variants);

        /** Measures everything, also on the bare link. */
        HostsResult confirm(List<Variant> variants);
    }

    private final Goal goal;
    private final Bench bench;
    private final BiFunction<TuningFlags, Boolean, List<Variant>> candidates;
    private final Consumer<String> progress;
    private final List<Trial> trials = new CopyOnWriteArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private boolean hasFallenBack;

    /**
     * @param candidates the changes that apply to given flags, and whether those got sleeve instead
     *     of a kernel datapath
     */
    public FlagSearch(
            Goal goal,
            Bench bench,
            BiFunction<TuningFlags, Boolean, List<Variant>> candidates,
            Consumer<String> progress) {
        this.goal = goal;
        this.bench = bench;
        this.candidates = candidates;
        this.progress = progress;
    }

    public HostsResult run(TuningFlags baseline) {
        TuningFlags best = search(baseline);
        TuningFlags change = best.without(baseline);
        List<Variant> finalists = new ArrayList<>(List.of(new Variant(BASELINE, baseline)));
        if (change.names().isEmpty()) {
            progress.accept("no candidate gains; measuring the baseline for the report");
        } else {
            progress.accept("confirming " + change + " with new daemons");
            finalists.add(new Variant(TUNED, best));
        }
        HostsResult result = bench.confirm(finalists);
        Optional<Spread> gain = goal.gain(result, TUNED, BASELINE);
        if (!isSignificant(gain, GAIN_MIN) && gain.filter(FlagSearch::isPromising).isPresent()) {
            progress.accept("the gain is unclear; confirming once more");
            result = bench.confirm(finalists);
            gain = goal.gain(result, TUNED, BASELINE);
        }
        boolean isConfirmed = isSignificant(gain, GAIN_MIN);
        return result.with(
                        new TuningResult(
                                goal,
                                baseline.list(),
                                trials,
                                gain.orElse(null),
                                isConfirmed ? lines(change, result.hosts()) : List.of(),
                                isConfirmed ? caveats(change) : List.of()))
                .withNotes(notes);
    }

    /** The trials so far, of which none is confirmed. For any thread. */
    TuningResult unfinished(TuningFlags baseline) {
        return new TuningResult(
                goal, baseline.list(), List.copyOf(trials), null, List.of(), List.of());
    }

    private TuningFlags search(TuningFlags baseline) {
        TuningFlags best = baseline;
        Set<String> decided = new HashSet<>();
        Set<String> rejected = new HashSet<>();
        Set<String> repeated = new HashSet<>();
        for (int step = 1; step <= STEPS_MAX; step++) {
            List<Variant> open =
                    candidates.apply(best, hasFallenBack).stream()
                            .filter(one -> !rejected.contains(one.name()))
                            .filter(one -> Collections.disjoint(one.flags().names(), decided))
                            .toList();
            if (open.isEmpty()) {
                break;
            }
            List<Trial> tried = screen(step, best, open);
            trials.addAll(tried);
            Optional<Trial> winner =
                    tried.stream()
                            .filter(Trial::significant)
                            .max(Comparator.comparingDouble(trial -> trial.gain().median()));
            for (Trial trial : tried) {
                boolean staysOpen =
                        trial.significant() || isUnclear(trial) && repeated.add(trial.name());
                if (!staysOpen) {
                    rejected.add(trial.name());
                }
            }
            if (winner.isEmpty()) {
                // Unclear candidates are left, and those for a fallback that this step revealed.
                continue;
            }
            TuningFlags change = TuningFlags.parse(winner.get().flags());
            if (change.names().contains("--datapath")) {
                // On another datapath, a rejected candidate may gain.
                rejected.clear();
                repeated.clear();
                hasFallenBack = false;
            }
            rejected.add(winner.get().name());
            decided.addAll(change.names());
            best = best.with(change);
        }
        return best;
    }

    private List<Trial> screen(int step, TuningFlags best, List<Variant> open) {
        List<String> names = open.stream().map(Variant::name).toList();
        progress.accept("step " + step + ": trying " + String.join(", ", names) + " on " + best);
        List<Variant> variants =
                new ArrayList<>(List.of(new Variant(BASELINE, best), new Variant(CONTROL, best)));
        open.forEach(one -> variants.add(new Variant(one.name(), best.with(one.flags()))));
        HostsResult result = bench.screen(variants);
        result.notes().stream().filter(note -> note.startsWith("not measured")).forEach(notes::add);
        hasFallenBack =
                !best.isUserSpace()
                        && result.paths().stream()
                                .anyMatch(path ->
                                        path.name().equals(BASELINE) && path.hasFallenBack());
        Spread control =
                goal.gain(result, CONTROL, BASELINE)
                        .orElseThrow(() ->
                                new BenchException(
                                        "cannot measure the baseline: "
                                                + String.join("; ", result.notes())));
        double threshold = Math.max(GAIN_MIN, Math.max(control.median(), 1 / control.median()));
        List<Trial> tried = new ArrayList<>();
        tried.add(new Trial(step, CONTROL, List.of(), control, false));
        for (Variant candidate : open) {
            Optional<Spread> gain = goal.gain(result, candidate.name(), BASELINE);
            tried.add(
                    new Trial(
                            step,
                            candidate.name(),
                            candidate.flags().list(),
                            gain.orElse(null),
                            isSignificant(gain, threshold)));
        }
        return tried;
    }

    /** Tells whether a candidate's median shows a large gain that its interval does not prove. */
    public static boolean isUnclear(Trial trial) {
        return !trial.significant()
                && !trial.name().equals(CONTROL)
                && trial.gain() != null
                && isPromising(trial.gain());
    }

    private static boolean isPromising(Spread gain) {
        return gain.median() > USEFUL_GAIN;
    }

    private static boolean isSignificant(Optional<Spread> gain, double threshold) {
        return gain.filter(one -> one.count() >= ROUNDS_MIN && one.low() > threshold).isPresent();
    }

    private static List<String> lines(TuningFlags change, PairFacts hosts) {
        List<String> lines = new ArrayList<>(change.list());
        if (change.isXdp()) {
            lines.add("--uplink=" + hosts.client().device());
        }
        return lines;
    }

    static List<String> caveats(TuningFlags change) {
        List<String> caveats = new ArrayList<>();
        if (change.isUserSpace() || change.value("--datapath", "").equals("odp")) {
            caveats.add(
                    "This datapath gives up guarantee 4: containers lose the other hosts while"
                            + " weaved is not running.");
        }
        if (change.isXdp()) {
            caveats.add(
                    "AF_XDP packets bypass netfilter and tcpdump. Set --uplink to each host's own"
                            + " NIC.");
        }
        if (change.isOn("--direct-routing")) {
            caveats.add("Directly routed packets skip the hosts' INPUT rules.");
        }
        if (change.names().contains("--mtu")) {
            caveats.add(
                    "Every host needs the same --mtu, and every path must carry it. Reattach the"
                            + " containers afterwards.");
        }
        if (change.value("--big-tcp", "").equals("on")) {
            caveats.add("BIG TCP also raises the NIC's limits for other traffic.");
        }
        if (!change.value("--idle", "block").equals("block")) {
            caveats.add("Each dataplane thread then occupies a CPU, also without traffic.");
        }
        return caveats;
    }
}
