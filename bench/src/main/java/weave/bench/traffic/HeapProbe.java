package weave.bench.traffic;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;

/**
 * Measures how much heap the dataplane's threads in running daemons allocate for each frame. The
 * JVM counts that for each thread. Other threads are not counted, as they do control work, which
 * has nothing to do with frames.
 */
public final class HeapProbe implements Probe {
    private static final Metric HEAP = new Metric("udp-64-heap", "B/frame", Metric.LOWER);
    private static final int LENGTH = 64;
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    /** The first line about a thread in a thread dump. */
    private static final Pattern THREAD =
            Pattern.compile(
                    "\"weave-(?:egress|ingress|dataplane)[^\"]*\".* allocated=(\\d+)([BKMG])\\b.*");

    private final UdpProbe traffic;

    public HeapProbe(int seconds) {
        traffic = new UdpProbe(LENGTH, 1, seconds);
    }

    @Override
    public String name() {
        return "heap";
    }

    @Override
    public double seconds() {
        return traffic.seconds() + 1;
    }

    @Override
    public void measure(Ends ends, Daemons daemons, Figures into) {
        long before = allocated(daemons);
        // These are datagrams. The container may get several of them as one packet.
        long frames = traffic.send(TrafficPath.of(ends), 0, new Figures());
        into.put(HEAP, (double) (allocated(daemons) - before) / frames);
    }

    /** Returns how many bytes the dataplane's threads in all daemons have allocated. */
    private static long allocated(Daemons daemons) {
        if (!Commands.exists(JCMD.toString())) {
            throw new BenchException("heap: needs " + JCMD + ", which is part of the JDK");
        }
        long bytes = 0;
        int threads = 0;
        for (long pid : daemons.pids()) {
            Commands.Result dump =
                    Commands.run(
                            List.of(JCMD.toString(), Long.toString(pid), "Thread.print", "-e"));
            Matcher matcher = THREAD.matcher(dump.stdout());
            while (matcher.find()) {
                bytes += bytes(matcher.group(1), matcher.group(2));
                threads++;
            }
        }
        if (threads == 0) {
            throw new BenchException("heap: no dataplane thread found in any daemon");
        }
        return bytes;
    }

    /** Converts a number of a thread dump. The JVM has rounded it down to the unit. */
    static long bytes(String number, String unit) {
        return Long.parseLong(number) << 10 * "BKMG".indexOf(unit.toUpperCase(Locale.ROOT));
    }
}
