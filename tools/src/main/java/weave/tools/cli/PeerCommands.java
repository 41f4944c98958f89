package weave.tools.cli;

import java.util.List;

/** The commands for members and direct peers. */
final class PeerCommands {
    /** In the order of the help. */
    static final List<Class<?>> ALL =
            List.of(
                    InviteCommand.class,
                    JoinCommand.class,
                    MembersCommand.class,
                    RevokeCommand.class,
                    ConnectCommand.class,
                    ForgetCommand.class);

    private PeerCommands() {}
}
