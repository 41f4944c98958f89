package weave.tools.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import weave.tools.host.Distribution;

/** The daemon as seen from outside: where its program is, whether it still runs. */
final class Daemon {
    private static final Duration END_WITHIN = Duration.ofSeconds(30);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

    private Daemon() {}

    /**
     * The folder with {@code bin} and {@code lib}, in which this class is.
     *
     * @throws IOException if it runs from anywhere else
     */
    static Path home() throws IOException {
        return Distribution.home();
    }

    /**
     * Waits until a daemon that was told to stop has ended.
     *
     * @param pid its process, as it said
     * @return the exit status
     */
    static int awaitEnd(WeaveCommand weave, String pid) throws IOException {
        if (!pid.strip().matches("[0-9]{1,18}")) {
            throw new IOException("the daemon did not report its process ID");
        }
        long number = Long.parseLong(pid.strip());
        long deadline = System.nanoTime() + END_WITHIN.toNanos();
        while (System.nanoTime() < deadline) {
            if (hasEnded(number)) {
                return WeaveCommand.OK;
            }
            pause();
        }
        weave.complain(
                "weaved (process "
                        + number
                        + ") is still running after "
                        + END_WITHIN.toSeconds()
                        + " s");
        return WeaveCommand.FAILED;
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
    static void pause() {
        try {
            Thread.sleep(LOOK_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
