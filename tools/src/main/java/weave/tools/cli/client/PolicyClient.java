package weave.tools.cli.client;

import java.io.IOException;
import java.util.Optional;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** Calls the routes of the network's policy. Changes go only to the daemon's unix socket. */
public final class PolicyClient {
    private final DaemonHttp http;

    public PolicyClient(HttpAddress address) {
        http = new DaemonHttp(address, WeaveClient.TIMEOUT);
    }

    /** The table of the members' versions; 404 on a host that is no member. */
    public Reply members() throws IOException {
        return http.get("/policy/members");
    }

    /** The members' groups as JSON; 404 likewise. Any user may call it. */
    public Reply groups() throws IOException {
        return http.get("/policy/groups");
    }

    /**
     * The content of a version, by default the newest, as zlib in base64. The response is a {@link
     * MembersClient.Outcome}, as for all methods below.
     */
    public Reply content(Optional<Long> version) throws IOException {
        return http.get("/policy/network" + form(version).query());
    }

    /** The table of the versions that are kept. */
    public Reply versions() throws IOException {
        return http.get("/policy/versions");
    }

    /** Takes the form of {@link #content}. */
    public Reply apply(String content) throws IOException {
        return asRoot().exchange("POST", "/policy/network", content);
    }

    public Reply rollback(Optional<Long> version) throws IOException {
        return asRoot().post("/policy/rollback", form(version));
    }

    private DaemonHttp asRoot() throws IOException {
        return http.onSocket("/members/socket");
    }

    private static Form form(Optional<Long> version) {
        return new Form().all("version", version.map(Object::toString).stream().toList());
    }
}
