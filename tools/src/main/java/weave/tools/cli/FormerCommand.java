package weave.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Subcommand;
import weave.tools.workload.addressing.AddressRequest;

/**
 * What early releases of Weave Net had, and articles still show: answered with the line that does
 * the same today.
 */
@Command(hidden = true, description = "Prints the command that replaces this one.")
final class FormerCommand extends Subcommand {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.,:/@%+=-]+");

    private static final Map<String, Function<List<String>, String>> TODAY =
            Map.of(
                    "run", FormerCommand::run,
                    "start", arguments -> again("start", arguments),
                    "restart", arguments -> again("restart", arguments),
                    "launch-router", arguments -> line("weave launch", redacted(arguments)),
                    "launch-proxy", arguments -> line("weave launch --proxy", redacted(arguments)),
                    "launch-plugin", _ -> "weave launch --plugin",
                    "stop-router", _ -> "weave stop",
                    "stop-proxy", _ -> "weave stop && weave launch --proxy=false",
                    "stop-plugin", _ -> "weave stop && weave launch --plugin=false");

    private final String name;

    @Unmatched private List<String> arguments = new ArrayList<>();

    /** The host name of docker run; without it, this would be the short form of --help. */
    @Option(names = "-h", hidden = true, arity = "1")
    private String hostName;

    private FormerCommand(String name) {
        this.name = name;
    }

    static void addTo(CommandLine line) {
        TODAY.keySet().stream()
                .sorted()
                .forEach(name -> {
                    CommandLine former = new CommandLine(new FormerCommand(name));
                    former.getCommandSpec()
                            .usageMessage()
                            .footer("", "Examples:", "  weave " + name);
                    line.addSubcommand(name, former);
                });
    }

    @Override
    public Integer call() {
        List<String> all = new ArrayList<>(arguments);
        if (hostName != null) {
            int options = (int) all.stream().takeWhile(AddressRequest::looksLikeOne).count();
            all.addAll(options, List.of("-h", hostName));
        }
        throw new CommandException(
                "'weave " + name + "' has been removed; use: " + today(name, all));
    }

    static String today(String name, List<String> arguments) {
        return TODAY.get(name).apply(arguments);
    }

    /** Addresses came first, then what docker run takes. */
    private static String run(List<String> arguments) {
        List<String> addresses =
                arguments.stream().takeWhile(AddressRequest::looksLikeOne).toList();
        List<String> ofDocker =
                arguments.stream()
                        .skip(addresses.size())
                        .filter(one -> !one.equals("--with-dns") && !one.equals("--without-dns"))
                        .toList();
        return "C=$("
                + line(
                        "docker run $(weave dns-args) -d",
                        ofDocker.isEmpty() ? List.of("IMAGE") : ofDocker)
                + ") && "
                + line("weave attach", addresses)
                + " $C";
    }

    private static String again(String verb, List<String> arguments) {
        List<String> addresses =
                arguments.stream().takeWhile(AddressRequest::looksLikeOne).toList();
        List<String> containers = arguments.stream().skip(addresses.size()).toList();
        String container = containers.isEmpty() ? "CONTAINER" : quoted(containers.getLast());
        return "docker %s %s && %s %s"
                .formatted(verb, container, line("weave attach", addresses), container);
    }

    /** The advice goes to stderr, which scripts often log. */
    private static List<String> redacted(List<String> arguments) {
        List<String> shown = new ArrayList<>();
        boolean isSecret = false;
        for (String argument : arguments) {
            shown.add(isSecret ? "..." : argument.replaceFirst("(?s)^(--?password=).*", "$1..."));
            isSecret = !isSecret && argument.matches("--?password");
        }
        return shown;
    }

    private static String line(String command, List<String> arguments) {
        return arguments.stream()
                .map(argument -> " " + quoted(argument))
                .collect(Collectors.joining("", command, ""));
    }

    private static String quoted(String argument) {
        return PLAIN.matcher(argument).matches()
                ? argument
                : "'" + argument.replace("'", "'\\''") + "'";
    }
}
