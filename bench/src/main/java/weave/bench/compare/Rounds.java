package weave.bench.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weave.bench.lab.BenchException;
import weave.bench.traffic.ConnectionProbe;
import weave.bench.traffic.Figures;
import weave.bench.traffic.IdleProbe;
import weave.bench.traffic.LatencyProbe;
import weave.bench.traffic.LoadedLatencyProbe;
import weave.bench.traffic.Probe;
import weave.bench.traffic.SaturatingTcpProbe;
import weave.bench.traffic.TcpProbe;
import weave.bench.traffic.UdpProbe;

/**
 * Measures contestants side by side. Those that may poll {@linkplain Turns stand still} while
 * another is measured. Every measurement is made with each contestant in turn before it is
 * repeated, so that something that disturbs the machine for a while disturbs both parts of a ratio.
 * The order is shuffled each time, so that no contestant always follows the same one.
 */
public final class Rounds {
    /** The load during the latency measurement, as a part of what our slowest carrier can carry. */
    private static final double LOAD = 0.5;

    private static final Pattern STREAMS = Pattern.compile("tcp-([0-9]+)(-reverse)?");
    private static final Pattern FLOWS = Pattern.compile("udp(?:-([0-9]+))?");
    private static final long SEED = 1;

    private final Plan plan;
    private final Schedule schedule;
    private final Random random = new Random(SEED);
    private final Turns turns = new Turns();
    private final Consumer<String> progress;
    private final TcpProbe tcp;
    private final LoadedLatencyProbe loaded;
    private final List<Probe> probes = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private double load;

    /**
     * Whether the load is fixed. It is from the first round that counts, so that it is the same for
     * all carriers and rounds.
     */
    private boolean loadIsSettled;

    public Rounds(Plan plan, Schedule schedule, Consumer<String> progress) {
        this.plan = plan;
        this.schedule = schedule;
        this.progress = progress;
        tcp = new TcpProbe(plan.seconds());
        loaded = new LoadedLatencyProbe(plan.seconds());
        loaded.load(plan.loadGigabits());
        loadIsSettled = plan.loadGigabits() > 0;
        for (String measure : plan.measures()) {
            addProbes(measure);
        }
        probes.addAll(schedule.furtherProbes());
    }

    private void addProbes(String measure) {
        Matcher streams = STREAMS.matcher(measure);
        Matcher flows = FLOWS.matcher(measure);
        if (streams.matches()) {
            TcpProbe probe = new TcpProbe(Integer.parseInt(streams.group(1)), plan.seconds());
            probes.add(streams.group(2) == null ? probe : probe.reverse());
        } else if (flows.matches()) {
            int count = flows.group(1) == null ? 1 : Integer.parseInt(flows.group(1));
            for (int length : plan.udpLengths()) {
                probes.add(new UdpProbe(length, count, plan.seconds()));
            }
        } else {
            addProbe(measure);
        }
    }

    private void addProbe(String measure) {
        switch (measure) {
            case "tcp" -> probes.add(tcp);
            case "tcp-reverse" -> probes.add(tcp.reverse());
            case SaturatingTcpProbe.NAME -> probes.add(new SaturatingTcpProbe(plan.seconds()));
            case "latency" -> probes.add(new LatencyProbe(plan.seconds()));
            case "loaded" -> probes.add(loaded);
            case "connections" -> probes.add(new ConnectionProbe(plan.seconds()));
            case "idle" -> probes.add(new IdleProbe(plan.seconds()));
            default -> throw new IllegalArgumentException(measure);
        }
    }

    /** The results so far. */
    public Outcome outcome(List<? extends Contestant> contestants, Map<String, String> versions) {
        return new Outcome(
                plan,
                tcp.tool(),
                versions,
                Results.ratios(contestants),
                Results.figures(contestants),
                List.copyOf(notes));
    }

    /** Reports how long all rounds will take. */
    public void announce(List<? extends Contestant> contestants) {
        double round = probes.stream().mapToDouble(probe -> secondsOfAll(contestants, probe)).sum();
        double warmup =
                (double) plan.warmupSeconds()
                        * contestants.stream().filter(Contestant::needsWarmUp).count();
        double minutes = (warmup + round * (plan.rounds() + plan.warmupRounds())) / 60;
        progress.accept(String.format("measuring takes about %.0f min", Math.ceil(minutes)));
    }

