package weave.bench.hosts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import weave.bench.compare.Outcome;
import weave.bench.compare.Plan;
import weave.bench.compare.Rounds;
import weave.bench.compare.Schedule;
import weave.bench.hosts.agent.HostAgent;
import weave.bench.hosts.agent.TuningFlags;
import weave.bench.lab.BenchException;

/**
 * Measures paths between two hosts in {@link Rounds}. All are up at once, except the variants that
 * would distort the others' figures. Those are started for blocks of rounds, which alternate with
 * blocks of the others.
 */
public final class PairRun {
    private static final int BLOCKS = 3;
    private static final long SEED = 1;

    private static final Schedule SCHEDULE =
            new Schedule() {
                @Override
                public boolean includes(String carrier, String probe) {
                    return true;
                }

                @Override
                public boolean mayPollWhenIdle(String carrier) {
                    return false;
                }

                // A baseline follows most measurements.
                @Override
                public double overheadSeconds() {
                    return 0.55;
                }
            };

    private final HostPair pair;
    private final Plan plan;
    private final Consumer<String> progress;
    private final Consumer<HostsResult> interim;
    private final Baselines baselines;
    private final Rounds rounds;
    private final List<PairContestant> contestants = new ArrayList<>();
    private int temporary;
    private long beginNanos;

    /** The rounds finished so far, summed over the paths. */
    private int finished;

    /**
     * @param interim receives the results so far after each round
     */
    public PairRun(
            HostPair pair, Plan plan, Consumer<String> progress, Consumer<HostsResult> interim) {
        this.pair = pair;
        this.plan = plan;
        this.progress = progress;
        this.interim = interim;
        baselines = new Baselines(pair);
        rounds = new Rounds(plan, SCHEDULE, progress);
    }

    public PairRun withLink() {
        return with(PathResult.LINK, HostAgent.LINK, TuningFlags.NONE);
    }

    public PairRun withInstalled() {
        return with(PathResult.INSTALLED, HostAgent.INSTALLED, TuningFlags.NONE);
    }

    public PairRun with(List<Variant> variants) {
        variants.forEach(variant -> with(variant.name(), temporary++, variant.flags()));
        return this;
    }

    private PairRun with(String name, int slot, TuningFlags flags) {
        contestants.add(new PairContestant(pair, baselines, name, slot, flags));
        return this;
    }

    /** Measures, and removes the daemons and containers afterwards. */
    public HostsResult run() {
        List<PairContestant> shared =
                up(contestants.stream().filter(one -> !one.flags().isExclusive()).toList());
        List<List<PairContestant>> groups = new ArrayList<>(List.of(shared));
        contestants.stream()
                .filter(one -> one.flags().isExclusive())
                .forEach(one -> groups.add(List.of(one)));
        rounds.announce(contestants);
        rounds.warmUp(shared);
        beginNanos = System.nanoTime();
        int blocks = groups.size() == 1 ? 1 : Math.min(BLOCKS, plan.rounds());
        Random random = new Random(SEED);
        for (int block = 0; block < blocks; block++) {
            int first = plan.rounds() * block / blocks;
            int end = plan.rounds() * (block + 1) / blocks;
            for (List<PairContestant> group : groups) {
                if (group == shared) {
                    measure(shared, first, end);
                } else if (contestants.containsAll(group)) {
                    List<PairContestant> started = up(group);
                    rounds.warmUp(started);
                    measure(started, first, end);
                    down(started);
                }
            }
            Collections.shuffle(groups, random);
        }
        down(shared);
        return result();
    }

    private HostsResult result() {
        Outcome outcome = rounds.outcome(contestants, Map.of());
        return HostsResult.of(
                pair.facts(), outcome, contestants.stream().map(PairContestant::result).toList());
    }

    /** Returns those that carry traffic. The others are left out, but the link is required. */
    private List<PairContestant> up(List<PairContestant> group) {
        List<PairContestant> working = new ArrayList<>(group);
        group.stream().filter(one -> one.slot() < 0).forEach(one -> awaitTraffic(one, working));
        List<PairContestant> variants = group.stream().filter(one -> one.slot() >= 0).toList();
        variants.forEach(one -> attempt(one, working, one::start));
        variants.stream().filter(working::contains).forEach(one -> awaitTraffic(one, working));
        return working;
    }

    private void awaitTraffic(PairContestant contestant, List<PairContestant> working) {
        progress.accept(contestant.name() + ": setting up");
        attempt(contestant, working, contestant::awaitTraffic);
        if (working.contains(contestant)) {
            checkConnection(contestant);
        }
    }

    private void checkConnection(PairContestant contestant) {
        noteFailure(contestant, contestant::checkConnection);
        if (contestant.hasFallenBack()) {
            rounds.note(contestant.name() + " has fallen back to sleeve; see its bottlenecks");
        }
    }

    private void attempt(PairContestant contestant, List<PairContestant> working, Runnable step) {
        try {
            step.run();
        } catch (BenchException e) {
            if (contestant.slot() == HostAgent.LINK) {
                throw e;
            }
            rounds.note("not measured: " + contestant.name() + ": " + e.getMessage());
            working.remove(contestant);
            contestants.remove(contestant);
            remove(List.of(contestant));
        }
    }

    private void measure(List<PairContestant> group, int first, int end) {
        for (int round = first; round < end && !group.isEmpty(); round++) {
            rounds.run(group, round);
            group.forEach(this::checkConnection);
            interim.accept(result());
            finished += group.size();
            reportRemainingTime();
        }
    }

    private void reportRemainingTime() {
        int remaining = contestants.size() * plan.rounds() - finished;
        double seconds = (System.nanoTime() - beginNanos) / 1e9 * remaining / finished;
        if (remaining > 0) {
            progress.accept(
                    "the remaining rounds take about " + (long) Math.ceil(seconds / 60) + " min");
        }
    }

    private void down(List<PairContestant> group) {
        group.forEach(one -> noteFailure(one, one::finish));
        remove(group);
    }

    private void noteFailure(PairContestant contestant, Runnable step) {
        try {
            step.run();
        } catch (BenchException e) {
            rounds.note(contestant.name() + ": " + e.getMessage());
        }
    }

    private void remove(List<PairContestant> group) {
        List<Integer> slots = group.stream().map(PairContestant::slot).toList();
        pair.agents().forEach(agent -> agent.remove(slots));
    }
}
