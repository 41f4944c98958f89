package weave.tools.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** Calls the routes under {@code /members/join}, on the daemon's unix socket. */
public final class JoinClient {
    private final DaemonHttp http;

    /**
     * How far the daemon has come.
     *
     * @param isClone whether another running host has its peer name
     * @param isSoleFounder whether it has founded a network that has no other member
     * @param isListed whether its log has it as a member, so that it has been connected, and no
     *     peer has refused it
     * @param isConnected whether it is listed, and frames reach a member
     * @param errors why the first few targets are not connected
     */
    public record Progress(
            boolean isClone,
            boolean isSoleFounder,
            boolean hasMemberNeighbour,
            boolean isListed,
            boolean isConnected,
            boolean awaitsRing,
            boolean hasRingConflict,
            List<String> errors) {
        /** Reads a successful response to {@link JoinClient#progress}. */
        public static Progress of(String body) throws IOException {
            Json json = new Json(JsonReader.values(body).getFirst());
            return new Progress(
                    json.field("IsClone").isTrue(),
                    json.field("IsSoleFounder").isTrue(),
                    json.field("HasMemberNeighbour").isTrue(),
                    json.field("IsListed").isTrue(),
                    json.field("IsConnected").isTrue(),
                    json.field("AwaitsRing").isTrue(),
                    json.field("HasRingConflict").isTrue(),
                    json.field("Errors").list(Json::text));
        }
    }

    public JoinClient(HttpAddress address) throws IOException {
        http = new DaemonHttp(address, WeaveClient.TIMEOUT).onSocket("/members/socket");
    }

    public Reply progress() throws IOException {
        return http.get("/members/join");
    }

    /**
     * Checks the host against the issuer's facts, and holds allocations back. The response has the
     * offer for the issuer.
     */
    public Reply prepare(PeerName issuer, Map<String, String> facts) throws IOException {
        return http.post("/members/join/prepare", form(facts).add("issuer", issuer));
    }

    public Reply cancel() throws IOException {
        return http.post("/members/join/cancel", new Form());
    }

    /** Makes the issuer a direct peer, and lets allocations continue. */
    public Reply complete(String address, Map<String, String> facts) throws IOException {
        return http.post("/members/join/complete", form(facts).add("address", address));
    }

    private static Form form(Map<String, String> facts) {
        Form form = new Form();
        facts.forEach((name, value) -> form.add("fact", name + "=" + value));
        return form;
    }
}
