package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** What of weave-bench works while others use the processors: how it ends, and that it counts. */
@Privileged
class WeaveBenchRunsIT {
    @RegisterExtension final BenchRun bench = new BenchRun();

    @Soak
    @Test
    void shouldTellTheKernelMacAddressesBesideBridge() throws Exception {
        bench.start("macs", "--addresses=1000", "--rounds=1");
        JsonNode figures = bench.report().get("results").get("figures");
        assertTrue(BenchRun.median(figures, "vxlan", "macs") > 0, bench::output);
        assertTrue(BenchRun.median(figures, "bridge -batch", "macs") > 0, bench::output);
    }

    @Soak
    @Test
    void shouldAddContainersBesideTheStandardPlugins() throws Exception {
        bench.start("cni", "--pods=3", "--rounds=1");
        JsonNode figures = bench.report().get("results").get("figures");
        for (String time : List.of("plugin", "one", "all")) {
            assertTrue(BenchRun.median(figures, "weaved", time) > 0, bench::output);
            assertTrue(BenchRun.median(figures, "bridge", time) > 0, bench::output);
        }
    }

    @Alone
    @Soak
    @Test
    void shouldMeasureWhatPoliciesCost() throws Exception {
        bench.start("policy", "--small");
        JsonNode results = bench.results();
        for (String reference : List.of("open", "ipset")) {
            for (String metric : List.of("tcp", "udp-64", "latency-p50", "connections")) {
                double ratio = ratio(results.get("ratios"), reference, metric);
                assertTrue(ratio > 0, bench::output);
            }
        }
        for (String program : List.of("known-flow-in", "new-flow-out")) {
            double nanos = BenchRun.median(results.get("figures"), "policies", program);
            assertTrue(nanos > 0, bench::output);
        }
    }

    @Alone
    @Soak
    @Test
    void shouldMeasureWhatThePageCosts() throws Exception {
        bench.start("page", "--small");
        JsonNode rows = bench.report().get("results");
        assertEquals(4, rows.size(), bench::output);
        for (JsonNode row : rows) {
            assertTrue(row.get("cpuPercent").isNumber(), bench::output);
            boolean isRead = !row.get("looking").asText().equals("nobody");
            assertEquals(isRead, row.get("firstBytes").asLong() > 0, bench::output);
        }
    }

    /** That of the only way in which weaved ran. */
    private static double ratio(JsonNode ratios, String reference, String metric) {
        for (JsonNode ratio : ratios) {
            if (ratio.get("reference").asText().equals(reference)
                    && ratio.get("metric").asText().equals(metric)) {
                return ratio.get("spread").get("median").asDouble();
            }
        }
        throw new AssertionError("no " + metric + " beside " + reference);
    }

    @Test
    void shouldMoveFramesByXdpBesideC() throws Exception {
        bench.start("xdp", "--small");
        JsonNode figures = bench.report().get("results").get("figures");
        for (String task : List.of("rxdrop", "txonly", "l2fwd")) {
            assertTrue(BenchRun.median(figures, "weaved", task) > 0, bench::output);
            assertTrue(BenchRun.median(figures, "c", task) > 0, bench::output);
        }
    }

    @Test
    void shouldRemoveEverythingWhenXdpIsInterrupted() throws Exception {
        bench.start("xdp", "l2fwd", "--seconds=2");
        Await.until("frames are moved", BenchRun.END, () -> bench.output().contains("warm-up"));
        bench.interrupt();
    }

    /** While the hosts are being made, and while they are measured. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void shouldRemoveEverythingWhenInterrupted(int count) throws Exception {
        bench.start("e2e", "--seconds=60", "--measure=idle");
        Await.until(
                "the namespaces are there", BenchRun.END, () -> bench.namespaces().size() >= count);
        bench.interrupt();
    }
}
