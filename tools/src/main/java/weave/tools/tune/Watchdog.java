package weave.tools.tune;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import weave.tools.support.HostException;

/**
 * Reverts changes that cut the host off, or break its full-size traffic. It is a process in a
 * session of its own, so it survives the end of the command and of its SSH connection. It reads its
 * order as one line, and starts to probe when its input ends.
 */
public final class Watchdog {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String READY = "ready";
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A link may pass a last packet before it goes down. */
    private static final int SUCCESSES = 3;

    /**
     * @param restore the values before the changes
     * @param addresses those that must respond
     * @param nics those that must have a carrier
     * @param bursts those that must pass
     * @param interfaces those of the values and the carriers, which may be renamed meanwhile
     */
    record Order(
            List<Change> restore,
            List<String> addresses,
            List<String> nics,
            List<Burst> bursts,
            List<InterfaceIdentity> interfaces) {}

    private Watchdog() {}

    /**
     * Applies changes under a new watchdog, and waits for its verdict.
     *
     * @param weave the path of the program {@code weave}
     * @param addresses the gateways and peers that responded before
     * @param bursts the full-size traffic that passed before
     * @return whether the changes stay
     */
    public static boolean applyGuarded(
            Path weave,
            HostAccess host,
            Tuner tuner,
            List<Change> changes,
            List<String> addresses,
            List<Burst> bursts) {
        List<String> nics =
                Change.devices(changes).stream().filter(nic -> hasCarrier(host, nic)).toList();
        List<InterfaceIdentity> interfaces = InterfaceIdentity.of(host, changes);
        Order order = new Order(tuner.affected(changes), addresses, nics, bursts, interfaces);
        try {
            Process process =
                    new ProcessBuilder("setsid", "--wait", weave.toString(), "tune", "--watchdog")
                            .redirectError(Redirect.DISCARD)
                            .start();
            try (Writer input = process.outputWriter()) {
                input.write(TuneJson.line(order));
                input.write("\n");
                input.flush();
                if (process.inputReader().lines().noneMatch(READY::equals)) {
                    throw new IOException("it exited");
                }
                tuner.apply(changes);
            }
            return process.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            throw new HostException(
                    "cannot start the watchdog, so nothing was changed: " + e.getMessage(), e);
        }
    }

    /** The watchdog process. Returns whether the changes stay. */
    public static boolean serve(HostAccess host, InputStream in, PrintWriter out)
            throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(in, UTF_8));
        Order order = TuneJson.parse(String.valueOf(input.readLine()), Order.class, "the order");
        out.println(READY);
        out.flush();
        input.transferTo(Writer.nullWriter());
        return watch(host, order, Reachability::silent, Burst::passes, TIMEOUT, INTERVAL);
    }

    /**
     * @param silent selects the addresses that do not respond
     * @param passes sends a burst
     */
    static boolean watch(
            HostAccess host,
            Order order,
            UnaryOperator<List<String>> silent,
            Predicate<Burst> passes,
            Duration timeout,
            Duration interval) {
        long deadline = System.nanoTime() + timeout.toNanos();
        int successes = 0;
        while (true) {
            List<String> missing = new ArrayList<>(silent.apply(order.addresses));
            Renames renames = new Renames(host, order.interfaces);
            order.nics.stream()
                    .flatMap(nic -> renames.nameOf(nic).stream())
                    .filter(nic -> !hasCarrier(host, nic))
                    .forEach(missing::add);
            if (missing.isEmpty()) {
                List<Burst> lost = Concurrently.filter(order.bursts, passes.negate());
                missing.addAll(Burst.textByAddress(lost));
            }
            successes = missing.isEmpty() ? successes + 1 : 0;
            if (successes == SUCCESSES) {
                return true;
            }
            if (successes == 0 && System.nanoTime() - deadline > 0) {
                String verdict =
                        "at %s the watchdog reverted the changes: no response from %s within %d s"
                                .formatted(
                                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                                        String.join(", ", missing),
                                        timeout.toSeconds());
                new Tuner(host, _ -> {}).restore(renames.apply(order.restore), verdict);
                return false;
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    private static boolean hasCarrier(HostAccess host, String nic) {
        return host.number(Nic.folder(nic) + "carrier") == 1;
    }
}
