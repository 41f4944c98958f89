package weave.bench.goals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.bench.compare.Figure;
import weave.bench.compare.Outcome;
import weave.bench.compare.Plan;
import weave.bench.compare.Spread;

class GoalsTest {
    private static final String VXLAN = "in clear, 1 TCP stream, against kernel VXLAN + bridge";

    @Test
    void shouldDivideRoundByRound() {
        GoalResult result =
                result(
                        VXLAN,
                        figure("plain", "tcp", 4.0, 6.0, null, 5.0),
                        figure("kernel-vxlan", "tcp", 10.0, 10.0, 10.0, 20.0));
        assertEquals(List.of(0.4, 0.6, 0.25), result.values());
        assertEquals(0.4, result.spread().median());
        assertEquals("higher", result.better());
    }

    @Test
    void shouldJudgeByTheMedianWhenTheIntervalSpansTheTarget() {
        Figure vxlan = figure("kernel-vxlan", "tcp", 100.0, 100.0, 100.0);
        GoalResult good = result(VXLAN, figure("plain", "tcp", 10.0, 52.0, 90.0), vxlan);
        assertTrue(good.boundKept());
        assertFalse(good.aimReached());
        GoalResult bad = result(VXLAN, figure("plain", "tcp", 10.0, 51.9, 90.0), vxlan);
        assertFalse(bad.boundKept());
    }

    @Test
    void shouldMeasureOnlyWhatIsNeededWhenSpeedIsSelected() {
        Selection speed = Selection.of(List.of(Selection.SPEED));
        assertEquals(
                List.of("sleeve-c", "sleeve-vxlan", "sleeve-latency", "encrypted-wireguard"),
                speed.goals().stream().map(Goal::id).toList());
        assertTrue(speed.needs("tcp", "wireguard-go") && speed.needs("latency", "kernel-vxlan"));
        assertFalse(speed.needs("latency", "sealed") || speed.needs("idle"));
        assertFalse(speed.needsCarrier("vxlan") || speed.needs(Selection.FAILOVER));
    }

    @Test
    void shouldMeasureOnlyOnNodesWhenKubernetesIsSelected() {
        Selection nodes = Selection.of(List.of(Selection.KUBERNETES));
        assertEquals(
                List.of("node-tcp", "services-iptables", "services-scale"),
                nodes.goals().stream().map(Goal::id).toList());
        assertTrue(nodes.needs("tcp", "kernel-vxlan-node"));
        assertTrue(nodes.needs("services", "kube-proxy-5000"));
        assertFalse(nodes.needs("tcp", "services-1") || nodes.needsCarrier("kernel-vxlan"));
    }

    @Test
    void shouldUseThePackagesFlagsWhenMeasuringANewInstallation() throws IOException {
        Path template = Path.of("../tools/src/main/package/root/usr/share/weaved/weaved.conf");

        assertEquals(
                Files.readAllLines(template).stream()
                        .filter(line -> line.startsWith("--"))
                        .filter(line -> !line.equals("--configure-firewall"))
                        .toList(),
                DefaultsGoals.FLAGS);
    }

    @Test
    void shouldMeasureThroughputTooWhenTheLoadDependsOnIt() {
        Selection loaded = Selection.of(List.of("sleeve-loaded"));
        assertTrue(loaded.needs("tcp", "plain") && loaded.needs("tcp", "kernel-vxlan"));
    }

    @Test
    void shouldStartNoCarrierWhenTheGoalHasItsOwnHosts() {
        Selection failover = Selection.of(List.of("failover-drop"));
        assertTrue(failover.needs(Selection.FAILOVER));
        assertFalse(failover.needsCarrier("vxlan"));
    }

    @Test
    void shouldOmitOnlyReplacedGoalsWhenNoneIsNamed() {
        List<Goal> omitted = new ArrayList<>(Wanted.GOALS);
        omitted.removeAll(Selection.of(List.of()).goals());

        assertEquals(Wanted.REPLACED, Set.copyOf(omitted.stream().map(Goal::id).toList()));
    }

    @Test
    void shouldSelectOneGoalWhenGivenItsId() {
        for (Goal goal : Wanted.GOALS) {
            assertEquals(List.of(goal), Selection.of(List.of(goal.id())).goals());
        }
    }

    @Test
    void shouldWantAtMostTheTargetWhenLessIsBetter() {
        GoalResult idle =
                result("in user space alone", figure("plain", "idle-cpu", 0.2, 0.05, 0.3));
        assertTrue(idle.boundKept());
        assertFalse(idle.aimReached());
        assertEquals("lower", idle.better());
        GoalResult heap =
                result(
                        "heap per frame, in clear, engine",
                        figure("plain", "engine-64-heap", 0.0, 0.0));
        assertTrue(heap.boundKept() && heap.aimReached());
        heap =
                result(
                        "heap per frame, in clear, engine",
                        figure("plain", "engine-64-heap", 0.0, 0.001));
        assertFalse(heap.boundKept());
    }

    @Test
    void shouldPutWhatEncryptionAddsOverTheCipherAlone() {
        GoalResult result =
                result(
                        "cipher alone",
                        figure("sealed", "tcp-cpu", 3.0, 4.0),
                        figure("plain", "tcp-cpu", 1.5, 1.0),
                        figure("sealed", "aes-cpu", 1.0, 2.0));
        assertEquals(List.of(1.5, 1.5), result.values());
        assertEquals("lower", result.better());
    }

    @Test
    void shouldJudgeByTheWorstOfAllWhereOneIsTooMany() {
        Double[] gaps = {500.0, 400.0, 500.0, 500.0, 500.0, 500.0, 500.0, 500.0, 1001.0};
        GoalResult drop = result("6784 dropped", figure("vxlan", "failover-drop", gaps));
        assertEquals(500, drop.spread().median());
        assertEquals(400, drop.spread().low());
        assertFalse(drop.boundKept());
        gaps[8] = 1000.0;
        drop = result("6784 dropped", figure("vxlan", "failover-drop", gaps));
        assertTrue(drop.boundKept());
        assertFalse(drop.aimReached());
    }

    @Test
    void shouldCountHowManyTimesLongerTheReferenceTakes() {
        GoalResult macs =
                result(
                        "bridge -batch",
                        figure("vxlan", "macs", 10.0, 20.0),
                        figure("bridge -batch", "macs", 100.0, 60.0));
        assertEquals(List.of(10.0, 3.0), macs.values());
        assertTrue(macs.boundKept());
        assertFalse(macs.aimReached());
    }

    @Test
    void shouldReachNothingThatWasNotMeasured() {
        GoalResult result = result("fastd", figure("secretbox", "tcp", 3.0));
        assertNull(result.spread());
        assertFalse(result.boundKept() || result.aimReached());
    }

    @Test
    void shouldDoTheCiphersWork() {
        SealAndOpen work = new SealAndOpen(1404);
        assertEquals(work.burst(), work.burst());
    }

    /** Of the goal whose text has this part. */
    private static GoalResult result(String part, Figure... figures) {
        Plan plan = new Plan(1, 0, 0, 1, List.of(), List.of(), 1500, 0);
        Outcome outcome = new Outcome(plan, "", Map.of(), List.of(), List.of(figures), List.of());
        List<GoalResult> results =
                Goals.results(Selection.of(List.of(Selection.ALL)), outcome).stream()
                        .filter(of -> of.goal().contains(part))
                        .toList();
        assertEquals(1, results.size(), part);
        return results.getFirst();
    }

    private static Figure figure(String carrier, String metric, Double... values) {
        return new Figure(carrier, metric, "", "", Spread.of(1), Arrays.asList(values));
    }
}
