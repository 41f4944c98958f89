package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.testkit.Await;
import weave.tools.check.DaemonFaults;

/** Waits for a daemon to exit, and explains a hang, be it in the JVM or in the kernel. */
record DaemonExit(String nickname, Process daemon, Path log) {
    private static final String TIMED_OUT = "the shutdown has timed out";
    private static final Duration DUMP_TIMEOUT = Duration.ofSeconds(10);
    private static final int LAST_LINES = 10;

    /** Also fails if the daemon has exited only because its own deadline had passed. */
    void await(Duration timeout) throws InterruptedException {
        if (!daemon.waitFor(timeout)) {
            DaemonFaults.report("the daemon of " + nickname + " does not exit");
            throw new AssertionError(report(timeout));
        }
        List<String> stacks =
                read(log).lines().dropWhile(line -> !line.contains(TIMED_OUT)).toList();
        if (!stacks.isEmpty()) {
            throw new AssertionError(nickname + ": " + String.join("\n", stacks));
        }
    }

    private String report(Duration timeout) throws InterruptedException {
        String before = read(log);
        List<String> lines = before.lines().toList();
        List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
        return String.join(
                "\n",
                nickname + " still runs after " + timeout + "; its log, latest first:",
                String.join("\n", last.reversed()),
                "--- threads in the kernel",
                kernelView(),
                "--- threads in the JVM",
                threadDump(before.length()));
    }

    /** Threads with the same state and stack share a line; state D comes first. */
    private String kernelView() {
        if (!Files.exists(Path.of("/proc/" + daemon.pid()))) {
            return "there is no process " + daemon.pid();
        }
        Map<String, String> names =
                ProcessThread.allOf(daemon.pid()).stream()
                        .collect(
                                Collectors.groupingBy(
                                        this::place,
                                        TreeMap::new,
                                        Collectors.mapping(
                                                ProcessThread::name, Collectors.joining(", "))));
        return names.entrySet().stream()
                .map(group -> group.getKey() + ": " + group.getValue())
                .collect(Collectors.joining("\n"));
    }

    private String place(ProcessThread thread) {
        Path task = Path.of("/proc/" + daemon.pid() + "/task/" + thread.field("Pid"));
        String stack =
                read(task.resolve("stack"))
                        .lines()
                        .map(frame -> frame.replaceAll("^\\S+ |\\+.*", ""))
                        .collect(Collectors.joining(" < "));
        return thread.field("State") + " in " + read(task.resolve("wchan")) + " [" + stack + "]";
    }

    /** The JVM writes it to the log. A deadlock is at its end, and is moved to the front. */
    private String threadDump(int from) throws InterruptedException {
        try {
            new ProcessBuilder("kill", "-QUIT", Long.toString(daemon.pid())).start().waitFor();
            Await.until(
                    "the JVM answers", DUMP_TIMEOUT, () -> read(log).indexOf("\nHeap", from) > 0);
        } catch (IOException | AssertionError silent) {
            return "no complete dump: " + silent.getMessage() + "\n" + read(log).substring(from);
        }
        String dump = read(log).substring(from);
        int deadlock = Math.max(0, dump.indexOf("Found one Java-level deadlock"));
        return dump.substring(deadlock) + dump.substring(0, deadlock);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException _) {
            // The thread has ended, or the kernel keeps no stacks.
            return "";
        }
    }
}
