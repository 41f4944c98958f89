package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;
import weave.tools.membership.join.TokenText;
import weave.tools.weaved.SecretSyntax;

/** {@code weave}: one verb a call, each a request to the daemon. */
@Command(
        name = "weave",
        sortOptions = false,
        customSynopsis = "weave [--http-addr=<address>] <command> [<argument>...]",
        descriptionHeading = "%n",
        description = "Controls and inspects the weaved daemon on this host.",
        optionListHeading = "%n",
        commandListHeading = "%nCommands:%n",
        footer = {
            "",
            "Examples:",
            "  weave launch host2",
            "  weave attach 10.32.0.1/12 c1",
            "  weave status",
            "  weave status connections",
            "  weave connect host2 host3:6783"
        })
public final class WeaveCommand extends Invocation implements Callable<Integer> {
    private static final int HELP_WIDTH = 100;

    @Option(
            names = "--help",
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "Print this help and exit.")
    boolean help;

    /** Here only: some commands take a name by it. */
    @Option(names = "-h", hidden = true)
    private boolean shortHelp;

    /** Weave Net's scripts say by it that they need no container; here none is needed anyway. */
    @SuppressWarnings("unused") // Picocli sets it.
    @Option(names = "--local", hidden = true)
    private boolean local;

    @Option(names = "--version", description = "Print the versions and exit.")
    private boolean version;

    WeaveCommand(Map<String, String> environment) {
        super(environment);
    }

    /** Runs a command line and returns the exit status. */
    public static int run(
            String[] arguments, Map<String, String> environment, PrintWriter out, PrintWriter err) {
        CommandLine line = parserFor(environment, arguments).setExpandAtFiles(false);
        WeaveCommand weave = line.getCommand();
        try {
            weave.written = WrittenArguments.read(arguments);
        } catch (UsageException e) {
            err.println("weave: " + TokenText.hide(e.getMessage()));
            return ExitStatus.WRONG_USAGE;
        }
        if (hasStrayToken(weave.written.texts())) {
            err.println("weave: a token is only for `weave join <token>`");
            return ExitStatus.WRONG_USAGE;
        }
        line.setOut(out).setErr(err).setUsageHelpWidth(HELP_WIDTH);
        line.setParameterExceptionHandler((e, _) -> refuse(e));
        line.setExecutionExceptionHandler((e, _, _) -> weave.fail(e));
        int status = line.execute(weave.written.texts().toArray(String[]::new));
        if (out.checkError()) {
            err.println("weave: cannot write to stdout");
            return ExitStatus.FAILED;
        }
        return status;
    }

    /** Other commands would print a token, or pass it to the daemon and its log. */
    private static boolean hasStrayToken(List<String> arguments) {
        return arguments.stream()
                .takeWhile(text -> !text.equals("join") && !text.equals("invite"))
                .anyMatch(TokenText::isIn);
    }

    /** The parser of all commands. */
    static CommandLine commandLine(Map<String, String> environment) {
        return parserFor(environment);
    }

    private static CommandLine parserFor(Map<String, String> environment, String... arguments) {
        CommandLine line = new CommandLine(new WeaveCommand(environment));
        Subcommands.addTo(line, arguments);
        line.getSubcommands().values().forEach(WeaveCommand::shortenHelp);
        return WholeWords.in(line);
    }

    /** Has {@code -h} print the help of a command, too, unless it takes a name by it. */
    private static void shortenHelp(CommandLine line) {
        line.getSubcommands().values().forEach(WeaveCommand::shortenHelp);
        CommandSpec command = line.getCommandSpec();
        if (command.findOption("-h") == null) {
            OptionSpec help = command.findOption("--help");
            command.remove(help);
            command.addOption(
                    OptionSpec.builder(help)
                            .names("-h", "--help")
                            .scopeType(CommandLine.ScopeType.LOCAL)
                            .inherited(false)
                            .build());
        }
    }

    /** Without a command. */
    @Override
    public Integer call() {
        if (version) {
            VersionCommand.print(this, spec.commandLine().getOut());
            return ExitStatus.OK;
        }
        CommandLine line = spec.commandLine();
        line.usage(shortHelp ? line.getOut() : line.getErr());
        return shortHelp ? ExitStatus.OK : ExitStatus.WRONG_USAGE;
    }

    /** One line: the command, what is wrong and, of a command, where its help is. */
    private static int refuse(ParameterException e) {
        CommandLine line = e.getCommandLine();
        if (isForHelp(e)) {
            line.usage(line.getOut());
            return ExitStatus.OK;
        }
        String command = line.getCommandSpec().qualifiedName();
        String reason = oneLine(TokenText.hide(String.valueOf(reason(e))));
        String ownName = line.getCommandName() + ": ";
        String rest = reason.startsWith(ownName) ? reason.substring(ownName.length()) : reason;
        String help = line.getParent() == null ? "" : "; see " + command + " --help";
        line.getErr().println(command + ": " + rest + help);
        return ExitStatus.WRONG_USAGE;
    }

    /** Where {@code -h} takes a name, nobody who gives none means that. */
    private static boolean isForHelp(ParameterException e) {
        return e instanceof MissingParameterException missing
                && missing.getMissing().getFirst() instanceof OptionSpec option
                && option.shortestName().equals("-h");
    }

    private static String reason(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched)) {
            return e.getMessage();
        }
        String argument = unmatched.getUnmatched().getFirst();
        if (!unmatched.isUnknownOption()) {
            return surplus(e.getCommandLine(), argument);
        }
        boolean isOfWeave = argument.split("=", 2)[0].equals(HTTP_ADDRESS);
        return isOfWeave
                ? HTTP_ADDRESS
                        + " goes before the command: weave "
                        + HTTP_ADDRESS
                        + "=<address> "
                        + e.getCommandLine().getCommandName()
                : "Unknown option: '" + SecretSyntax.optionName(argument) + "'";
    }

    private static String surplus(CommandLine command, String argument) {
        if (command.getParent() == null) {
            return "unknown command '" + argument + "'; see weave help";
        }
        if (!command.getSubcommands().isEmpty()) {
            String known = String.join(" or ", command.getSubcommands().keySet());
            return "'" + argument + "': want " + known;
        }
        String accepted =
                switch (command.getCommandSpec().positionalParameters().size()) {
                    case 0 -> "takes no argument";
                    case 1 -> "takes one argument";
                    default -> "takes two arguments";
                };
        return accepted + ": '" + argument + "'";
    }

    private int fail(Exception e) throws Exception {
        return complain(
                switch (e) {
                    case CommandException failure -> failure;
                    case ControlDeniedException _ -> new CommandException(e.getMessage());
                    case IOException _ -> new CommandException(absence(e.getMessage()));
                    default -> throw e;
                });
    }
}
