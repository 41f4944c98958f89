package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.tools.check.DaemonFaults;

/** Finds the daemons of a {@link Lab} that crashed or hang, for {@link DaemonFaults}. */
final class DaemonHealth {
    /** A daemon may have been starting when the test failed. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    /** Of a daemon that refuses its flags or its host, or that gets SIGKILL or SIGTERM. */
    private static final Set<Integer> PROVOKED_STATUSES = Set.of(1, 2, 137, 143);

    private DaemonHealth() {}

    /**
     * @param daemon null if none was started
     * @param isEndAwaited whether the test has waited for its end
     */
    static void checkExit(String nickname, Process daemon, boolean isEndAwaited) {
        if (daemon == null || daemon.isAlive()) {
            return;
        }
        int status = daemon.exitValue();
        if (status != 0 && !(isEndAwaited && PROVOKED_STATUSES.contains(status))) {
            DaemonFaults.report("the daemon of " + nickname + " crashed with status " + status);
        }
    }

    /** Looks at the namespace's processes, to include the daemons of {@code weave launch}. */
    static void checkResponse(Host host) {
        try {
            Await.until(
                    "a response",
                    START_TIMEOUT,
                    () -> !hasDaemon(host) || host.answersWithin(START_TIMEOUT));
        } catch (AssertionError silent) {
            DaemonFaults.report("the daemon of " + host.nickname() + " does not respond");
        }
    }

    private static boolean hasDaemon(Host host) {
        String commands = "ip netns pids $0 | xargs -r ps -ww -o args= -p";
        return host.namespace()
                .run("sh", "-c", commands, host.namespace().name())
                .stdout()
                .contains("weave.tools.weaved.Weaved");
    }

    /** Reads the logs in a lab's folder and in those of its hosts. */
    static void checkLogs(Path folder) {
        try (Stream<Path> files = Files.walk(folder, 2)) {
            for (Path log : files.filter(DaemonHealth::isLog).toList()) {
                DaemonFaults.scan(
                        folder.relativize(log).toString(), Files.readString(log, ISO_8859_1));
            }
        } catch (IOException | UncheckedIOException e) {
            DaemonFaults.report("the logs cannot be read: " + e);
        }
    }

    private static boolean isLog(Path file) {
        return file.toString().endsWith(".log") && Files.isRegularFile(file);
    }
}
