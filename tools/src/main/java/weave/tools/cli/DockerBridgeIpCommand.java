package weave.tools.cli;

import java.net.SocketException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.host.DockerBridge;

/** {@code weave docker-bridge-ip}, which scripts made for Weave Net ask. */
@Command(
        name = "docker-bridge-ip",
        hidden = true,
        description = "Prints the IP address of Docker's bridge.",
        footer = {"", "Examples:", "  weave docker-bridge-ip"})
final class DockerBridgeIpCommand extends Subcommand {
    @Option(
            names = "--docker-bridge",
            paramLabel = "<bridge>",
            defaultValue = "${DOCKER_BRIDGE:-docker0}",
            description = "Name of Docker's bridge. [DOCKER_BRIDGE or docker0]")
    private String bridge;

    @Override
    public Integer call() throws SocketException {
        Optional<String> address = DockerBridge.address(bridge);
        if (address.isEmpty()) {
            throw new CommandException(bridge + " has no IPv4 address here: is Docker running?");
        }
        out().println(address.get());
        return ExitStatus.OK;
    }
}
