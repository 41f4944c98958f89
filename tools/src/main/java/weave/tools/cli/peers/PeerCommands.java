package weave.tools.cli.peers;

import java.util.List;

/** The commands for members and direct peers. */
public final class PeerCommands {
    /** In the order of the help. */
    public static final List<Class<?>> ALL =
            List.of(
                    InviteCommand.class,
                    JoinCommand.class,
                    MembersCommand.class,
                    RevokeCommand.class,
                    ConnectCommand.class,
                    ForgetCommand.class);

    private PeerCommands() {}
}
