package weave.bench.hosts;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.bench.compare.Figure;
import weave.bench.compare.Outcome;
import weave.bench.compare.Plan;
import weave.bench.compare.Ratio;

/**
 * The results of {@code weave-bench hosts}.
 *
 * @param incomplete why the run ended early, with only its finished rounds; null if it did not
 * @param ratios each path's values, divided by the bare link's
 * @param tuning null without {@code --tune}
 */
public record HostsResult(
        Verdict verdict,
        String incomplete,
        Plan plan,
        PairFacts hosts,
        List<Bottleneck> bottlenecks,
        TuningResult tuning,
        List<Ratio> ratios,
        List<Figure> figures,
        List<PathResult> paths,
        List<String> notes) {
    static HostsResult of(PairFacts hosts, Outcome outcome, List<PathResult> paths) {
        List<Bottleneck> bottlenecks = Diagnosis.of(hosts, outcome.figures(), paths);
        return new HostsResult(
                Verdict.of(outcome.figures(), paths, bottlenecks),
                null,
                outcome.plan(),
                hosts,
                bottlenecks,
                null,
                outcome.ratios(),
                outcome.figures(),
                paths,
                outcome.notes());
    }

    HostsResult with(TuningResult result) {
        return with(incomplete, result, notes);
    }

    HostsResult endedBy(String reason) {
        return with(reason, tuning, notes);
    }

    public HostsResult withNotes(List<String> further) {
        return with(
                incomplete,
                tuning,
                Stream.concat(further.stream(), notes.stream()).distinct().toList());
    }

    private HostsResult with(String reason, TuningResult search, List<String> allNotes) {
        return new HostsResult(
                verdict,
                reason,
                plan,
                hosts,
                bottlenecks,
                search,
                ratios,
                figures,
                paths,
                allNotes);
    }

    /** The most rounds that any path has finished. */
    public int finishedRounds() {
        return figures.stream().mapToInt(figure -> figure.values().size()).max().orElse(0);
    }

    public Optional<Figure> figure(String path, String metric) {
        return figures.stream()
                .filter(one -> one.carrier().equals(path) && one.metric().equals(metric))
                .findFirst();
    }

    public Optional<Ratio> ratio(String path, String metric) {
        return ratios.stream()
                .filter(one -> one.ours().equals(path) && one.metric().equals(metric))
                .findFirst();
    }
}
