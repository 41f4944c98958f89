package weave.tools.cli.top;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import weave.core.dataplane.CountersView;
import weave.core.engine.DataplaneCounter;
import weave.tools.host.FallbackFile;

/** Prints rates over and over. */
public final class Top {
    private static final double NANOS = 1e-9;
    private static final String CLEAR = "\033[H\033[2J";
    private static final List<String> DROPS =
            Arrays.stream(DataplaneCounter.values())
                    .filter(DataplaneCounter::isDrop)
                    .map(Enum::name)
                    .toList();

    private Top() {}

    /**
     * @param counters the daemon's file; its {@link FallbackFile} is read if that exists
     * @param rounds how often to print; 0 for ever
     * @param clears whether each page takes the place of the last
     * @param daemon asked before each page
     * @throws IOException if there is no such file, or the daemon has ended
     */
    public static void run(
            Path counters,
            Duration interval,
            int rounds,
            boolean clears,
            Supplier<Answer> daemon,
            PrintWriter out)
            throws IOException, InterruptedException {
        Path fallback = FallbackFile.of(counters);
        try (CountersView view = CountersView.open(Files.exists(fallback) ? fallback : counters)) {
            Reading before = new Reading(view.read(), daemon.get());
            long beforeNanos = System.nanoTime();
            for (int round = 0; rounds == 0 || round < rounds; round++) {
                requireAlive(view);
                Thread.sleep(interval);
                Reading after = new Reading(view.read(), daemon.get());
                long nanos = System.nanoTime();
                boolean isTold = before.isTold() && after.isTold();
                Rates rates =
                        Rates.between(
                                before.counters(isTold),
                                after.counters(isTold),
                                (nanos - beforeNanos) * NANOS,
                                DROPS);
                out.print(clears ? CLEAR : round == 0 ? "" : "\n");
                out.print(
                        TopPage.render(view.processId(), rates, after.daemon.nickNames(), isTold));
                out.flush();
                before = after;
                beforeNanos = nanos;
            }
        }
    }

    /** What is asked for again and again. */
    public interface Source {
        /** The containers' counters at this moment. */
        ContainerTraffic ask() throws IOException;
    }

    /**
     * The same of containers.
     *
     * @throws IOException if the source does not answer
     */
    public static void runContainers(
            Duration interval, int rounds, boolean clears, Source source, PrintWriter out)
            throws IOException, InterruptedException {
        ContainerTraffic before = source.ask();
        long beforeNanos = System.nanoTime();
        for (int round = 0; rounds == 0 || round < rounds; round++) {
            Thread.sleep(interval);
            ContainerTraffic after = source.ask();
            long nanos = System.nanoTime();
            out.print(clears ? CLEAR : round == 0 ? "" : "\n");
            out.print(after.page(before, (nanos - beforeNanos) * NANOS));
            out.flush();
            before = after;
            beforeNanos = nanos;
        }
    }

    /** The counters at one moment. */
    private record Reading(Map<String, Long> file, Answer daemon) {
        boolean isTold() {
            return !daemon.carried().isEmpty();
        }

        /**
         * @param isTold whether to take what the daemon says of connections, rather than the file
         */
        Map<String, Long> counters(boolean isTold) {
            if (!isTold) {
                return file;
            }
            Map<String, Long> counters = new HashMap<>(file);
            counters.keySet().removeIf(label -> label.contains(Rates.CONNECTION));
            counters.putAll(daemon.carried());
            return counters;
        }
    }

    private static void requireAlive(CountersView view) throws IOException {
        if (ProcessHandle.of(view.processId()).isEmpty()) {
            throw new IOException("weaved " + view.processId() + " is not running any more");
        }
    }
}