    /**
     * Has our carriers work for a while before the first round. Otherwise the JIT compiler's work
     * would count in the first rounds. The warm-up rounds follow.
     */
    public void warmUp(List<? extends Contestant> contestants) {
        TcpProbe stream = new TcpProbe(plan.warmupSeconds());
        for (Contestant contestant : contestants) {
            if (plan.warmupSeconds() > 0 && contestant.needsWarmUp()) {
                progress.accept(contestant.name() + ": warming up " + plan.warmupSeconds() + " s");
                measure(contestants, contestant, stream, 0, false);
                if (plan.measures().stream().anyMatch(one -> one.endsWith(TcpProbe.REVERSE))) {
                    measure(contestants, contestant, stream.reverse(), 0, false);
                }
            }
        }
        for (int round = 0; round < plan.warmupRounds(); round++) {
            String title = "warm-up " + (round + 1) + " of " + plan.warmupRounds();
            round(contestants, title, round, false);
        }
    }

    /** Measures the round with this number, counted from 0. */
    public void run(List<? extends Contestant> contestants, int round) {
        round(contestants, "round " + (round + 1) + " of " + plan.rounds(), round, true);
    }

    /** Returns how long a probe takes with all carriers, including the time to begin and to end. */
    private double secondsOfAll(List<? extends Contestant> contestants, Probe probe) {
        double resuming = Turns.MOMENT.toMillis() / 1e3;
        return contestants.stream()
                .filter(taker -> includes(taker, probe))
                .mapToDouble(taker ->
                        probe.seconds()
                                + schedule.overheadSeconds()
                                + (mayPoll(taker) ? resuming : 0))
                .sum();
    }

    private boolean mayPoll(Contestant contestant) {
        return schedule.mayPollWhenIdle(contestant.name());
    }

    private boolean includes(Contestant contestant, Probe probe) {
        return schedule.includes(contestant.name(), probe.name());
    }

    private void round(
            List<? extends Contestant> contestants, String title, int round, boolean counts) {
        List<Contestant> order = new ArrayList<>(contestants);
        load = Double.MAX_VALUE;
        for (Probe probe : probes) {
            if (!probe.isReady()) {
                continue;
            }
            if (probe == loaded && counts && !loadIsSettled) {
                settleLoad(contestants);
            }
            Collections.shuffle(order, random);
            for (Contestant contestant : order) {
                if (!includes(contestant, probe)) {
                    continue;
                }
                progress.accept(title + ": " + contestant.name() + " " + probe.name());
                measure(contestants, contestant, probe, round, counts);
            }
        }
    }

    private void measure(
            List<? extends Contestant> contestants,
            Contestant contestant,
            Probe probe,
            int round,
            boolean counts) {
        turns.begin(contestant, contestants.stream().filter(this::mayPoll).toList());
        try {
            Figures figures = contestant.measure(probe, counts);
            if (counts) {
                contestant.keep(round, figures);
            }
            if (!loadIsSettled && bearsLoad(contestant)) {
                considerLoad(figures);
            }
        } catch (BenchException e) {
            note(contestant.name() + ": " + e.getMessage());
        }
    }

    private void settleLoad(List<? extends Contestant> contestants) {
        loadIsSettled = true;
        note(
                String.format(
                        "load beside the loaded latency: %.2f Gbit/s, half of what the slowest of"
                                + " %s carried in the first round",
                        load,
                        contestants.stream()
                                .filter(this::bearsLoad)
                                .map(Contestant::name)
                                .collect(Collectors.joining(", "))));
    }

    /**
     * Tells whether the load is chosen by what this carrier can carry. These are our carriers, or,
     * with a schedule, all that are measured under load: the load is the same for all of them, and
     * must be too much for none.
     */
    private boolean bearsLoad(Contestant contestant) {
        return schedule == Schedule.ALL ? contestant.isOurs() : includes(contestant, loaded);
    }

    /** Lowers the load if this carrier is the slowest so far. */
    private void considerLoad(Figures figures) {
        Double carried = figures.values().get(TcpProbe.THROUGHPUT);
        if (carried != null) {
            load = Math.min(load, carried * LOAD);
            loaded.load(load);
        }
    }

    /** Adds a note to the results, once. */
    public void note(String text) {
        if (notes.add(text)) {
            progress.accept(text);
        }
    }
}
