package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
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
final class OpenCommand implements Callable<Integer> {
    /** Where status is served, which has the page, too. */
    private static final String STATUS_ADDRESS = "127.0.0.1:6782";

    /** A file of the page. */
    private static final String ICON = "/page/icon.svg";

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    @Option(names = "--print", description = "Print the URL without opening a browser.")
    private boolean isPrinted;

    @Override
    public Integer call() throws IOException {
        Optional<HttpAddress.Tcp> found = find();
        if (found.isEmpty()) {
            return WeaveCommand.FAILED;
        }
        Desktop desktop = new Desktop(weave::variable, System.getProperty("user.name"));
        String address = Desktop.page(found.get());
        PrintWriter out = spec.commandLine().getOut();
        out.println(address);
        out.flush();
        if (isPrinted) {
            return WeaveCommand.OK;
        }
        Optional<String> forward = desktop.forward(found.get());
        if (forward.isPresent()) {
            out.println("From your own machine, forward the port, and open the address there:");
            out.println("  " + forward.get());
        } else if (desktop.isThere()) {
            desktop.open(address).ifPresent(weave::complain);
        }
        return WeaveCommand.OK;
    }

    /** Browsers do not reach unix sockets, but status is served at a port of this host. */
    private Optional<HttpAddress.Tcp> find() throws IOException {
        HttpAddress address = weave.address();
        BareHttp.Reply reply = weave.client().file(ICON);
        if (!reply.isSuccess()) {
            weave.complain(
                    "weaved does not serve the live page at "
                            + address
                            + "; start it with --page=loopback, or with --page=everywhere for a"
                            + " non-loopback address");
            return Optional.empty();
        }
        if (address instanceof HttpAddress.Tcp tcp) {
            return Optional.of(tcp);
        }
        weave.complain(
                "browsers cannot open "
                        + address
                        + "; the page is at this URL unless weaved has another --status-addr:");
        return Optional.of((HttpAddress.Tcp) HttpAddress.parse(STATUS_ADDRESS));
    }
}
