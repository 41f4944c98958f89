package weave.tools.weaved;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.ErrorLocator;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;

/** The command line of weaved, parsed: the options, and which flags were given. */
public final class Flags {
    private static final String PASSWORD = "--password";
    private static final String REDACTED = "<redacted>";

    private final WeavedOptions options;
    private final ParseResult result;
    private final List<String> warnings;
    private final WrittenArguments written;

    private Flags(
            WeavedOptions options,
            ParseResult result,
            List<String> warnings,
            WrittenArguments written) {
        this.written = written;
        this.options = options;
        this.result = result;
        this.warnings = warnings;
    }

    /**
     * @throws UsageException if a flag is unknown or has no value
     */
    public static Flags parse(String... arguments) {
        return parse(SecretSyntax::resolves, arguments);
    }

    /**
     * @param resolves whether a word is the name of a host
     */
    static Flags parse(Predicate<String> resolves, String... arguments) {
        WeavedOptions options = new WeavedOptions();
        CommandLine line = commandLine(options);
        WrittenArguments written = WrittenArguments.read(arguments);
        List<String> warnings = SecretSyntax.check(written, line.getCommandSpec(), resolves);
        try {
            ParseResult result = line.parseArgs(written.texts().toArray(String[]::new));
            options.control.isInstalledService = written.includes(Installation.FILE);
            options.identity.flagsFile =
                    options.control.isInstalledService
                            ? Optional.of(Installation.FILE)
                            : written.firstFile();
            return new Flags(options, result, warnings, written);
        } catch (UnmatchedArgumentException e) {
            String text = e.getUnmatched().getFirst();
            String message =
                    "Unknown option: '" + SecretSyntax.optionName(text) + "'; see weaved --help";
            throw new UsageException(
                    written.arguments().stream()
                            .filter(argument -> argument.text().equals(text))
                            .findFirst()
                            .map(argument -> argument.located(message))
                            .orElse(message));
        } catch (MissingParameterException e) {
            throw new ErrorLocator(written, line.getCommandSpec())
                    .locate(new UsageException(valueMissing(e) + "; see weaved --help", ""));
        } catch (ParameterException e) {
            String message =
                    e.getMessage().replaceAll("\\s*[\r\n]+\\s*", " ") + "; see weaved --help";
            throw new ErrorLocator(written, line.getCommandSpec())
                    .locate(new UsageException(message, e.getValue()));
        }
    }

    /** Prefixes an error about a flag with its file and line, if it is from a file. */
    String locate(String message) {
        return new ErrorLocator(written, result.commandSpec()).locate(String.valueOf(message));
    }

    private static String valueMissing(MissingParameterException e) {
        return e.getMissing().getFirst() instanceof OptionSpec option
                ? option.names()[0] + ": want " + option.paramLabel()
                : e.getMessage();
    }

    /** What there is to be given. */
    public static CommandSpec spec() {
        return commandLine().getCommandSpec();
    }

    private static CommandLine commandLine() {
        return commandLine(new WeavedOptions());
    }

    private static CommandLine commandLine(WeavedOptions options) {
        // As in the original, the last of a repeated flag counts, and lists add up.
        return new CommandLine(options)
                .setOverwrittenOptionsAllowed(true)
                .setExpandAtFiles(false)
                .registerConverter(Boolean.class, Flags::isOn)
                .registerConverter(boolean.class, Flags::isOn);
    }

    private static boolean isOn(String given) {
        return switch (given.toLowerCase(Locale.ROOT)) {
            case "true", "t", "1", "yes", "on" -> true;
            case "false", "f", "0", "no", "off" -> false;
            default -> throw new TypeConversionException("'" + given + "' is not a boolean");
        };
    }

    /** What the program is to do; the first that was asked for, in the order of {@link Mode}. */
    public Mode mode() {
        if (options.help) {
            return Mode.SHOW_HELP;
        }
        if (options.version) {
            return Mode.SHOW_VERSION;
        }
        if (options.rehearsalFolder != null) {
            return Mode.REHEARSE;
        }
        if (options.printPeerName) {
            return Mode.SHOW_PEER_NAME;
        }
        return options.reset ? Mode.RESET : Mode.RUN;
    }

    /** Whether the daemon takes part in handovers. */
    boolean isHandover() {
        return options.handover;
    }

    Optional<Path> healthFile() {
        return Arguments.path("--health-file", options.healthFile, "a path");
    }

    /** Where a rehearsal puts its files. */
    public Path rehearsalFolder() {
        return Path.of(options.rehearsalFolder);
    }

    /**
     * The flags, checked and understood.
     *
     * @throws UsageException if one is wrong
     */
    public DaemonConfig config(Environment environment) {
        try {
            return new DaemonConfig(
                    options.node(environment), result.commandSpec().mixins().values(), environment);
        } catch (UsageException e) {
            throw new ErrorLocator(written, result.commandSpec()).locate(e);
        }
    }

    /**
     * What was given, for the log: sorted by flag, with secrets redacted.
     *
     * @param encrypted whether there is a password; one from the environment is listed as the flag
     */
    public String text(boolean encrypted) {
        TreeMap<String, String> given = new TreeMap<>();
        for (OptionSpec option : result.matchedOptions()) {
            given.put(option.longestName(), String.join(",", option.stringValues()));
        }
        if (!options.positionalPeers.isEmpty()) {
            given.merge(
                    "--peers", String.join(",", options.positionalPeers), (a, b) -> a + "," + b);
        }
        boolean isGiven = !Arguments.isEmpty(options.password);
        if (isGiven || (encrypted && !given.containsKey("--password-file"))) {
            given.put(PASSWORD, REDACTED);
        } else {
            given.replace(PASSWORD, "");
        }
        given.replace("--token", REDACTED);
        StringJoiner text = new StringJoiner(" ", "map[", "]");
        given.forEach((name, value) -> text.add(name.substring(2) + ":" + value));
        return text.toString();
    }

    /** Warnings for the log: flags of Weave Net without effect, and an ambiguous password. */
    public List<String> ignored() {
        return Stream.concat(
                        AbsentServices.named(result.originalArgs()).stream(), warnings.stream())
                .toList();
    }
}
