package weave.tools.cli.peers;

import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;

/** {@code weave revoke}. */
@Command(
        name = "revoke",
        description = {
            "Expels a host from the network by revoking its key.",
            "",
            "Run it as root on an administrator. Every member disconnects the host as soon as it"
                    + " learns of the revocation. To return, the host needs a new token.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  weave revoke host2",
            "  weave revoke host3 --last-record=9c41d07be2a6"
        })
final class RevokeCommand extends Subcommand {
    @Parameters(
            paramLabel = "<host>",
            description = "Nickname, peer name or key, as shown by weave members.")
    private String host;

    @Option(
            names = "--last-record",
            paramLabel = "<id>",
            description =
                    "For an administrator whose key was stolen: void all that it signed after this"
                            + " record of weave members --records. [its latest known record]")
    private String lastRecord;

    @Override
    public Integer call() throws IOException {
        return MemberCommands.print(
                weave,
                out(),
                MemberCommands.connect(weave).revoke(host, Optional.ofNullable(lastRecord)));
    }
}
