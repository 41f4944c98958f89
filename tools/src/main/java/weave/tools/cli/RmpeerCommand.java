package weave.tools.cli;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave rmpeer}. */
@Command(
        name = "rmpeer",
        description = {
            "Reclaims the IP address ranges of permanently removed peers.",
            "",
            "Run it on one host only: in a network of members, on an administrator."
        },
        footer = {
            "",
            "Examples:",
            "  weave rmpeer host4",
            "  weave rmpeer --force 7a:2f:9e:01:02:03"
        })
final class RmpeerCommand extends Subcommand {
    @Option(names = "--force", description = "Reclaim although this host is no administrator.")
    private boolean force;

    @Parameters(
            arity = "1..*",
            paramLabel = "<peer>",
            description = "Peer name or nickname, as shown by weave status ipam.")
    private List<String> peers;

    @Override
    public Integer call() throws IOException {
        int status = ExitStatus.OK;
        for (String peer : peers) {
            status = Math.max(status, weave.print(weave.client().removePeer(peer, force)));
        }
        return status;
    }
}
