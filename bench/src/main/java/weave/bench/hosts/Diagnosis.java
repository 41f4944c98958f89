package weave.bench.hosts;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import weave.bench.compare.Figure;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.agent.HostDescription;

/** Collects the bottlenecks of one path, with the first evidence of each kind. */
final class Diagnosis {
    final PairFacts hosts;
    final PathResult path;

    /** Whether the bare link is limited by the network, and not by the hosts. */
    final boolean isLinkLimited;

    private final List<Figure> figures;
    private final Map<Kind, Bottleneck> found = new EnumMap<>(Kind.class);
    private String suspicion;
    private String interference;
    private double linkGigabits;

    private Diagnosis(
            PairFacts hosts, List<Figure> figures, PathResult path, boolean isLinkLimited) {
        this.isLinkLimited = isLinkLimited;
        this.hosts = hosts;
        this.figures = figures;
        this.path = path;
    }

    /**
     * @param paths the bare link first, if it was measured
     */
    static List<Bottleneck> of(PairFacts hosts, List<Figure> figures, List<PathResult> paths) {
        List<Bottleneck> all = new ArrayList<>();
        boolean isLinkLimited = false;
        for (PathResult path : paths) {
            Diagnosis diagnosis = new Diagnosis(hosts, figures, path, isLinkLimited);
            diagnosis.run();
            all.addAll(diagnosis.found.values());
            isLinkLimited |= diagnosis.isLink() && diagnosis.has(Kind.LINK);
        }
        return all;
    }

    private void run() {
        new SettingRules(this).apply();
        path.evidence().forEach((probe, usage) -> new LoadRules(this, probe, usage).apply());
        if (!found.isEmpty() || path.evidence().isEmpty()) {
            return;
        }
        if (interference != null) {
            add(
                    Kind.UNKNOWN,
                    interference,
                    "repeat the run without that load, or give both ends --cpus that it leaves"
                            + " idle");
        } else if (suspicion != null) {
            add(Kind.CPU, "probably: " + suspicion, "confirm it with more --seconds");
        } else {
            add(
                    Kind.UNKNOWN,
                    "no CPU or queue was saturated, and nothing was dropped",
                    "measure tcp and tcp-max with more --seconds, or look at the network");
        }
    }

    /** Records a high CPU load, which is reported if there is no better explanation. */
    void suspect(String cpuLoad) {
        suspicion = suspicion == null ? cpuLoad : suspicion;
    }

    /** Records other load that hides the limit, which is reported if no other probe finds it. */
    void obscure(String otherLoad) {
        interference = interference == null ? otherLoad : interference;
    }

    StreamScaling scaling(boolean isReverse) {
        return new StreamScaling(
                figures.stream().filter(one -> one.carrier().equals(path.name())).toList(),
                isReverse);
    }

    void add(Kind kind, String evidence, String remedy) {
        found.putIfAbsent(kind, new Bottleneck(path.name(), kind, evidence, remedy));
    }

    /** Of several probes that the link limits, the fastest shows most about it. */
    void addLink(double gigabits, String evidence, String remedy) {
        if (gigabits > linkGigabits) {
            linkGigabits = gigabits;
            found.put(Kind.LINK, new Bottleneck(path.name(), Kind.LINK, evidence, remedy));
        }
    }

    /**
     * The remedy that applies some topics on a host. Without the peer it might tune another NIC.
     */
    String tune(HostDescription host, String topics) {
        boolean isClient = host.equals(hosts.client());
        return "on the %s, run weave tune --apply --only=%s %s"
                .formatted(
                        isClient ? "client" : "server",
                        topics,
                        (isClient ? hosts.server() : hosts.client()).address());
    }

    boolean has(Kind kind) {
        return found.containsKey(kind);
    }

    boolean isLink() {
        return path.name().equals(PathResult.LINK);
    }

    boolean usesUserSpace() {
        return path.connection() != null && path.connection().usesUserSpace();
    }

    Optional<Double> median(String pathName, String metric) {
        return figures.stream()
                .filter(one -> one.carrier().equals(pathName) && one.metric().equals(metric))
                .map(one -> one.spread().median())
                .findFirst();
    }

    /** Formats numbers alike in every locale. */
    static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
