package weave.tools.host.firewall;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramResult.Ending;
import weave.linux.process.ProgramRun;

/** Programs of the host: whether they are there, and what they answer. */
public final class Commands {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> SYSTEM_FOLDERS = List.of("/usr/sbin", "/sbin");

    /** The rules of a large cluster fit, but a program that never stops cannot fill the heap. */
    private static final int OUTPUT_LENGTH_MAX =
            (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 4);

    private Commands() {}

    /** Whether a program is installed. */
    public static boolean exist(String name) {
        return find(name).isPresent();
    }

    /**
     * The command with its program's full path, if that is installed. {@link ProcessBuilder}
     * searches only this process's {@code PATH}, which may lack the system folders.
     */
    public static List<String> resolved(List<String> command) {
        List<String> resolved = new ArrayList<>(command);
        if (!command.getFirst().contains("/")) {
            find(command.getFirst()).ifPresent(program -> resolved.set(0, program.toString()));
        }
        return resolved;
    }

    private static Optional<Path> find(String name) {
        return folders().stream()
                .map(folder -> folder.resolve(name))
                .filter(program -> Files.isExecutable(program) && !Files.isDirectory(program))
                .findFirst();
    }

    /**
     * Runs a program to its end.
     *
     * @param input what it reads from stdin
     * @return what it wrote to stdout
     * @throws FirewallException if it cannot be started, fails, or takes too long
     */
    public static String run(List<String> command, String input) {
        return run(command, input, TIMEOUT);
    }

    /** The same; what takes longer than {@code timeout} is ended, with what it has started. */
    public static String run(List<String> command, String input, Duration timeout) {
        return run(command, input, timeout, UnaryOperator.identity());
    }

    /**
     * For a program whose reason for a failure is not at the end of its stderr.
     *
     * @param reason extracts it from stderr
     */
    public static String run(List<String> command, String input, UnaryOperator<String> reason) {
        return run(command, input, TIMEOUT, reason);
    }

    private static String run(
            List<String> command, String input, Duration timeout, UnaryOperator<String> reason) {
        ProgramResult result = execute(command, input, timeout);
        String program = command.getFirst();
        if (Thread.currentThread().isInterrupted()) {
            throw new FirewallException("interrupted while " + program + " ran");
        }
        if (result.ending() == Ending.TIMED_OUT) {
            throw new FirewallException(program + " timed out after " + timeout.toSeconds() + " s");
        }
        if (result.ending() == Ending.TOO_LONG) {
            throw new FirewallException(program + ": its output is too long");
        }
        if (result.status() != 0) {
            String line = lastLine(reason.apply(result.errors()), result.status());
            throw new FirewallException(String.join(" ", command) + ": " + line);
        }
        return result.output();
    }

    private static ProgramResult execute(List<String> command, String input, Duration timeout) {
        ProcessBuilder builder = new ProcessBuilder(resolved(command));
        builder.environment()
                .merge("PATH", String.join(":", SYSTEM_FOLDERS), (a, b) -> a + ":" + b);
        builder.environment().put("LC_ALL", "C");
        try {
            return new ProgramRun(builder, timeout, OUTPUT_LENGTH_MAX)
                    .withInput(input.getBytes(StandardCharsets.UTF_8))
                    .runUninterruptibly();
        } catch (IOException e) {
            throw new FirewallException(command.getFirst() + ": " + e.getMessage());
        }
    }

    private static String lastLine(String errors, int status) {
        return errors.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .reduce((first, second) -> first.startsWith("Error occurred") ? first : second)
                .orElse("exit status " + status);
    }

    private static List<Path> folders() {
        List<Path> folders = new ArrayList<>();
        String path = System.getenv().getOrDefault("PATH", "");
        for (String folder : path.split(":")) {
            if (!folder.isEmpty()) {
                folders.add(Path.of(folder));
            }
        }
        SYSTEM_FOLDERS.forEach(folder -> folders.add(Path.of(folder)));
        return folders;
    }
}
