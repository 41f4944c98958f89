package weave.tools.cli.client;

import java.io.IOException;
import java.util.Optional;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** The requests of {@code --probe}. Throws an {@link IOException} if no daemon answers. */
public final class ProbeClient {
    private final DaemonHttp http;

    public ProbeClient(HttpAddress address) {
        http = new DaemonHttp(address, WeaveClient.TIMEOUT);
    }

    /** The host and the addresses of a peer or container. */
    public Reply locate(String place) throws IOException {
        return http.get("/probe/place" + new Form().add("place", place).query());
    }

    /** Passes a request to another host's daemon, and returns its response. */
    public Reply ask(String peer, String request) throws IOException {
        return http.post("/probe/peer", new Form().add("peer", peer).add("request", request));
    }

    /**
     * The explanation, if a network policy blocks a connection.
     *
     * @param port such as {@code udp/53}; empty for ICMP
     */
    public Optional<String> denial(String from, String to, String port) throws IOException {
        Reply reply = http.get(WeaveClient.explainTarget(from, to, port, /* isJson= */ true));
        if (!reply.isSuccess()) {
            return Optional.empty();
        }
        Json verdict = new Json(JsonReader.values(reply.body()).getFirst());
        boolean isBlocked =
                verdict.field("outcome").text().equals("blocked")
                        || (port.isEmpty()
                                && !verdict.field("ports").isNull()
                                && verdict.field("icmp").isNull());
        return isBlocked ? Optional.of(verdict.field("text").text()) : Optional.empty();
    }
}
