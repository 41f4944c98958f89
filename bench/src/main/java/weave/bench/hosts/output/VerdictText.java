package weave.bench.hosts.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import weave.bench.compare.Figure;
import weave.bench.hosts.Bottleneck;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.Goal;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.Usage.OtherLoad;
import weave.bench.hosts.Verdict;
import weave.bench.traffic.SaturatingTcpProbe;

/** Phrases the verdict with which the text and the HTML report begin. */
final class VerdictText {
    /** Less other load is the operating system's own. */
    private static final double IDLE_CPUS = 0.25;

    private static final double IDLE_GIGABITS = 0.001;

    private final HostsResult result;
    private final Verdict verdict;

    private VerdictText(HostsResult result) {
        this.result = result;
        verdict = result.verdict();
    }

    /** Rows of a label and a statement. */
    static List<List<String>> rows(HostsResult result) {
        return new VerdictText(result).rows();
    }

    private List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        if (result.incomplete() != null) {
            rows.add(
                    List.of(
                            "Incomplete",
                            "%s; the figures are from %d of %d rounds"
                                    .formatted(
                                            result.incomplete(),
                                            result.finishedRounds(),
                                            result.plan().rounds())));
        }
        if (verdict.fastest() == null) {
            rows.add(List.of("Fastest", "no overlay was measured; see the notes"));
            return rows;
        }
        String tie =
                verdict.tied().isEmpty()
                        ? ""
                        : "; not clearly faster than " + String.join(", ", verdict.tied());
        rows.add(List.of("Fastest", speed(verdict.fastest()) + tie));
        if (verdict.fastestEncrypted() != null) {
            rows.add(List.of("Encrypted", speed(verdict.fastestEncrypted())));
        }
        Bottleneck limit = verdict.limit();
        rows.add(
                List.of(
                        "Limit",
                        limit == null ? "not determined" : limit.kind() + ": " + limit.evidence()));
        rows.add(List.of("Next", next()));
        rows.add(List.of("Other load", otherLoad()));
        return rows;
    }

    private String speed(String path) {
        Figure figure = result.figure(path, verdict.metric()).orElseThrow();
        String streams =
                result.figure(path, SaturatingTcpProbe.STREAMS.name())
                        .filter(_ -> verdict.metric().equals(SaturatingTcpProbe.NAME))
                        .map(one -> " with " + Math.round(one.spread().median()) + " streams")
                        .orElse("");
        return "%s: %s %s in %s%s%s"
                .formatted(
                        path,
                        Summaries.number(figure.spread().median()),
                        figure.unit(),
                        verdict.metric(),
                        streams,
                        result.ratio(path, verdict.metric())
                                .map(ratio ->
                                        ", " + Summaries.ratio(ratio.spread()) + " the bare link")
                                .orElse(""));
    }

    private String next() {
        if (result.tuning() != null && !result.tuning().lines().isEmpty()) {
            return "add "
                    + String.join(" ", result.tuning().lines())
                    + " to /etc/weave/weaved.conf on both hosts, one flag per line";
        }
        Bottleneck limit = verdict.limit();
        if (limit == null) {
            return "add tcp and tcp-max to --measure, to find the limit";
        }
        Goal goal =
                result.tuning() == null || result.incomplete() != null
                        ? null
                        : result.tuning().goal();
        if (limit.kind() == Kind.LINK && goal != Goal.CPU) {
            return limit.remedy()
                    + "; --tune=cpu searches for flags that need less CPU at this speed";
        }
        if (limit.kind() == Kind.CPU && goal != null && goal != Goal.LATENCY) {
            return "keep the flags, and see weave tune for the hosts' settings";
        }
        return limit.remedy();
    }

    private String otherLoad() {
        if (verdict.client() == null) {
            return "not measured without TCP or UDP";
        }
        List<String> loads = new ArrayList<>();
        describe("client", verdict.client(), loads);
        describe("server", verdict.server(), loads);
        String amounts = String.join(" and ", loads);
        if (!verdict.spoiled().isEmpty()) {
            return "spoiled the run: "
                    + String.join(", and ", verdict.spoiled())
                    + (loads.isEmpty() ? "" : " (" + amounts + ")")
                    + "; repeat it on quiet hosts";
        }
        return loads.isEmpty()
                ? "none on either host"
                : "did not spoil the run, and is subtracted: " + amounts;
    }

    private static void describe(String role, OtherLoad load, List<String> into) {
        List<String> parts = new ArrayList<>();
        if (load.cpus() >= IDLE_CPUS) {
            parts.add(String.format(Locale.ROOT, "%.1f CPUs", load.cpus()));
        }
        if (load.gigabits() >= IDLE_GIGABITS) {
            parts.add(Summaries.number(load.gigabits()) + " Gbit/s");
        }
        if (!parts.isEmpty()) {
            into.add(String.join(", ", parts) + " on the " + role);
        }
    }
}
