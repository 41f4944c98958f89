package weave.tools.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The peers that a program prints. It runs without a shell and without arguments. */
record CommandSource(Path program, Duration timeout) implements PeerSource {
    static final String FLAG = "--peers-command";
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public String value() {
        return program.toString();
    }

    @Override
    public List<String> read() throws IOException, InterruptedException {
        Process process = start();
        FutureTask<List<String>> output = new FutureTask<>(() -> awaitOutput(process));
        // Reading a pipe would pin the carrier of a virtual thread.
        Thread.ofPlatform().daemon().name("weaved-peers-command").start(output);
        try {
            return output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> descendants = process.descendants().toList();
                process.toHandle().destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private Process start() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(value()).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().remove("WEAVE_PASSWORD");
        builder.environment().remove("NOTIFY_SOCKET");
        try {
            return builder.start();
        } catch (IOException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            // The JDK wraps the system's text: "Exec failed, error: 13 (Permission denied) ".
            String text = String.valueOf(reason.getMessage()).replaceFirst(".*\\((.+)\\) *$", "$1");
            throw new IOException("cannot start it: " + text, e);
        }
    }

    private static List<String> awaitOutput(Process process)
            throws IOException, InterruptedException {
        process.getOutputStream().close();
        try (InputStream in = process.getInputStream()) {
            List<String> peers = PeerListText.read(in);
            if (process.waitFor() != 0) {
                throw new IOException(
                        "exit status " + process.exitValue() + "; run it to see its messages");
            }
            return peers;
        }
    }
}
