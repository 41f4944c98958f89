package weave.bench.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import weave.bench.compare.Figure;
import weave.bench.hosts.agent.TuningFlags;

class FlagSearchTest {
    /** Measures a known speed, with noise per round and per pair of daemons. */
    private static final class NoisyBench implements FlagSearch.Bench {
        final List<TuningFlags> started = new ArrayList<>();
        final Random random;
        final ToDoubleFunction<TuningFlags> screened;
        final ToDoubleFunction<TuningFlags> confirmed;

        /** Selects the measurements, from 0, in which other load slows all but the baseline. */
        IntPredicate isDisturbed = _ -> false;

        int measurements;

        NoisyBench(
                long seed,
                ToDoubleFunction<TuningFlags> screened,
                ToDoubleFunction<TuningFlags> confirmed) {
            random = new Random(seed);
            this.screened = screened;
            this.confirmed = confirmed;
        }

        @Override
        public HostsResult screen(List<Variant> variants) {
            return measure(variants, screened);
        }

        @Override
        public HostsResult confirm(List<Variant> variants) {
            return measure(variants, confirmed);
        }

        private HostsResult measure(List<Variant> variants, ToDoubleFunction<TuningFlags> speed) {
            List<Figure> figures = new ArrayList<>();
            boolean hasOtherLoad = isDisturbed.test(measurements++);
            for (Variant variant : variants) {
                started.add(variant.flags());
                double typical = speed.applyAsDouble(variant.flags()) * noise(0.015);
                for (String metric : List.of("tcp", "tcp-8", "latency-typical")) {
                    double value = metric.startsWith("tcp") ? typical : 1 / typical;
                    double[] values =
                            DoubleStream.generate(() -> value * noise(0.06))
                                    .limit(Samples.ROUNDS)
                                    .toArray();
                    if (hasOtherLoad && !variant.name().equals(FlagSearch.BASELINE)) {
                        // The interval leaves out one round, but not two.
                        Arrays.fill(values, 0, 2, metric.startsWith("tcp") ? 0.01 : 100);
                    }
                    figures.add(Samples.figure(variant.name(), metric, values));
                }
            }
            return Samples.result(Samples.HOSTS, figures, List.of());
        }

        private double noise(double deviation) {
            return Math.exp(random.nextGaussian() * deviation);
        }

        TuningResult tune(Goal goal, String... baseline) {
            return new FlagSearch(
                            goal,
                            this,
                            (flags, fallback) ->
                                    Candidates.of(Samples.HOSTS, goal, flags, fallback),
                            _ -> {})
                    .run(TuningFlags.of(baseline))
                    .tuning();
        }
    }

    private static double speedOfSleeve(TuningFlags flags) {
        return (flags.value("--datapath", "").equals("sleeve") ? 2 : 1)
                * (flags.value("--offloads", "on").equals("on") ? 1 : 0.3)
                * (flags.value("--mtu", "").equals("576") ? 0.5 : 1)
                * (flags.value("--socket-buffers", "").equals("65536") ? 0.6 : 1);
    }

    @Test
    void shouldFindNothingWhenAllCandidatesAreEqual() {
        for (int seed = 0; seed < 200; seed++) {
            NoisyBench bench = new NoisyBench(seed, _ -> 1, _ -> 1);
            assertEquals(List.of(), bench.tune(Goal.THROUGHPUT, "--datapath=sleeve").lines());
        }
    }

    @Test
    void shouldCombineTheRemediesAndKeepEncryptionWhenSeveralFaultsArePlanted() {
        NoisyBench bench =
                new NoisyBench(1, FlagSearchTest::speedOfSleeve, FlagSearchTest::speedOfSleeve);

        TuningResult result =
                bench.tune(
                        Goal.THROUGHPUT,
                        "--encrypted",
                        "--datapath=sleeve",
                        "--offloads=off",
                        "--mtu=576",
                        "--socket-buffers=65536");

        assertEquals(
                Set.of("--offloads=on", "--mtu=1398", "--socket-buffers=8388608"),
                Set.copyOf(result.lines()));
        for (TuningFlags flags : bench.started) {
            assertTrue(flags.isOn(TuningFlags.ENCRYPTED), flags::toString);
            assertFalse(flags.isOn("--direct-routing"), flags::toString);
        }
    }

    @Test
    void shouldFindTheRemediesWhenAnyOneMeasurementIsDisturbed() {
        for (int seed = 0; seed < 100; seed++) {
            NoisyBench bench =
                    new NoisyBench(
                            seed, FlagSearchTest::speedOfSleeve, FlagSearchTest::speedOfSleeve);
            int disturbed = seed % 5;
            bench.isDisturbed = measurement -> measurement == disturbed;

            TuningResult result =
                    bench.tune(
                            Goal.THROUGHPUT,
                            "--encrypted",
                            "--datapath=sleeve",
                            "--offloads=off",
                            "--mtu=576");

            assertTrue(
                    result.lines().containsAll(List.of("--offloads=on", "--mtu=1398")),
                    "seed " + seed + ": " + result.lines());
        }
    }

    @Test
    void shouldStopAfterOneRepeatWhenEveryMeasurementIsDisturbed() {
        NoisyBench bench =
                new NoisyBench(1, FlagSearchTest::speedOfSleeve, FlagSearchTest::speedOfSleeve);
        bench.isDisturbed = _ -> true;

        TuningResult result = bench.tune(Goal.LATENCY);

        assertEquals(List.of(), result.lines());
        assertEquals(
                List.of("1 sleeve", "2 sleeve"),
                result.trials().stream()
                        .filter(FlagSearch::isUnclear)
                        .map(trial -> trial.step() + " " + trial.name())
                        .toList());
    }

    @Test
    void shouldNameGuaranteeFourWhenSleeveHasTheLowestLatency() {
        TuningResult result =
                new NoisyBench(1, FlagSearchTest::speedOfSleeve, FlagSearchTest::speedOfSleeve)
                        .tune(Goal.LATENCY);

        assertEquals(List.of("--datapath=sleeve"), result.lines());
        assertTrue(result.caveats().getFirst().contains("guarantee 4"));
    }

    @Test
    void shouldRecommendNothingWhenFreshRoundsDoNotConfirmTheWinner() {
        TuningResult result =
                new NoisyBench(1, FlagSearchTest::speedOfSleeve, _ -> 1).tune(Goal.THROUGHPUT);

        assertNotNull(result.confirmation());
        assertEquals(List.of(), result.lines());
    }
}
