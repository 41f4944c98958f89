package weave.tools.cli.client;

import java.io.IOException;
import java.util.Optional;
import weave.tools.support.TerminalText;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** Calls {@code /members/departure}, which whoever may reset the host may use. */
public final class DepartureClient {
    private final DaemonHttp http;

    public DepartureClient(HttpAddress address) {
        http = new DaemonHttp(address, WeaveClient.TIMEOUT);
    }

    /** Present if a reset would leave the network without an administrator. */
    public Optional<String> warning() throws IOException {
        return lineOf(http.get("/members/departure"));
    }

    /** Tells the members that this host leaves; returns a line if none could be told. */
    public Optional<String> announce() throws IOException {
        return lineOf(http.post("/members/departure", new Form()));
    }

    /** An older daemon lacks the route. */
    private static Optional<String> lineOf(Reply reply) {
        return Optional.of(TerminalText.oneLine(reply.body().strip()))
                .filter(line -> reply.isSuccess() && !line.isEmpty());
    }
}
