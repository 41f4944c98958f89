package weave.bench.traffic;

import java.time.Duration;
import java.util.List;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.lab.CpuTime;

/** Measures what TCP streams carry together, and how much processor time that takes. */
public final class TcpProbe implements PathProbe {
    /** What one stream carries from container to container. */
    public static final Metric THROUGHPUT = new Metric("tcp", "Gbit/s", Metric.HIGHER);

    /** Ends the names of probes in which the far end sends. */
    public static final String REVERSE = "-reverse";

    /** The most streams in one measurement. */
    public static final int STREAMS_MAX = 128;

    private static final double GIGABYTE = 1e9;

    /** Between two machines, this part of the time is added for slow start. */
    private static final double LEAD = 0.2;

    private final int streams;
    private final boolean isReverse;
    private final int seconds;
    private final String name;
    private final Metric throughput;
    private final Metric cpu;
    private final Metric daemonCpu;
    private final Metric retransmits;
    private final TcpStream stream;

    /** Makes a probe with one stream. */
    public TcpProbe(int seconds) {
        this(1, seconds);
    }

    /**
     * @param streams the number of streams at the same time
     */
    public TcpProbe(int streams, int seconds) {
        this(streams, seconds, false);
    }

    private TcpProbe(int streams, int seconds, boolean isReverse) {
        this.isReverse = isReverse;
        this.streams = streams;
        this.seconds = seconds;
        name = THROUGHPUT.name() + (streams == 1 ? "" : "-" + streams) + (isReverse ? REVERSE : "");
        throughput = new Metric(name, THROUGHPUT.unit(), THROUGHPUT.better());
        // The processor time of the whole machine, including the two ends of the streams.
        cpu = new Metric(name + "-cpu", "s/GB", Metric.LOWER);
        // The processor time of the carrier's own processes only.
        daemonCpu = new Metric(name + "-daemon-cpu", "s/GB", Metric.NEITHER);
        retransmits = new Metric(name + "-retransmits", "", Metric.NEITHER);
        stream = Commands.exists(Iperf.PROGRAM) ? new Iperf() : new SocketStream();
    }

    /** The same streams from the far end of a {@link TrafficPath}. */
    public TcpProbe reverse() {
        return new TcpProbe(streams, seconds, true);
    }

    /** The name of the program that sends between namespaces. */
    public String tool() {
        return stream instanceof Iperf ? "iperf3" : "sockets of weave-bench";
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public double seconds() {
        return seconds;
    }

    @Override
    public void measure(TrafficPath path, Figures into) {
        TcpStream.Result result =
                SocketStream.run(path, streams, isReverse, lead(seconds), seconds);
        into.put(throughput, result.gigabitsPerSecond());
    }

    static Duration lead(int seconds) {
        return Duration.ofMillis(Math.round(seconds * LEAD * 1000));
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        double machineBefore = CpuTime.machineSeconds();
        double daemonsBefore = daemons.cpuSeconds();
        TcpStream.Result result = stream.run(ends, streams, seconds);
        double gigabytes = result.bytes() / GIGABYTE;
        into.put(throughput, result.gigabitsPerSecond());
        into.put(cpu, (CpuTime.machineSeconds() - machineBefore) / gigabytes);
        into.put(daemonCpu, (daemons.cpuSeconds() - daemonsBefore) / gigabytes);
        if (result.retransmits() >= 0) {
            into.put(retransmits, result.retransmits());
        }
    }

    /** Returns what one stream sends in each second, in Gbit/s. Needs iperf3. */
    public static List<Double> bySecond(Ends ends, int seconds) {
        if (!Commands.exists(Iperf.PROGRAM)) {
            throw new BenchException("start: needs iperf3");
        }
        return new Iperf().run(ends, 1, seconds).gigabitsBySecond();
    }
}
