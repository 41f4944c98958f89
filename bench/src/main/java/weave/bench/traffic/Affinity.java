package weave.bench.traffic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weave.linux.call.CallState;
import weave.linux.call.Scheduling;

/**
 * Pins the threads that send and receive traffic. If that fails, the scheduler chooses.
 *
 * @param cpus those that the operator has chosen; empty for all of the process's
 */
public record Affinity(List<Integer> cpus) {
    public static final Affinity ANY = new Affinity(List.of());

    private static final String ALLOWED = "Cpus_allowed_list:";

    /**
     * Parses a list such as {@code 2,4-7}.
     *
     * @throws IllegalArgumentException if it is none, or has a CPU that this process may not use
     */
    public static Affinity parse(String text) {
        List<Integer> cpus = cpuList(text);
        String allowed = allowed();
        if (!cpuList(allowed).containsAll(cpus)) {
            throw new IllegalArgumentException("weave-bench may use only the CPUs " + allowed);
        }
        return new Affinity(cpus);
    }

    private static List<Integer> cpuList(String text) {
        return Stream.of(text.split(",", -1))
                .flatMapToInt(part -> range(part.strip()))
                .distinct()
                .boxed()
                .toList();
    }

    private static IntStream range(String text) {
        if (text.matches("[0-9]{1,4}(-[0-9]{1,4})?")) {
            String[] bounds = text.split("-", 2);
            int first = Integer.parseInt(bounds[0]);
            int last = Integer.parseInt(bounds[bounds.length - 1]);
            if (first <= last) {
                return IntStream.rangeClosed(first, last);
            }
        }
        throw new IllegalArgumentException("want a list such as 2,4-7");
    }

    void pinToFirst() {
        pinTo(usable().getFirst());
    }

    void pinToLast() {
        pinTo(usable().getLast());
    }

    /** Deals the chosen CPUs out to flows in turn. Without a choice it pins nothing. */
    void pinFlow(int flow) {
        if (!cpus.isEmpty()) {
            pinTo(cpus.get(flow % cpus.size()));
        }
    }

    private List<Integer> usable() {
        return cpus.isEmpty() ? cpuList(allowed()) : cpus;
    }

    private static void pinTo(int cpu) {
        Scheduling.bindTo(new CallState(), List.of(cpu));
    }

    private static String allowed() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(ALLOWED))
                    .map(line -> line.substring(ALLOWED.length()).strip())
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
