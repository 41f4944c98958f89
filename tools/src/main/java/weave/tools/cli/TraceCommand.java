package weave.tools.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code weave trace}. */
@Command(
        name = "trace",
        description = "Shows the overlay route between two endpoints, hop by hop.",
        footer = {
            "",
            "An endpoint is a peer (name, nickname or address), or a container on any host (name,"
                    + " ID, DNS name, IP or MAC address; namespace/name for a pod).",
            "The route is computed from the mesh topology; no packets are sent.",
            "Exits with 1 if there is no route, and lists the missing connections.",
            "",
            "Examples:",
            "  weave trace host1 host3",
            "  weave trace web shop/db-0",
            "  weave trace host1 0a:58:0a:20:00:05",
            "  weave trace host1 10.32.0.5"
        })
final class TraceCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "<from>", description = "Source endpoint.")
    private String from;

    @Parameters(index = "1", paramLabel = "<to>", description = "Destination endpoint.")
    private String to;

    @Override
    public Integer call() throws IOException {
        refuseIf(
                from.isBlank() || to.isBlank(),
                "want two endpoints, each a peer, container, MAC or IP address");
        return weave.print(weave.client().trace(from, to));
    }
}
