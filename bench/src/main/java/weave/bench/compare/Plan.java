package weave.bench.compare;

import java.util.List;

/**
 * What is measured, and how often.
 *
 * @param rounds the number of rounds that count; each round measures every carrier once
 * @param warmupRounds the number of rounds before that, which do not count
 * @param warmupSeconds how long each of our carriers carries TCP before the first round, while its
 *     JIT compiler is at work
 * @param seconds how long one measurement takes
 * @param measures some of {@link #MEASURES}. Between two hosts also {@code tcp-max}, and {@code
 *     tcp-} or {@code udp-} with a number of flows
 * @param udpLengths the lengths of UDP payloads in bytes
 * @param underlayMtu the MTU of the link between the hosts in bytes
 * @param loadGigabits the load during the latency measurement in Gbit/s; 0 for half of what our
 *     slowest carrier carries in the first round, which may be a warm-up round
 */
public record Plan(
        int rounds,
        int warmupRounds,
        int warmupSeconds,
        int seconds,
        List<String> measures,
        List<Integer> udpLengths,
        int underlayMtu,
        double loadGigabits) {
    /** After half of this the JIT compiler is still busy. */
    public static final int WARMUP_SECONDS = 20;

    /** The names of everything that can be measured. */
    public static final List<String> MEASURES =
            List.of("tcp", "tcp-8", "udp", "latency", "loaded", "connections", "idle");

    /** Returns the plan as one line for people. */
    public String text() {
        return String.format(
                "plan     %d rounds after %d s of TCP and %d rounds to warm up, %d s a measurement,"
                        + " underlay MTU %d",
                rounds, warmupSeconds, warmupRounds, seconds, underlayMtu);
    }
}
