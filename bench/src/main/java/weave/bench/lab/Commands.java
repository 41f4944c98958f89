package weave.bench.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramRun;

/** Runs other programs to their end. */
public final class Commands {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int OUTPUT_LENGTH_MAX = 64 << 20;
    private static final List<String> FURTHER_FOLDERS =
            List.of("/usr/local/sbin", "/usr/sbin", "/sbin");

    /** The exit status of a command and what it wrote. */
    public record Result(int exit, String stdout, String stderr) {}

    private Commands() {}

    /** Tells whether a program is installed. A name with a slash is a path. */
    public static boolean exists(String program) {
        if (program.contains("/")) {
            return Files.isExecutable(Path.of(program));
        }
        List<String> folders = new ArrayList<>(FURTHER_FOLDERS);
        folders.addAll(List.of(System.getenv().getOrDefault("PATH", "").split(":")));
        return folders.stream().anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** Runs a command, which must succeed. Returns what it wrote to stdout. */
    public static String output(String... command) {
        Result result = run(List.of(command));
        if (result.exit != 0) {
            throw new BenchException(
                    String.join(" ", command)
                            + ": exit status "
                            + result.exit
                            + ": "
                            + oneLine(result.stderr + " " + result.stdout));
        }
        return result.stdout;
    }

    /** Runs a command, which may fail, and may leave other processes behind. */
    public static Result run(List<String> command) {
        String line = String.join(" ", command);
        try {
            ProgramResult result =
                    new ProgramRun(new ProcessBuilder(command), TIMEOUT, OUTPUT_LENGTH_MAX).run();
            return switch (result.ending()) {
                case EXITED -> new Result(result.status(), result.output(), result.errors());
                case TIMED_OUT ->
                        throw new BenchException(
                                "did not exit within " + TIMEOUT.toSeconds() + " s: " + line);
                case TOO_LONG -> throw new BenchException(line + ": its output is too long");
            };
        } catch (IOException e) {
            throw new BenchException(oneLine(e.getMessage()));
        } catch (InterruptedException _) {
            throw new BenchException(line + ": interrupted");
        }
    }

    /** Kills a process and its children at once. */
    static void end(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public static String oneLine(String text) {
        return String.valueOf(text).strip().replaceAll("\\s*[\r\n]+\\s*", "; ");
    }
}
