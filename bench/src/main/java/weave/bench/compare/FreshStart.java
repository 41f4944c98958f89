package weave.bench.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.traffic.Daemons;
import weave.bench.traffic.TcpProbe;

/**
 * Measures what a daemon carries in the first second after its start, and what it carries once it
 * is warm. Each round starts a new daemon, and sends as soon as there is a connection.
 */
public final class FreshStart {
    private static final int SECONDS_MIN = 4;

    private FreshStart() {}

    /**
     * @param first what was carried in the first second, in Gbit/s
     * @param steady the median of the second half of the seconds, in Gbit/s
     * @param ratio {@code first} divided by {@code steady}
     * @param cpu the processor time of a daemon until the first frame came through, in seconds
     * @param resident what a daemon has in memory after the rest, in MB
     */
    public record Result(
            String carrier,
            Spread first,
            Spread steady,
            Spread ratio,
            Spread cpu,
            Spread resident) {}

    private record Start(List<Double> bySecond, double cpu, double resident) {}

    /**
     * Measures a carrier.
     *
     * @param seconds how long traffic is sent after each start, at least 4
     * @param rest how many seconds without traffic follow
     */
    public static Result measure(
            Carrier carrier,
            int rounds,
            int seconds,
            int rest,
            int underlayMtu,
            Consumer<String> progress) {
        assert seconds >= SECONDS_MIN;
        double[] first = new double[rounds];
        double[] steady = new double[rounds];
        double[] ratio = new double[rounds];
        double[] cpu = new double[rounds];
        double[] resident = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            progress.accept(carrier.name() + ": start " + (i + 1) + " of " + rounds);
            Start start = startOnce(carrier, seconds, rest, underlayMtu);
            List<Double> bySecond = start.bySecond;
            List<Double> secondHalf = bySecond.subList(bySecond.size() / 2, bySecond.size());
            first[i] = bySecond.getFirst();
            steady[i] =
                    Spread.of(secondHalf.stream().mapToDouble(Double::doubleValue).toArray())
                            .median();
            ratio[i] = first[i] / steady[i];
            cpu[i] = start.cpu;
            resident[i] = start.resident;
        }
        return new Result(
                carrier.name(),
                Spread.of(first),
                Spread.of(steady),
                Spread.of(ratio),
                Spread.of(cpu),
                Spread.of(resident));
    }

    private static Start startOnce(Carrier carrier, int seconds, int rest, int underlayMtu) {
        try (Lab lab = Lab.open(carrier.name(), underlayMtu)) {
            Ends ends = carrier.up(lab);
            ends.awaitReply(carrier.name(), Patience.SOON);
            Daemons daemons = new Daemons(lab.hostPids());
            double cpu = daemons.cpuSecondsSinceStart();
            List<Double> bySecond = new ArrayList<>(TcpProbe.bySecond(ends, seconds));
            if (bySecond.size() < SECONDS_MIN) {
                throw new BenchException(
                        carrier.name() + ": iperf3 reported too few per-second intervals");
            }
            Patience.pause(Duration.ofSeconds(rest));
            return new Start(bySecond, cpu, daemons.residentMegabytes());
        }
    }
}
