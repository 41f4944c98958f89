package weave.tools.cli.peers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;

/** {@code weave connect}. */
@Command(
        name = "connect",
        description = "Connects to peers, and reconnects when a connection is lost.",
        footer = {
            "",
            "Examples:",
            "  weave connect host2 host3:6783",
            "  weave connect --replace host2"
        })
final class ConnectCommand extends Subcommand {
    @Option(
            names = "--replace",
            description = "Replace the list of connection targets instead of adding to it.")
    private boolean replace;

    @Parameters(paramLabel = "<peer>", description = "host[:port]")
    private List<String> peers = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        refuseIf(peers.isEmpty() && !replace, "want a peer, host[:port], or --replace");
        return weave.print(weave.client().connect(peers, replace));
    }
}
