package weave.bench.cni;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import weave.bench.cni.PluginCalls.Times;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.Metric;

/**
 * Measures how long containers wait for their network: by our plugin and its daemon, and in turn by
 * the standard plugins {@code bridge} and {@code host-local}, where these are installed.
 */
public final class CniRace {
    /** The name of the figures of the standard plugins. */
    public static final String REFERENCE = "bridge";

    private static final int UNDERLAY_MTU = 1500;
    private static final String OURS = "weaved";
    private static final List<String> STANDARD_FOLDERS = List.of("/usr/lib/cni", "/opt/cni/bin");

    /** What of a round is shown, by its name. */
    private enum Row {
        START("plugin", Times::start),
        ONE("one", Times::one),
        ALL("all", Times::all);

        private final String metric;
        private final ToDoubleFunction<Times> value;

        Row(String metric, ToDoubleFunction<Times> value) {
            this.metric = metric;
            this.value = value;
        }
    }

    /**
     * The results.
     *
     * @param pods how many containers there were
     * @param figures times in milliseconds: {@code plugin}, of a call that asks the plugin alone;
     *     {@code one}, of a container; {@code all}, of all of them at once
     * @param ratios our time divided by the reference's, round by round; empty without one
     */
    public record Outcome(int pods, List<Figure> figures, List<Ratio> ratios) {}

    /** Our time of a metric divided by the reference's. */
    public record Ratio(String metric, Spread spread) {}

    private CniRace() {}

    /**
     * Measures.
     *
     * @param weaved the path of the daemon
     * @param warmupRounds the number of rounds before, which do not count
     */
    public static Outcome run(
            String weaved, int pods, int warmupRounds, int rounds, Consumer<String> progress) {
        try (Lab lab = Lab.open("cni", UNDERLAY_MTU)) {
            Namespace host = lab.host(Side.LEFT);
            List<PluginCalls> plugins = new ArrayList<>();
            Process daemon = start(host, weaved, lab.folder());
            plugins.add(ours(host, weaved, lab.folder()));
            STANDARD_FOLDERS.stream()
                    .filter(folder -> Commands.exists(folder + "/" + REFERENCE))
                    .findFirst()
                    .ifPresent(folder -> plugins.add(reference(folder)));
            List<Long> processes = pods(host, pods);
            List<List<Times>> times = new ArrayList<>();
            plugins.forEach(_ -> times.add(new ArrayList<>()));
            for (int round = 0; round < warmupRounds + rounds; round++) {
                for (int i = 0; i < plugins.size(); i++) {
                    Times taken = plugins.get(i).round(daemon.pid(), processes);
                    progress.accept(
                            "%d of %d: %s: one %.1f ms, all %.0f ms"
                                    .formatted(
                                            round + 1,
                                            warmupRounds + rounds,
                                            plugins.get(i).name(),
                                            taken.one(),
                                            taken.all()));
                    if (round >= warmupRounds) {
                        times.get(i).add(taken);
                    }
                }
            }
            return outcome(pods, plugins, times);
        }
    }

    private static Process start(Namespace host, String weaved, Path folder) {
        Path log = folder.resolve("weaved.log");
        Process daemon =
                host.startWithOwnRun(
                        log,
                        List.of(
                                weaved,
                                "--interface=weave",
                                "--name=02:00:5e:00:53:01",
                                "--db-prefix=" + folder.resolve("state"),
                                "--http-addr=" + folder.resolve("http"),
                                "--no-dns"));
        Patience.until(
                Patience.SOON,
                () -> "weaved does not respond to HTTP requests",
                () -> daemon.isAlive() && Files.exists(folder.resolve("http")));
        return daemon;
    }

    private static PluginCalls ours(Namespace host, String weaved, Path folder) {
        Path plugins = folder.resolve("cni");
        host.output(
                Path.of(weaved).resolveSibling("weave").toString(),
                "--http-addr=" + folder.resolve("http"),
                "setup-cni",
                "--bin-dir=" + plugins,
                "--conf-dir=" + plugins);
        return new PluginCalls(
                OURS,
                plugins.resolve("weave-net").toString(),
                plugins.toString(),
                "{\"cniVersion\":\"0.4.0\",\"name\":\"weave\",\"type\":\"weave-net\"}");
    }

    private static PluginCalls reference(String folder) {
        return new PluginCalls(
                REFERENCE,
                folder + "/" + REFERENCE,
                folder,
                "{\"cniVersion\":\"0.4.0\",\"name\":\"reference\",\"type\":\"bridge\","
                        + "\"bridge\":\"reference\",\"isDefaultGateway\":true,"
                        + "\"ipam\":{\"type\":\"host-local\",\"subnet\":\"10.66.0.0/16\","
                        + "\"dataDir\":\"/run/host-local\"}}");
    }

    /** Processes that have a network of their own each. */
    private static List<Long> pods(Namespace host, int count) {
        List<Long> pods = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            pods.add(host.start("unshare", "--net", "sleep", "infinity").pid());
        }
        Patience.until(
                Patience.SOON,
                () -> "the containers failed to start",
                () -> pods.stream().allMatch(CniRace::isAsleep));
        return pods;
    }

    private static boolean isAsleep(long process) {
        try {
            return Files.readString(Path.of("/proc/" + process + "/comm")).equals("sleep\n");
        } catch (IOException e) {
            return false;
        }
    }

    private static Outcome outcome(int pods, List<PluginCalls> plugins, List<List<Times>> times) {
        List<Figure> figures = new ArrayList<>();
        List<Ratio> ratios = new ArrayList<>();
        for (Row row : Row.values()) {
            for (int i = 0; i < plugins.size(); i++) {
                List<Double> values = times.get(i).stream().map(row.value::applyAsDouble).toList();
                double[] all = values.stream().mapToDouble(Double::doubleValue).toArray();
                figures.add(
                        new Figure(
                                plugins.get(i).name(),
                                row.metric,
                                "ms",
                                Metric.LOWER,
                                Spread.of(all),
                                values));
            }
            if (plugins.size() > 1) {
                double[] all = new double[times.getFirst().size()];
                for (int i = 0; i < all.length; i++) {
                    all[i] =
                            row.value.applyAsDouble(times.get(0).get(i))
                                    / row.value.applyAsDouble(times.get(1).get(i));
                }
                ratios.add(new Ratio(row.metric, Spread.of(all)));
            }
        }
        return new Outcome(pods, figures, ratios);
    }
}
