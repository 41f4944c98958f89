package weave.bench.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import weave.bench.compare.Figure;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.SimulatedHost.Load;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.testkit.Seed;

/**
 * The diagnosis of generated hosts, which may be larger than any test machine. {@code
 * WeaveBenchLimitsIT} plants limits in a real kernel.
 */
class PlantedLimitsTest {
    private static final int SCENARIOS = 1000;
    private static final double NIC_GIGABITS = 23.5;
    private static final Map<String, Integer> PROBES = Map.of("tcp", 1, "tcp-8", 8, "tcp-64", 64);

    private final long firstSeed = Seed.next(PlantedLimitsTest.class) * SCENARIOS;

    private enum Limit {
        CPU,
        NETWORK,
        QDISC,
        FLOW
    }

    private record Scenario(long seed, int cpus, Limit limit, double gigabits, Load load) {
        static Scenario of(long seed, boolean hasLoad) {
            Random random = new Random(seed * 7919);
            int cpus = 2 << random.nextInt(7);
            boolean isInKernel = random.nextBoolean();
            Load load =
                    new Load(
                            random.nextBoolean() ? 1 : random.nextInt(cpus + 1),
                            isInKernel,
                            !isInKernel && random.nextBoolean(),
                            random.nextBoolean() ? 0 : random.nextInt(5000));
            Limit limit = Limit.values()[random.nextInt(Limit.values().length)];
            double gigabits =
                    limit == Limit.FLOW ? random.nextDouble(0.01, 0.03) : random.nextDouble(0.1, 2);
            return new Scenario(seed, cpus, limit, gigabits, hasLoad ? load : Load.NONE);
        }

        double gigabitsPerCpu() {
            return limit == Limit.CPU ? gigabits : 10;
        }

        /** What the network lets these streams carry. */
        double allowed(int streams) {
            return switch (limit) {
                case CPU -> NIC_GIGABITS;
                case NETWORK, QDISC -> gigabits;
                case FLOW -> gigabits * streams;
            };
        }

        Set<Kind> truth() {
            return switch (limit) {
                case CPU -> EnumSet.of(Kind.CPU, Kind.LINK);
                case NETWORK, QDISC -> EnumSet.of(Kind.LINK);
                case FLOW -> EnumSet.of(Kind.FLOW_LIMIT);
            };
        }

        HostsResult measure() {
            return measure(SimulatedHost::baseline);
        }

        HostsResult measure(Function<SimulatedHost, Activity> baselineBefore) {
            Random random = new Random(seed);
            SimulatedHost host = new SimulatedHost(cpus, load, random);
            SimulatedHost quiet = new SimulatedHost(cpus, Load.NONE, random);
            List<Figure> figures = new ArrayList<>();
            Map<String, Evidence> evidence = new LinkedHashMap<>();
            for (String probe : PROBES.keySet().stream().sorted().toList()) {
                int streams = PROBES.get(probe);
                double wanted = allowed(streams) / gigabitsPerCpu();
                double used = host.available(streams, wanted);
                double rate = used * gigabitsPerCpu();
                Map<Counter, Double> rates = new EnumMap<>(Map.of(Counter.TCP_SENT, rate * 86_000));
                if (limit == Limit.QDISC) {
                    rates.put(Counter.QDISC_THROTTLES, 20_000.0);
                }
                double waited = used < wanted ? streams - used : 0;
                figures.add(Samples.figure(PathResult.LINK, probe, rate));
                evidence.put(
                        probe,
                        new Evidence(
                                Attribution.of(
                                        baselineBefore.apply(host),
                                        host.measurement(streams, used, waited, rates),
                                        host.baseline(),
                                        true),
                                Attribution.of(
                                        quiet.baseline(),
                                        quiet.measurement(streams, used / 4, 0, Map.of()),
                                        quiet.baseline(),
                                        true)));
            }
            PathResult link =
                    new PathResult(PathResult.LINK, List.of(), List.of(), null, evidence, Map.of());
            return Samples.result(Samples.HOSTS, figures, List.of(link));
        }
    }

    private static Set<Kind> kinds(HostsResult result) {
        return result.bottlenecks().stream().map(Bottleneck::kind).collect(Collectors.toSet());
    }

    /** Many streams may fill the NIC where few fill a CPU, but no other network is the limit. */
    private static void assertOnlyTheLimit(Scenario scenario, HostsResult result) {
        String context = scenario + " " + result.bottlenecks();
        assertTrue(scenario.truth().containsAll(kinds(result)), context);
        assertFalse(scenario.limit == Limit.CPU && context.contains("little CPU"), context);
        assertFalse(scenario.limit == Limit.NETWORK && context.contains("qdisc"), context);
        assertFalse(context.contains("allowance"), context);
    }

