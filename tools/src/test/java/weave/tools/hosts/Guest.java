package weave.tools.hosts;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.check.DaemonFaults;

/**
 * An emulated machine of {@code tools/kernel-lab} whose NIC driver has AF_XDP zero copy. Its {@code
 * eth0} and {@code eth1} are connected to {@code tap0} and {@code tap1} of a host of the test. Only
 * its shell is emulated: the test and the other host run at native speed.
 */
final class Guest implements AutoCloseable {
    static final List<String> TAPS = List.of("tap0", "tap1");

    /** Emulation is about ten times slower than the machine. */
    static final Duration SOON = Duration.ofMinutes(5);

    private static final String PROGRAM =
            Path.of("../tools/kernel-lab").toAbsolutePath().toString();
    private static final String STATUS = "@@status ";
    private static final String ENDED = "@@ended";

    private final Process machine;
    private final Writer shell;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /**
     * Boots it.
     *
     * @param nic {@code igb} or {@code virtio}
     */
    Guest(Host neighbour, String nic) throws IOException, InterruptedException {
        // The host's namespace has no route to Debian's mirror.
        Process download =
                new ProcessBuilder(PROGRAM, "--kernel=zero-copy", "--prepare")
                        .redirectErrorStream(true)
                        .start();
        String progress = download.inputReader().readAllAsString();
        new NetworkNamespace.Result(download.waitFor(), progress, "").orFail();
        machine =
                neighbour
                        .namespace()
                        .start(
                                "sh",
                                "-c",
                                "exec \"$@\" 2>&1",
                                "sh",
                                "env",
                                "-u",
                                "WEAVED_JAVA_OPTS",
                                "TMPDIR=" + neighbour.folder(),
                                PROGRAM,
                                "--kernel=zero-copy",
                                "--nic=" + nic + ":" + TAPS.get(0),
                                "--nic=" + nic + ":" + TAPS.get(1),
                                "--timeout=3600",
                                "--stdin",
                                "bash");
        shell = machine.outputWriter();
        Thread.ofPlatform().daemon().start(this::readOutput);
        run("true").orFail();
    }

    private void readOutput() {
        try {
            machine.inputReader().lines().forEach(lines::add);
        } finally {
            lines.add(ENDED);
        }
    }

    /** Runs shell commands until the first one fails; the result has all output as stdout. */
    NetworkNamespace.Result run(String commands) {
        StringBuilder output = new StringBuilder();
        try {
            shell.write(
                    "(set -e\n" + commands + "\n) </dev/null 2>&1; echo \"" + STATUS + "$?\"\n");
            shell.flush();
            while (true) {
                String line = lines.poll(SOON.toSeconds(), SECONDS);
                if (line == null || line.equals(ENDED)) {
                    throw new AssertionError(
                            "no response from the guest to " + commands + "\n" + output);
                }
                int at = line.indexOf(STATUS);
                if (at >= 0) {
                    int status = Integer.parseInt(line.substring(at + STATUS.length()));
                    return new NetworkNamespace.Result(status, output + line.substring(0, at), "");
                }
                output.append(line).append('\n');
            }
        } catch (IOException e) {
            throw new UncheckedIOException(output.toString(), e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Repeats the commands until they succeed. */
    void await(String commands) {
        Await.until(
                () -> commands + ": " + run(commands).stdout(),
                SOON,
                () -> run(commands).exit() == 0);
    }

    /** Ends the daemon of /run/weaved.pid, if there is one; returns the end of its log. */
    String stopDaemon() {
        NetworkNamespace.Result stopped;
        try {
            stopped =
                    run(
                            """
                            [ -e /run/weaved.pid ] || exit 0
                            pid=$(cat /run/weaved.pid)
                            rm /run/weaved.pid
                            runs() { grep -qs '^State:.[^Z]' /proc/$pid/status; }
                            runs || status=1
                            kill $pid || status=1
                            while runs; do sleep 1; done
                            grep -v fastdp /run/weaved.log
                            exit ${status:-0}
                            """);
        } catch (AssertionError silent) {
            DaemonFaults.report("the daemon of the guest does not exit");
            throw silent;
        }
        if (stopped.exit() != 0) {
            DaemonFaults.report("the daemon of the guest has crashed");
        }
        DaemonFaults.scan("the guest's log", stopped.stdout());
        List<String> log = stopped.stdout().lines().toList();
        return String.join("\n", log.subList(Math.max(0, log.size() - 30), log.size()));
    }

    @Override
    public void close() {
        machine.destroy();
        machine.onExit().join();
    }
}
