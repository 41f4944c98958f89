package weave.bench.hosts;

import static weave.bench.hosts.Diagnosis.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import weave.bench.compare.Figure;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.Usage.OtherLoad;
import weave.bench.traffic.Metric;

/**
 * The conclusions from a result.
 *
 * @param metric by which the overlays are ranked; null if none was measured
 * @param fastest the best overlay; null if none was measured
 * @param tied the overlays whose intervals overlap with its interval
 * @param fastestEncrypted null if the fastest is encrypted, or none is
 * @param limit of the fastest; null if the measurements show none
 * @param client its other load; null if no measurement had a baseline
 * @param spoiled why other load makes the figures too low; empty if it does not
 */
public record Verdict(
        String metric,
        String fastest,
        List<String> tied,
        String fastestEncrypted,
        Bottleneck limit,
        OtherLoad client,
        OtherLoad server,
        List<String> spoiled) {
    /** Metrics that rank paths without TCP, the most telling first. */
    private static final List<String> FURTHER_METRICS =
            List.of("udp-[0-9x]+", "latency-typical", "loaded-typical", "connections");

    /** Less other traffic, as a part of the throughput, is within the measurement's noise. */
    private static final double TRAFFIC_SHARE_MIN = 0.05;

    static Verdict of(List<Figure> figures, List<PathResult> paths, List<Bottleneck> bottlenecks) {
        List<Figure> ranking = ranking(figures);
        Optional<Figure> best = ranking.stream().findFirst();
        String fastest = best.map(Figure::carrier).orElse(null);
        double gigabits =
                figures.stream()
                        .filter(one -> StreamScaling.isThroughput(one.metric()))
                        .mapToDouble(one -> one.spread().median())
                        .max()
                        .orElse(Double.MAX_VALUE);
        List<String> spoiled = new ArrayList<>();
        spoiled.addAll(interference("client", otherLoads(paths, Evidence::client), gigabits));
        spoiled.addAll(interference("server", otherLoads(paths, Evidence::server), gigabits));
        return new Verdict(
                best.map(Figure::metric).orElse(null),
                fastest,
                ranking.stream()
                        .skip(1)
                        .filter(one -> overlap(one, best.get()))
                        .map(Figure::carrier)
                        .toList(),
                ranking.stream()
                        .map(Figure::carrier)
                        .filter(name -> isEncrypted(name, paths))
                        .findFirst()
                        .filter(name -> !name.equals(fastest))
                        .orElse(null),
                limit(bottlenecks.stream().filter(one -> one.path().equals(fastest)).toList()),
                median(otherLoads(paths, Evidence::client)),
                median(otherLoads(paths, Evidence::server)),
                spoiled);
    }

    /** The overlays, best first, by the TCP measurement in which one of them carried most. */
    private static List<Figure> ranking(List<Figure> figures) {
        List<Figure> overlays =
                figures.stream().filter(one -> !one.carrier().equals(PathResult.LINK)).toList();
        Comparator<Figure> bestFirst =
                Comparator.comparingDouble(one ->
                        one.better().equals(Metric.LOWER)
                                ? one.spread().median()
                                : -one.spread().median());
        String metric =
                Stream.concat(
                                overlays.stream()
                                        .filter(one -> StreamScaling.isThroughput(one.metric()))
                                        .sorted(bestFirst),
                                FURTHER_METRICS.stream()
                                        .flatMap(name ->
                                                overlays.stream()
                                                        .filter(one -> one.metric().matches(name))))
                        .map(Figure::metric)
                        .findFirst()
                        .orElse("");
        return overlays.stream()
                .filter(one -> one.metric().equals(metric))
                .sorted(bestFirst)
                .toList();
    }

    private static boolean overlap(Figure one, Figure other) {
        return one.spread().low() <= other.spread().high()
                && other.spread().low() <= one.spread().high();
    }

    private static boolean isEncrypted(String name, List<PathResult> paths) {
        return paths.stream()
                .anyMatch(path ->
                        path.name().equals(name)
                                && path.connection() != null
                                && path.connection().encrypted());
    }

    /**
     * Nothing else matters on a full link, and more streams have overcome a limit per flow if they
     * met another. Otherwise causes come before their symptoms.
     */
    private static Bottleneck limit(List<Bottleneck> found) {
        return found.stream()
                .min(
                        Comparator.comparingInt(one ->
                                switch (one.kind()) {
                                    case LINK -> 0;
                                    case FLOW_LIMIT -> 2;
                                    default -> 1;
                                }))
                .orElse(null);
    }

    private static List<OtherLoad> otherLoads(
            List<PathResult> paths, Function<Evidence, Usage> end) {
        return paths.stream()
                .flatMap(path -> path.evidence().values().stream())
                .map(evidence -> end.apply(evidence).other())
                .toList();
    }

    private static OtherLoad median(List<OtherLoad> loads) {
        return loads.isEmpty() ? null : OtherLoad.median(loads);
    }

    private static List<String> interference(String role, List<OtherLoad> loads, double gigabits) {
        List<String> reasons = new ArrayList<>();
        long competing = loads.stream().filter(OtherLoad::competes).count();
        if (competing > 0) {
            reasons.add(
                    text(
                            "other programs on the %s took CPU time from %d of %d measurements",
                            role, competing, loads.size()));
        }
        if (!loads.isEmpty()
                && OtherLoad.median(loads).gigabits() >= gigabits * TRAFFIC_SHARE_MIN) {
            reasons.add("other traffic shared the " + role + "'s link");
        }
        return reasons;
    }
}
