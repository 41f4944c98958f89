package weave.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.bench.hosts.HostsBenchmark;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.output.HostsText;
import weave.bench.hosts.output.HtmlReport;
import weave.bench.hosts.session.ConnectionLostException;
import weave.bench.lab.BenchException;
import weave.bench.report.Environment;

/** Writes the result of {@code weave-bench hosts} once, also if the run ends early. */
final class HostsOutput {
    private final Runner runner;
    private final Path html;
    private final Environment environment;
    private boolean isWritten;

    /**
     * @param html null for no HTML report
     */
    HostsOutput(Runner runner, Path html) {
        this.runner = runner;
        this.html = html;
        environment = runner.begin();
    }

    /**
     * Runs the benchmark, and writes its result, or after a signal or failure its finished rounds.
     */
    HostsResult runAndWrite(HostsBenchmark benchmark) {
        Thread hook =
                Thread.ofPlatform().unstarted(() -> writeFinishedRounds(benchmark, "interrupted"));
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            HostsResult result = benchmark.run();
            write(result);
            return result;
        } catch (ConnectionLostException | BenchException e) {
            writeFinishedRounds(benchmark, e.getMessage());
            throw e;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // The JVM is shutting down, and the hook runs.
            }
        }
    }

    private void writeFinishedRounds(HostsBenchmark benchmark, String reason) {
        try {
            benchmark.finishedRounds(reason).ifPresent(this::write);
        } catch (BenchException e) {
            runner.progress(e.getMessage());
        }
    }

    private synchronized void write(HostsResult result) {
        if (isWritten) {
            return;
        }
        isWritten = true;
        runner.end(
                environment,
                text -> {
                    // In one piece, because the clean-up may report its progress meanwhile.
                    StringWriter whole = new StringWriter();
                    HostsText.print(result, new PrintWriter(whole));
                    text.print(whole);
                    return result;
                });
        try {
            if (html != null) {
                Files.writeString(html, HtmlReport.render(result));
            }
        } catch (IOException e) {
            throw new BenchException("--html: cannot write " + e.getMessage());
        }
    }
}
