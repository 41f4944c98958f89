package weave.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.lab.BenchException;
import weave.bench.lab.Json;
import weave.bench.report.Environment;
import weave.bench.report.Report;

/**
 * Runs a command's measurement. Text goes to stdout, progress to stderr, and the results to a JSON
 * file if one is given.
 */
final class Runner {
    private static final String STDOUT = "-";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--json",
            paramLabel = "<file>",
            description =
                    "Also write the results as JSON. With -, JSON goes to stdout and text to"
                            + " stderr.")
    private String json;

    /** Like {@link #run}, for a measurement that creates network namespaces. */
    void runAsRoot(Function<PrintWriter, Object> measurement) {
        requireRoot();
        run(measurement);
    }

    static void requireRoot() {
        if (!System.getProperty("user.name").equals("root")) {
            throw new BenchException("must be root to create network namespaces");
        }
    }

    /**
     * Prints the environment, and measures.
     *
     * @param measurement prints its results, and returns them for the JSON file
     */
    void run(Function<PrintWriter, Object> measurement) {
        runIn((environment, text) -> {
            text.println(environment.text());
            return measurement.apply(text);
        });
    }

    /** The same for a measurement that prints the environment itself. */
    void runIn(BiFunction<Environment, PrintWriter, Object> measurement) {
        Environment environment = begin();
        end(environment, text -> measurement.apply(environment, text));
    }

    /** Prepares a measurement that calls {@link #end} itself. */
    Environment begin() {
        check();
        Environment environment = Environment.current();
        if (environment.isBusy()) {
            progress("the machine is busy with other work: trust ratios, not figures");
        }
        return environment;
    }

    /**
     * @param report prints the results, and returns them for the JSON file
     */
    void end(Environment environment, Function<PrintWriter, Object> report) {
        CommandLine line = command.commandLine();
        PrintWriter text = STDOUT.equals(json) ? line.getErr() : line.getOut();
        Object results = report.apply(text);
        text.flush();
        write(environment, results);
        line.getOut().flush();
    }

    /**
     * Checks before the measurement that the results can be written afterwards.
     *
     * @throws BenchException if they cannot
     */
    private void check() {
        if (json != null && !json.equals(STDOUT)) {
            checkWritable("--json", json);
        }
    }

    static void checkWritable(String option, String name) {
        Path file = Path.of(name).toAbsolutePath();
        String refusal = option + ": cannot write " + name;
        if (Files.isDirectory(file)) {
            throw new BenchException(refusal + ": is a directory");
        }
        if (!Files.exists(file) && !Files.isDirectory(file.getParent())) {
            throw new BenchException(refusal + ": no such directory");
        }
        if (!Files.isWritable(Files.exists(file) ? file : file.getParent())) {
            throw new BenchException(refusal + ": permission denied");
        }
    }

    void progress(String line) {
        command.commandLine().getErr().println("# " + line);
    }

    /** Writes the results as JSON if a file was given. */
    private void write(Environment environment, Object results) {
        if (json == null) {
            return;
        }
        List<String> arguments = command.root().commandLine().getParseResult().originalArgs();
        Report report = new Report(String.join(" ", arguments), environment, results);
        String rendered = Json.render(report) + "\n";
        if (json.equals(STDOUT)) {
            command.commandLine().getOut().print(rendered);
            return;
        }
        try {
            Files.writeString(Path.of(json), rendered, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new BenchException("--json: cannot write " + e.getMessage());
        }
    }
}
