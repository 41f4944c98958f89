package weave.tools.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import weave.tools.cli.client.WeaveClient;
import weave.tools.cli.command.Patience;
import weave.tools.cli.command.Subcommand;

/** {@code weave prime}. */
@Command(
        name = "prime",
        description = "Waits until IPAM is ready to allocate IP addresses.",
        footer = {"", "Examples:", "  weave prime && weave attach box"})
final class PrimeCommand extends Subcommand {
    @Override
    public Integer call() throws IOException {
        return Patience.await(weave, WeaveClient::prime);
    }
}
