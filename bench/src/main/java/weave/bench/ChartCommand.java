package weave.bench;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import weave.bench.chart.ChartData;
import weave.bench.chart.GoalChart;
import weave.bench.lab.BenchException;

/** The command {@code weave-bench chart}. */
@Command(
        name = "chart",
        sortOptions = false,
        description =
                "Draw the ratios from a weave-bench goals result as an SVG chart: each median with"
                        + " its confidence interval, target and aim.",
        parameterListHeading = "%n",
        optionListHeading = "%n",
        footer = {
            "",
            "Examples:",
            "  weave-bench goals --only speed --json goals.json",
            "  weave-bench chart goals.json --output goals.svg",
        })
final class ChartCommand implements Runnable {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "<json>", description = "A file written by weave-bench goals --json.")
    private Path json;

    @Option(
            names = "--output",
            paramLabel = "<file>",
            description = "Output file for the chart. [stdout]")
    private Path output;

    @Override
    public void run() {
        String svg = GoalChart.svg(read());
        if (output == null) {
            spec.commandLine().getOut().print(svg);
            return;
        }
        try {
            Files.writeString(output, svg);
        } catch (IOException e) {
            throw new BenchException("--output: cannot write " + output + ": " + reason(e));
        }
    }

    private ChartData read() {
        try {
            return ChartData.read(json);
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(), "cannot read " + json + ": " + reason(e));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    json + ": " + e.getMessage() + "; want a result of weave-bench goals --json");
        }
    }

    private static String reason(IOException e) {
        return switch (e) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException other -> other.getReason();
            default -> e.getMessage();
        };
    }
}
