package weave.tools.cli;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import weave.tools.cli.containers.ContainerCommands;
import weave.tools.cli.diagnosis.DiagnosticCommands;
import weave.tools.cli.peers.PeerCommands;

/**
 * The commands of {@code weave}. Building picocli's model of all of them takes longer than running
 * most, so a command line gets only the one that it names.
 */
final class Subcommands {
    /** In the order of the help. */
    private static final List<Class<?>> ALL =
            Stream.<List<Class<?>>>of(
                            List.of(
                                    LaunchCommand.class,
                                    StopCommand.class,
                                    ResetCommand.class,
                                    StatusCommand.class,
                                    OpenCommand.class,
                                    ReportCommand.class),
                            PeerCommands.ALL,
                            ContainerCommands.ALL,
                            List.of(
                                    PrimeCommand.class,
                                    RmpeerCommand.class,
                                    IpamCommand.class,
                                    FlowsCommand.class,
                                    PolicyCommand.class,
                                    PasswordCommand.class),
                            DiagnosticCommands.ALL,
                            List.of(
                                    CompletionCommand.class,
                                    ManualCommand.class,
                                    VersionCommand.class,
                                    HelpCommand.class,
                                    SetupCommand.class,
                                    DockerBridgeIpCommand.class))
                    .flatMap(List::stream)
                    .toList();

    /** These print information about the others. */
    private static final Set<Class<?>> DESCRIBING =
            Set.of(CompletionCommand.class, ManualCommand.class, HelpCommand.class);

    private Subcommands() {}

    /** Adds the command that the arguments name, or all if they name none. */
    static void addTo(CommandLine line, String... arguments) {
        Optional<Class<?>> named = named(arguments);
        if (named.isPresent()) {
            line.addSubcommand(named.get());
        } else {
            ALL.forEach(line::addSubcommand);
            FormerCommand.addTo(line);
        }
        Optional.ofNullable(line.getSubcommands().get("launch"))
                .ifPresent(LaunchCommand::addDaemonHelp);
    }

    private static Optional<Class<?>> named(String... arguments) {
        String name =
                Stream.of(arguments)
                        .dropWhile(argument -> argument.startsWith("--http-addr="))
                        .findFirst()
                        .orElse("");
        return ALL.stream()
                .filter(command -> command.getAnnotation(Command.class).name().equals(name))
                .findFirst()
                .filter(command -> !DESCRIBING.contains(command));
    }
}
