package weave.bench.traffic;

import java.time.Duration;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/** Measures what the connected daemons cost while there is no traffic. */
public final class IdleProbe implements Probe {
    /** The processor time on each host, as a part of one core. */
    private static final Metric CPU = new Metric("idle-cpu", "%", Metric.NEITHER);

    /** After this time, work that was under way has ended. */
    private static final Duration LEAD = Duration.ofMillis(500);

    private final int seconds;

    public IdleProbe(int seconds) {
        this.seconds = seconds;
    }

    @Override
    public String name() {
        return "idle";
    }

    @Override
    public double seconds() {
        return seconds + LEAD.toMillis() / 1e3;
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        if (daemons.count() == 0) {
            return;
        }
        if (!daemons.areAlive()) {
            throw new BenchException("idle: a daemon exited");
        }
        Patience.pause(LEAD);
        long begin = System.nanoTime();
        double before = daemons.cpuSeconds();
        Patience.pause(Duration.ofSeconds(seconds));
        double used = daemons.cpuSeconds() - before;
        double elapsed = (System.nanoTime() - begin) / 1e9;
        into.put(CPU, 100 * used / elapsed / Side.values().length);
    }
}
