package weave.tools.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The daemon as seen from outside: whether it still runs. */
public final class Daemon {
    public static final String LOG_DEFAULT = "/var/log/weaved.log";

    private static final Duration END_WITHIN = Duration.ofSeconds(30);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

    private Daemon() {}

    /**
     * Waits until a daemon that was told to stop has ended.
     *
     * @param pid its process, as it said
     * @throws CommandException if it is still running after the timeout
     */
    public static void awaitEnd(String pid) throws IOException {
        if (!pid.strip().matches("[0-9]{1,18}")) {
            throw new IOException("the daemon did not report its process ID");
        }
        long number = Long.parseLong(pid.strip());
        long deadline = System.nanoTime() + END_WITHIN.toNanos();
        while (System.nanoTime() < deadline) {
            if (hasEnded(number)) {
                return;
            }
            pause();
        }
        throw new CommandException(
                "weaved (process "
                        + number
                        + ") is still running after "
                        + END_WITHIN.toSeconds()
                        + " s");
    }

    /**
     * A process that has ended may stay in the list as a zombie, for as long as its parent does not
     * ask for its exit status.
     */
    static boolean hasEnded(long process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process + "/stat"));
            // Behind the name, which may contain anything: proc(5).
            char state = stat.charAt(stat.lastIndexOf(')') + 2);
            return state == 'Z' || state == 'X';
        } catch (IOException gone) {
            return true;
        }
    }

    /** Between two looks. */
    public static void pause() {
        try {
            Thread.sleep(LOOK_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
