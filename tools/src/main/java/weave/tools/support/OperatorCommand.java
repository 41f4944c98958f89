package weave.tools.support;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramResult.Ending;
import weave.linux.process.ProgramRun;

/**
 * A program that an operator has named in a flag. It runs without a shell, input or the mesh
 * password. Its error output is discarded, because it may contain credentials. A timeout or an
 * interrupt kills it and its descendants.
 */
public record OperatorCommand(Path program, Duration timeout) {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final List<String> WITHHELD_VARIABLES =
            List.of("WEAVE_PASSWORD", "NOTIFY_SOCKET");

    /** Parses a program's standard output. */
    public interface OutputParser<T> {
        T parse(InputStream output) throws IOException;
    }

    /**
     * Runs it, and discards its output.
     *
     * @throws IOException unless it exits with status 0 in time
     */
    public void run(List<String> arguments) throws IOException, InterruptedException {
        requireSuccess(execute(arguments, Redirect.DISCARD, 0));
    }

    /**
     * Runs it without arguments, and returns its parsed output.
     *
     * @param lengthMax in bytes; the parser gets one more of an output that is longer
     * @throws IOException unless the output is valid and it exits with status 0 in time
     */
    public <T> T read(int lengthMax, OutputParser<T> parser)
            throws IOException, InterruptedException {
        ProgramResult result = execute(List.of(), Redirect.PIPE, lengthMax);
        T parsed = parser.parse(new ByteArrayInputStream(result.outputBytes()));
        requireSuccess(result);
        return parsed;
    }

    private ProgramResult execute(List<String> arguments, Redirect output, int lengthMax)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(program.toString())
                        .redirectOutput(output)
                        .redirectError(Redirect.DISCARD);
        builder.command().addAll(arguments);
        WITHHELD_VARIABLES.forEach(builder.environment()::remove);
        ProgramResult result;
        try {
            result = new ProgramRun(builder, timeout, lengthMax).run();
        } catch (IOException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            // The JDK wraps the system's text: "Exec failed, error: 13 (Permission denied) ".
            String text = String.valueOf(reason.getMessage()).replaceFirst(".*\\((.+)\\) *$", "$1");
            throw new IOException("cannot start it: " + text, e);
        }
        if (result.ending() == Ending.TIMED_OUT) {
            throw new IOException("timed out after " + timeout.toSeconds() + " s");
        }
        return result;
    }

    private static void requireSuccess(ProgramResult result) throws IOException {
        if (result.ending() == Ending.TOO_LONG) {
            throw new IOException("its output is too long");
        }
        if (result.status() != 0) {
            throw new IOException(
                    "exit status " + result.status() + "; run it to see its messages");
        }
    }
}
