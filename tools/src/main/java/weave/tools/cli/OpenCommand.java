package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;

/** {@code weave open}. */
@Command(
        name = "open",
        description = "Opens the live status page of the mesh in a browser.",
        footer = {
            "",
            "Prints the page's URL, and opens it if there is a desktop session. Over SSH it prints"
                    + " the port forwarding command to run on your own machine.",
            "",
            "Examples:",
            "  weave open",
            "  weave open --print"
        })
final class OpenCommand extends Subcommand {
    /** Where status is served, which has the page, too. */
    private static final String STATUS_ADDRESS = "127.0.0.1:6782";

    /** A file of the page. */
    private static final String ICON = "/page/icon.svg";

    @Option(names = "--print", description = "Print the URL without opening a browser.")
    private boolean isPrinted;

    @Override
    public Integer call() throws IOException {
        HttpAddress.Tcp served = find();
        Desktop desktop = new Desktop(weave::variable, System.getProperty("user.name"));
        String address = Desktop.page(served);
        PrintWriter out = out();
        out.println(address);
        out.flush();
        if (isPrinted) {
            return ExitStatus.OK;
        }
        Optional<String> forward = desktop.forward(served);
        if (forward.isPresent()) {
            out.println("From your own machine, forward the port, and open the address there:");
            out.println("  " + forward.get());
        } else if (desktop.isThere()) {
            desktop.open(address).ifPresent(weave::complain);
        }
        return ExitStatus.OK;
    }

    /** Browsers do not reach unix sockets, but status is served at a port of this host. */
    private HttpAddress.Tcp find() throws IOException {
        HttpAddress address = weave.address();
        BareHttp.Reply reply = weave.client().file(ICON);
        if (!reply.isSuccess()) {
            throw new CommandException(
                    "weaved does not serve the live page at "
                            + address
                            + "; start it with --page=loopback, or with --page=everywhere for a"
                            + " non-loopback address");
        }
        if (address instanceof HttpAddress.Tcp tcp) {
            return tcp;
        }
        weave.complain(
                "browsers cannot open "
                        + address
                        + "; the page is at this URL unless weaved has another --status-addr:");
        return (HttpAddress.Tcp) HttpAddress.parse(STATUS_ADDRESS);
    }
}
