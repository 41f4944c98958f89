package weave.tools.cli.diagnosis;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.bugreport.Bugreport;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Daemon;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.FileTrouble;

/** {@code weave bugreport}. */
@Command(
        name = "bugreport",
        description = "Collects diagnostics into one tar.gz archive.",
        footer = {
            "",
            "The archive contains the daemon's report, status pages, metrics and log, the output of"
                + " weave check, versions, and this host's interfaces, addresses, routes and"
                + " firewall rules. The mesh password is redacted wherever it occurs. Addresses and"
                + " names are not: review the archive before you publish it.",
            "Exits with 1 if the daemon does not respond; the rest is still collected.",
            "",
            "Examples:",
            "  weave bugreport",
            "  weave bugreport -o /tmp/host1.tar.gz"
        })
final class BugreportCommand extends Subcommand {
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss");

    @Option(
            names = {"-o", "--output"},
            paramLabel = "<file>",
            description = "Output file. [./weave-bugreport-<time>.tar.gz]")
    private Path file;

    @Option(
            names = "--log",
            paramLabel = "<file>",
            description =
                    "The daemon's log file, as given to weave launch. [" + Daemon.LOG_DEFAULT + "]")
    private Path log = Path.of(Daemon.LOG_DEFAULT);

    @Override
    public Integer call() {
        Path into =
                file == null
                        ? Path.of(
                                "weave-bugreport-"
                                        + LocalDateTime.now(ZoneId.systemDefault()).format(STAMP)
                                        + ".tar.gz")
                        : file;
        Bugreport report =
                new Bugreport(
                        weave.client(),
                        weave.installation(),
                        log,
                        line -> spec.commandLine().getErr().println(line));
        try {
            report.write(into, weave.configuredBridge(), weave.configuredPort());
        } catch (IOException e) {
            throw new CommandException("cannot write " + into + ": " + FileTrouble.reason(e));
        }
        out().println(into);
        if (report.daemonFailure().isPresent()) {
            throw new CommandException(weave.absence(report.daemonFailure().get()));
        }
        return ExitStatus.OK;
    }
}
