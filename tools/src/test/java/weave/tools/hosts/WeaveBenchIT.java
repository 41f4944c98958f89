package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** What weave-bench measures, in its small forms. */
@Alone
@Soak
@Privileged
class WeaveBenchIT {
    /** Starting the daemons of all goals takes minutes. */
    private static final Duration ALL_GOALS = Duration.ofMinutes(15);

    @RegisterExtension final BenchRun bench = new BenchRun();

    @Test
    void shouldMeasureTheDaemonPlainAndEncrypted() throws Exception {
        bench.start(
                "e2e", "--small", "--variant", "plain=", "--variant", "sealed=--password=wh4tever");
        JsonNode results = bench.results();
        assertTrue(results.get("ratios").isEmpty(), results::toPrettyString);
        for (String carrier : List.of("plain", "sealed")) {
            for (String metric : List.of("tcp", "udp-64", "udp-1400", "latency-p50")) {
                assertTrue(BenchRun.median(results.get("figures"), carrier, metric) > 0);
            }
        }
    }

    @Test
    void shouldCompareTheDaemonWithTheKernel() throws Exception {
        bench.start(
                "compare", "--small", "--only=raw-veth,kernel-vxlan", "--measure=tcp,latency,idle");
        JsonNode results = bench.results();
        for (String reference : List.of("raw-veth", "kernel-vxlan")) {
            List<String> metrics = new ArrayList<>();
            for (JsonNode ratio : results.get("ratios")) {
                if (ratio.get("reference").asText().equals(reference)) {
                    metrics.add(ratio.get("metric").asText());
                    assertTrue(ratio.get("spread").get("median").asDouble() > 0);
                }
            }
            assertTrue(metrics.containsAll(List.of("tcp", "tcp-cpu", "latency-p50")), metrics + "");
        }
        assertTrue(BenchRun.median(results.get("figures"), "weaved", "idle-cpu") < 100);
    }

    @Test
    void shouldCompareMembersWithAPasswordWhenTheHostsJoinByAToken() throws Exception {
        bench.start("compare", "--small", "--members", "--measure=tcp");
        JsonNode ratio = bench.results().get("ratios").get(0);
        assertEquals("weaved-members", ratio.get("ours").asText());
        assertEquals("weaved-password", ratio.get("reference").asText());
        assertTrue(ratio.get("spread").get("median").asDouble() > 0);
    }

    /** Beside the references that every host of tests has. */
    @Test
    @Timeout(2700)
    void shouldMeasureEveryGoalWhoseReferenceIsThere() throws Exception {
        bench.start("goals", "--small", "--only=all");
        Set<String> unmeasured = unmeasured(bench.report(ALL_GOALS));
        for (int i = 1; i < BenchRun.ATTEMPTS && !unmeasured.isEmpty(); i++) {
            System.out.println("not measured: " + unmeasured + "\n" + bench.output());
            bench.start("goals", "--small", "--only=all");
            unmeasured.retainAll(unmeasured(bench.report(ALL_GOALS)));
        }
        assertEquals(Set.of(), unmeasured, bench::output);
        assertTrue(bench.output().contains("| in clear, 1 TCP stream, against a pump in C | "));
    }

    @Test
    void shouldMeasureNothingElseWhenGoalsAreSelected() throws Exception {
        bench.start("goals", "--small", "--only=sleeve-c,encrypted-vxlan");
        JsonNode results = bench.report().get("results");
        assertEquals(
                List.of("sleeve-c", "encrypted-vxlan"),
                results.get("goals").findValuesAsText("id"));
        JsonNode versions = results.at("/outcome/versions");
        assertEquals(4, versions.size(), versions::toString);
        // The negotiated cipher follows the version.
        assertTrue(
                versions.get("sealed").asText().startsWith(versions.get("plain").asText() + ", "),
                versions::toString);
    }

    @Test
    void shouldFailWhenTheBypassIsOffOnANode() throws Exception {
        bench.start("goals", "--small", "--only=node-tcp", "--flags=--no-bypass");
        assertTrue(bench.failure().contains("do not bypass netfilter"), bench::output);
    }

    @Test
    void shouldFailWhenServicesAreNotTranslated() throws Exception {
        bench.start(
                "goals", "--small", "--only=services-scale", "--flags=--service-translation=false");
        assertTrue(bench.failure().contains("service translation is off"), bench::output);
    }

    private static Set<String> unmeasured(JsonNode report) {
        Set<String> unmeasured = new HashSet<>();
        JsonNode goals = report.get("results").get("goals");
        for (JsonNode goal : goals) {
            String text = goal.get("goal").asText();
            boolean needsMore =
                    text.matches(".*(OVS|wireguard-go|fastd).*")
                            || (text.startsWith("BIG TCP")
                                    && report.toString().contains("VXLAN lacks it"));
            if (!needsMore && goal.get("spread").isNull()) {
                unmeasured.add(text);
            }
        }
        assertEquals(61, goals.size());
        return unmeasured;
    }

    @Test
    void shouldMeasureHowSleeveCoversForTheKernel() throws Exception {
        bench.start("failover", "--small");
        JsonNode figures = bench.report().get("results").get("figures");
        // Less means that nothing broke. At most 1000 on a machine of its own.
        double dropped = BenchRun.median(figures, "vxlan", "failover-drop");
        assertTrue(dropped > 100 && dropped < 20_000, bench::output);
        // Frames of containers may pass the device by; heartbeats do not.
        double down = BenchRun.median(figures, "vxlan", "failover-down");
        assertTrue(down > 0 && down < 20_000, bench::output);
    }

    @Test
    void shouldLoseEchoesOnlyOnSleeveWhenDaemonsHandOver() throws Exception {
        bench.start("upgrade", "--small");
        JsonNode figures = bench.report().get("results").get("figures");
        assertTrue(BenchRun.median(figures, "sleeve-encrypted", "upgrade-lost") > 0, bench::output);
        assertEquals(0, BenchRun.median(figures, "vxlan", "upgrade-lost"), bench::output);
    }

    @Test
    void shouldLookNamesUpBesideDnsmasq() throws Exception {
        bench.start("dns", "--small");
        JsonNode ratio = bench.results().get("ratios").get(0);
        assertEquals("dnsmasq", ratio.get("reference").asText());
        // Warm, and on a machine of its own, it is more than 1.
        assertTrue(ratio.get("perSecond").get("median").asDouble() > 0.1, bench::output);
        assertTrue(ratio.get("perCpuSecond").get("median").asDouble() > 0.1, bench::output);
        for (JsonNode figure : bench.results().get("figures")) {
            assertTrue(figure.get("perSecond").get("median").asDouble() > 1_000, bench::output);
        }
    }

    @Test
    void shouldMeasureAFreshStart() throws Exception {
        bench.start("start", "--rounds=1", "--seconds=4");
        JsonNode result = bench.report().get("results").get(0);
        assertEquals("weaved", result.get("carrier").asText());
        // The ratio has no target: it varies fivefold between single starts on one machine.
        double first = result.at("/first/median").asDouble();
        double steady = result.at("/steady/median").asDouble();
        assertTrue(first > 0 && steady > 0.1, result::toPrettyString);
        assertEquals(first / steady, result.at("/ratio/median").asDouble(), 1e-9);
        assertTrue(result.at("/cpu/median").asDouble() > 0, result::toPrettyString);
        assertTrue(result.at("/resident/median").asDouble() > 0, result::toPrettyString);
    }
}
