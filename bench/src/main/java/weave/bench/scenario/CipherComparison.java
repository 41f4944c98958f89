package weave.bench.scenario;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import weave.gossip.crypto.AesGcmFrameCiphers;

/**
 * The CPU time of one operation with AEGIS-128L and with AES-256-GCM. The two alternate, so that
 * other load on the machine affects both alike. Times are medians, in nanoseconds per datagram.
 *
 * @param ratio the median over the iterations of AEGIS's time divided by AES-GCM's
 */
public record CipherComparison(
        String operation,
        int frameLength,
        double aesGcmNanos,
        double aegisNanos,
        double ratio,
        double ratioLowest,
        double ratioHighest) {

    /** The libraries that are compared. */
    public static String libraries() {
        return "AES-256-GCM by %s, AEGIS-128L by %s"
                .formatted(AesGcmFrameCiphers.suited().library(), Sealing.aegis().library());
    }

    /** Measures sealing, then opening. */
    public static List<CipherComparison> measure(int length, Plan plan, Consumer<String> progress) {
        Rounds rounds = new Rounds(length, plan, progress);
        return List.of(
                rounds.compare("seal", Scenario.SEAL_AES, Scenario.SEAL_AEGIS),
                rounds.compare("open", Scenario.OPEN_AES, Scenario.OPEN_AEGIS));
    }

    private record Rounds(int length, Plan plan, Consumer<String> progress) {
        CipherComparison compare(String operation, Scenario aesGcm, Scenario aegis) {
            int count = plan.iterations();
            double[] slow = new double[count];
            double[] fast = new double[count];
            double[] ratios = new double[count];
            progress.accept(operation + " " + length + " B: warming up");
            nanos(aesGcm, plan.warmupSeconds());
            nanos(aegis, plan.warmupSeconds());
            for (int i = 0; i < count; i++) {
                progress.accept(
                        operation + " " + length + " B: iteration " + (i + 1) + " of " + count);
                slow[i] = nanos(aesGcm, plan.iterationSeconds());
                fast[i] = nanos(aegis, plan.iterationSeconds());
                ratios[i] = fast[i] / slow[i];
            }
            Arrays.sort(slow);
            Arrays.sort(fast);
            Arrays.sort(ratios);
            int middle = count / 2;
            return new CipherComparison(
                    operation,
                    length,
                    slow[middle],
                    fast[middle],
                    ratios[middle],
                    ratios[0],
                    ratios[count - 1]);
        }

        private double nanos(Scenario scenario, double seconds) {
            Plan once = new Plan(List.of(length), 0, 1, seconds);
            return new Recorder(_ -> {}).measure(scenario, length, once).nanos();
        }
    }
}
