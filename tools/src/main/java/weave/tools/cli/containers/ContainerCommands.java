package weave.tools.cli.containers;

import java.util.List;

/** The commands for containers, their names and their runtimes. */
public final class ContainerCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL =
            List.of(
                    AttachCommand.class,
                    DetachCommand.class,
                    PsCommand.class,
                    ExposeCommand.class,
                    HideCommand.class,
                    SetupCniCommand.class,
                    DnsAddCommand.class,
                    DnsRemoveCommand.class,
                    DnsLookupCommand.class,
                    DnsArgsCommand.class,
                    EnvCommand.class,
                    ConfigCommand.class);

    private ContainerCommands() {}
}