    @Test
    void shouldNameTheLimitWhenTheHostsAreOtherwiseIdle() {
        for (long seed = firstSeed; seed < firstSeed + SCENARIOS; seed++) {
            Scenario scenario = Scenario.of(seed, false);
            HostsResult result = scenario.measure();

            assertOnlyTheLimit(scenario, result);
            assertFalse(result.bottlenecks().isEmpty(), scenario::toString);
            assertEquals(List.of(), result.verdict().spoiled(), scenario::toString);
        }
    }

    @Test
    void shouldNameTheLimitWhenTheJitCompilersRunDuringABaseline() {
        Random random = new Random(firstSeed);
        for (long seed = firstSeed; seed < firstSeed + SCENARIOS; seed++) {
            Scenario scenario = Scenario.of(seed, false);
            HostsResult result = scenario.measure(host -> host.compiling(random.nextDouble()));

            assertOnlyTheLimit(scenario, result);
            assertFalse(result.bottlenecks().isEmpty(), scenario::toString);
        }
    }

    @Test
    void shouldNameTheCpuWhenBothEndsTakeTurnsOnOneMachine() {
        Random random = new Random(firstSeed);
        for (int i = 0; i < SCENARIOS; i++) {
            HostsResult result = onOneMachine(random, random.nextDouble(0.7, 1.1));

            assertEquals(Set.of(Kind.CPU), kinds(result), result.bottlenecks()::toString);
        }
    }

    @Test
    void shouldNameTheFlowLimitWhenBothEndsMostlyWaitOnOneMachine() {
        Random random = new Random(firstSeed);
        for (int i = 0; i < SCENARIOS; i++) {
            HostsResult result = onOneMachine(random, random.nextDouble(0.01, 0.1));

            assertEquals(Set.of(Kind.FLOW_LIMIT), kinds(result), result.bottlenecks()::toString);
        }
    }

    /** Each stream gets the same CPU time at its two ends together, until the CPUs are full. */
    private static HostsResult onOneMachine(Random random, double cpusPerStream) {
        int cpus = 2 << random.nextInt(7);
        SimulatedHost host = new SimulatedHost(cpus, Load.NONE, random);
        double partOfSender = random.nextDouble(0.3, 0.7);
        List<Figure> figures = new ArrayList<>();
        Map<String, Evidence> evidence = new LinkedHashMap<>();
        for (String probe : List.of("tcp", "tcp-8")) {
            int streams = PROBES.get(probe);
            double both = Math.min(cpus, streams * cpusPerStream);
            DoubleFunction<Usage> end =
                    part ->
                            Attribution.of(
                                    host.baseline(),
                                    host.bothEnds(streams, both * part, both),
                                    host.baseline(),
                                    true);
            figures.add(Samples.figure(PathResult.LINK, probe, both));
            evidence.put(probe, new Evidence(end.apply(partOfSender), end.apply(1 - partOfSender)));
        }
        PathResult link =
                new PathResult(PathResult.LINK, List.of(), List.of(), null, evidence, Map.of());
        return Samples.result(Samples.HOSTS, figures, List.of(link));
    }

    @Test
    void shouldNameTheLimitOrTheInterferenceWhenThereIsOtherLoad() {
        int undecided = 0;
        for (long seed = firstSeed; seed < firstSeed + SCENARIOS; seed++) {
            Scenario scenario = Scenario.of(seed, true);
            HostsResult result = scenario.measure();

            if (kinds(result).equals(Set.of(Kind.UNKNOWN))) {
                undecided++;
                assertFalse(result.verdict().spoiled().isEmpty(), scenario::toString);
            } else {
                assertOnlyTheLimit(scenario, result);
            }
        }
        assertTrue(undecided > 0 && undecided < SCENARIOS / 10, "undecided: " + undecided);
    }

    @Test
    void shouldCountOnlyTheAddedCpuTimeWhenThereIsOtherLoad() {
        for (long seed = firstSeed; seed < firstSeed + SCENARIOS; seed++) {
            Scenario scenario = Scenario.of(seed, true);
            HostsResult result = scenario.measure();
            double rate = result.figure(PathResult.LINK, "tcp").orElseThrow().spread().median();

            assertEquals(
                    rate / scenario.gigabitsPerCpu(),
                    result.paths().getFirst().evidence().get("tcp").client().busyCpus(),
                    0.1,
                    scenario::toString);
        }
    }
}
