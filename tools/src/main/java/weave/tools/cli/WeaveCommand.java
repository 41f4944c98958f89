package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.text.PlainText;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;
import weave.tools.membership.join.TokenText;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;
import weave.tools.weaved.Installation;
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
public final class WeaveCommand implements Callable<Integer> {
    static final int OK = 0;
    static final int FAILED = 1;
    static final int WRONG_USAGE = 2;

    private static final String HTTP_ADDRESS = "--http-addr";
    private static final int HELP_WIDTH = 100;

    private final Map<String, String> environment;
    private final Installation installation;
    private WrittenArguments written = WrittenArguments.read();

    @Spec private CommandSpec spec;

    @Option(
            names = HTTP_ADDRESS,
            paramLabel = "<address>",
            description =
                    "Address of the daemon's HTTP API: host:port or the path of a unix socket."
                            + " [WEAVE_HTTP_ADDR, the address in /etc/weave/weaved.conf, or"
                            + " 127.0.0.1:6784]")
    private String httpAddress;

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
        this.environment = environment;
        this.installation = Installation.of(environment);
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
            return WRONG_USAGE;
        }
        if (hasStrayToken(weave.written.texts())) {
            err.println("weave: a token is only for `weave join <token>`");
            return WRONG_USAGE;
        }
        line.setOut(out).setErr(err).setUsageHelpWidth(HELP_WIDTH);
        line.setParameterExceptionHandler((e, _) -> refuse(e));
        line.setExecutionExceptionHandler((e, _, _) -> weave.fail(e));
        int status = line.execute(weave.written.texts().toArray(String[]::new));
        if (out.checkError()) {
            err.println("weave: cannot write to stdout");
            return FAILED;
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
            return OK;
        }
        CommandLine line = spec.commandLine();
        line.usage(shortHelp ? line.getOut() : line.getErr());
        return shortHelp ? OK : WRONG_USAGE;
    }

    WeaveClient client() {
        return new WeaveClient(address());
    }

    Map<String, String> environment() {
        return environment;
    }

    /** A variable of the environment; empty if it is not set. */
    String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /** One that waits as long as it takes. */
    WeaveClient patientClient() {
        return new WeaveClient(address(), WeaveClient.FOR_EVER);
    }

    /** Asks for parts of the report. */
    ReportClient report() {
        return new ReportClient(client());
    }

    NameClient names() {
        return new NameClient(address());
    }

    /**
     * Prints the daemon's answer: to stdout if it is one, else to stderr.
     *
     * @return the exit status
     */
    int print(BareHttp.Reply reply) {
        if (!reply.isSuccess()) {
            return complain(new CommandException(reply));
        }
        String body = reply.body();
        String whole = body.isEmpty() || body.endsWith("\n") ? body : body + "\n";
        spec.commandLine().getOut().print(whole);
        return OK;
    }

    private int complain(CommandException failure) {
        complain(failure.getMessage());
        return failure.status;
    }

    /** Says lines on stderr. */
    void complain(String lines) {
        PrintWriter err = spec.commandLine().getErr();
        lines.lines().forEach(line -> err.println("weave: " + line));
        err.flush();
    }

    /** That nobody answers, why, and what to do. */
    String absence(String reason) {
        Optional<String> refusal = installation.startRefusal().filter(_ -> isInstalledDaemon());
        if (refusal.isPresent()) {
            return "weaved is not running; its last start failed: " + refusal.get();
        }
        return "cannot reach weaved at "
                + address()
                + " ("
                + oneLine(reason)
                + "); start it with: "
                + installation.startCommand()
                + ", or set its address with --http-addr or WEAVE_HTTP_ADDR";
    }

    Installation installation() {
        return installation;
    }

    /** The command line, with the origin of each argument. */
    WrittenArguments written() {
        return written;
    }

    /** The value of a flag in the installed configuration, unless another daemon is addressed. */
    Optional<String> configured(String... names) {
        return isInstalledDaemon() ? installation.value(names) : Optional.empty();
    }

    boolean isInstalledDaemon() {
        return chosenAddress().map(installedAddress()::equals).orElse(true);
    }

    /** The bridge of the addressed daemon, for commands that work while it is stopped. */
    String configuredBridge() {
        return configured("--interface", "--weave-bridge").orElse(NodeConfig.BRIDGE_DEFAULT);
    }

    /** The addressed daemon's mesh port. */
    int configuredPort() {
        return configured("--port", "-port")
                .filter(text -> text.matches("[0-9]{1,5}"))
                .map(Integer::valueOf)
                .orElse(MeshConfig.PORT_DEFAULT);
    }

    /** The addressed daemon's {@code --db-prefix}. */
    String configuredDatabasePrefix() {
        return configured("--db-prefix").orElse(NodeConfig.DATABASE_PREFIX_DEFAULT);
    }

    /** The address given by flag or variable. */
    Optional<String> chosenAddress() {
        String variable = PlainText.value(variable("WEAVE_HTTP_ADDR"));
        return Optional.ofNullable(httpAddress)
                .or(() -> Optional.of(variable).filter(text -> !text.isBlank()));
    }

    private String installedAddress() {
        return installation.address().orElse(WeaveClient.ADDRESS_DEFAULT);
    }

    HttpAddress address() {
        return address(chosenAddress().orElseGet(this::installedAddress));
    }

    HttpAddress address(String text) {
        try {
            HttpAddress address = HttpAddress.parse(text);
            if (!(address instanceof HttpAddress.Off)) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--http-addr: " + e.getMessage());
        }
        throw new ParameterException(
                spec.commandLine(), "--http-addr: want host:port or the path of a unix socket");
    }

    /** One line: the command, what is wrong and, of a command, where its help is. */
    private static int refuse(ParameterException e) {
        CommandLine line = e.getCommandLine();
        if (isForHelp(e)) {
            line.usage(line.getOut());
            return OK;
        }
        String command = line.getCommandSpec().qualifiedName();
        String reason = oneLine(TokenText.hide(String.valueOf(reason(e))));
        String ownName = line.getCommandName() + ": ";
        String rest = reason.startsWith(ownName) ? reason.substring(ownName.length()) : reason;
        String help = line.getParent() == null ? "" : "; see " + command + " --help";
        line.getErr().println(command + ": " + rest + help);
        return WRONG_USAGE;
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

    private static String oneLine(String text) {
        return String.valueOf(text).replaceAll("\\s*[\r\n]+\\s*", " ");
    }
}
