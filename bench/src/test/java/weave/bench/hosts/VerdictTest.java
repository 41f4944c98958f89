package weave.bench.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.bench.compare.Figure;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.PathResult.Percentile;
import weave.bench.hosts.Usage.OtherLoad;
import weave.bench.hosts.Usage.Share;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.output.HostsText;
import weave.bench.hosts.output.HtmlReport;

class VerdictTest {
    private final List<Figure> figures = new ArrayList<>();
    private final List<PathResult> paths = new ArrayList<>();
    private OtherLoad otherLoad = OtherLoad.NONE;

    /** A path with idle CPUs, on which tcp-max chose these streams. */
    private void add(String name, double one, double eight, double most, int streams) {
        Usage idle =
                new Usage(
                        0.1,
                        Share.NONE,
                        Share.NONE,
                        Share.NONE,
                        Map.of(),
                        "mq",
                        64 << 20,
                        otherLoad,
                        false);
        Evidence evidence = new Evidence(idle, idle);
        figures.add(Samples.figure(name, "tcp", one));
        figures.add(Samples.figure(name, "tcp-8", eight));
        figures.add(Samples.figure(name, "tcp-max", most * 0.99, most, most * 1.01));
        figures.add(Samples.figure(name, "tcp-max-streams", streams));
        DaemonState daemon =
                new DaemonState("", "", "vxlan", false, 6783, 1376, "", false, Map.of());
        boolean isLink = name.equals(PathResult.LINK);
        paths.add(
                new PathResult(
                        name,
                        List.of(),
                        isLink ? List.of() : List.of(daemon, daemon),
                        isLink ? null : new Connection("", "fastdp", name.equals("esp"), 1, ""),
                        Map.of("tcp", evidence, "tcp-8", evidence, "tcp-max", evidence),
                        Map.of(
                                "latency",
                                List.of(new Percentile(50, 38), new Percentile(99, 70)))));
    }

    private HostsResult result() {
        return Samples.result(Samples.HOSTS, figures, paths);
    }

    private static String text(HostsResult result) {
        StringWriter text = new StringWriter();
        HostsText.print(result, new PrintWriter(text));
        return text.toString();
    }

    @Test
    void shouldLeadWithTheFastestPathAndItsLimitWhenStreamsFillTheNetwork() {
        add("link", 0.1, 0.8, 5, 64);
        add("esp", 0.1, 0.7, 3, 32);
        add("vxlan", 0.1, 0.76, 4.77, 64);
        add("direct", 0.1, 0.8, 4.8, 64);

        Verdict verdict = result().verdict();
        String html = HtmlReport.render(result());

        assertEquals("direct", verdict.fastest());
        assertEquals(List.of("vxlan"), verdict.tied());
        assertEquals("esp", verdict.fastestEncrypted());
        assertEquals(Kind.LINK, verdict.limit().kind());
        assertTrue(
                verdict.limit().evidence().startsWith("tcp-max carried 4.80"), verdict::toString);
        assertTrue(
                text(result())
                        .startsWith(
                                "Verdict\n"
                                        + "Fastest     direct: 4.80 Gbit/s in tcp-max with 64"
                                        + " streams"));
        assertTrue(
                html.indexOf("--tune=cpu") > 0 && html.indexOf("--tune=cpu") < html.indexOf("<h2>"),
                html);
    }

    @Test
    void shouldCiteTheFastestMeasurementWhenTheLinkLimitsSeveral() {
        add("link", 0.8, 0.9, 0.95, 8);

        assertTrue(result().bottlenecks().getFirst().evidence().startsWith("tcp-max carried 0.95"));
    }

    @Test
    void shouldNotBlameTheLinkWhenTheLastDoublingOfTheStreamsStillHelped() {
        add("link", 0.02, 0.16, 2.4, 128);
        add("vxlan", 0.02, 0.15, 2, 128);

        assertEquals(
                List.of(Kind.FLOW_LIMIT, Kind.FLOW_LIMIT),
                result().bottlenecks().stream().map(Bottleneck::kind).toList());
    }

    @Test
    void shouldCallTheRunSpoiledOnlyWhenOtherLoadTookCpuTimeOrBandwidth() {
        for (OtherLoad load :
                List.of(
                        new OtherLoad(3, 0, true),
                        new OtherLoad(0, 0.4, false),
                        new OtherLoad(3, 0.01, false))) {
            otherLoad = load;
            figures.clear();
            paths.clear();
            add("vxlan", 1, 1, 1, 8);

            String text = text(result());

            assertEquals(
                    load.competes() || load.cpus() == 0, text.contains("spoiled the run"), text);
            assertFalse(text.contains("none on either host"), text);
        }
    }

    @Test
    void shouldShowLossBesideTheChartsFiguresWhenPingsAreLost() {
        add("vxlan", 1, 1, 1, 8);
        figures.add(Samples.figure("vxlan", "latency-lost", 0, 0, 2.5));

        String html = HtmlReport.render(result());

        assertTrue(
                html.contains("<td>38.0 µs</td><td>70.0 µs</td><td>0 %, at most 2.50 % in a round"),
                html);
    }

    @Test
    void shouldDrawTheMedianRoundWhenOneRoundStalls() {
        List<List<Percentile>> rounds = new ArrayList<>();
        for (double micros : new double[] {37, 5000, 38}) {
            rounds.add(List.of(new Percentile(0, micros)));
        }

        assertEquals(List.of(new Percentile(0, 38)), PairContestant.medianCurve(rounds));
    }

    @Test
    void shouldSayHowManyRoundsFinishedWhenTheRunEndedEarly() {
        add("vxlan", 1, 1, 1, 8);

        String text = text(result().endedBy("interrupted"));

        assertTrue(
                text.startsWith(
                        "Verdict\nIncomplete  interrupted; the figures are from 3 of 9 rounds"),
                text);
    }

    @Test
    void shouldGainOnlyInCpuPerByteWhenTheLinkIsFull() {
        Map<String, double[]> rateAndCost =
                Map.of(
                        "base",
                        new double[] {9, 1},
                        "cheap",
                        new double[] {9, 0.5},
                        "slow",
                        new double[] {3, 0.5});
        rateAndCost.forEach((path, values) -> {
            for (String metric : Goal.CPU.measures()) {
                figures.add(Samples.figure(path, metric, values[0]));
                figures.add(Samples.figure(path, metric + "-cpu-client", values[1]));
                figures.add(Samples.figure(path, metric + "-cpu-server", values[1]));
            }
        });

        assertEquals(
                1, Goal.THROUGHPUT.gain(result(), "cheap", "base").orElseThrow().median(), 0.01);
        assertEquals(2, Goal.CPU.gain(result(), "cheap", "base").orElseThrow().median(), 0.01);
        assertEquals(0.67, Goal.CPU.gain(result(), "slow", "base").orElseThrow().median(), 0.01);
    }
}
