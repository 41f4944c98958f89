package weave.tools.flags;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** The command line of weaved, parsed: the options, and which flags were given. */
public final class Flags {
    private static final String PASSWORD = "--password";

    private final WeavedOptions options;
    private final ParseResult result;

    private Flags(WeavedOptions options, ParseResult result) {
        this.options = options;
        this.result = result;
    }

    /**
     * @throws UsageException if a flag is unknown or has no value
     */
    public static Flags parse(String... arguments) {
        WeavedOptions options = new WeavedOptions();
        try {
            return new Flags(
                    options, commandLine(options).parseArgs(WrittenArguments.of(arguments)));
        } catch (MissingParameterException e) {
            throw new UsageException(valueMissing(e) + "; see weaved --help");
        } catch (ParameterException e) {
            throw new UsageException(
                    e.getMessage().replaceAll("\\s*[\r\n]+\\s*", " ") + "; see weaved --help");
        }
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

    public static String usage() {
        return WholeWords.in(commandLine(new WeavedOptions())).getUsageMessage();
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

    WeavedOptions options() {
        return options;
    }

    /** What the program is to do; the first that was asked for, in the order of {@link Task}. */
    public Task task() {
        if (options.help) {
            return Task.SHOW_HELP;
        }
        if (options.version) {
            return Task.SHOW_VERSION;
        }
        if (options.rehearsalFolder != null) {
            return Task.REHEARSE;
        }
        if (options.printPeerName) {
            return Task.SHOW_PEER_NAME;
        }
        return options.reset ? Task.RESET : Task.RUN;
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
    public NodeConfig config(Environment environment) {
        return NodeConfig.of(options, environment);
    }

    /** What was given, for the log: sorted by flag, the password left out. */
    public String text(boolean encrypted) {
        TreeMap<String, String> given = new TreeMap<>();
        for (OptionSpec option : result.matchedOptions()) {
            given.put(option.longestName(), String.join(",", option.stringValues()));
        }
        if (!options.positionalPeers.isEmpty()) {
            given.merge(
                    "--peers", String.join(",", options.positionalPeers), (a, b) -> a + "," + b);
        }
        if (encrypted) {
            given.put(PASSWORD, "<redacted>");
        }
        StringJoiner text = new StringJoiner(" ", "map[", "]");
        given.forEach((name, value) -> text.add(name.substring(2) + ":" + value));
        return text.toString();
    }

    /** A line for each of Weave Net's services that was asked for and is not here. */
    public List<String> ignored() {
        return AbsentServices.named(result.originalArgs());
    }
}
