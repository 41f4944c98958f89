package weave.tools.cli.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** Calls the routes under {@code /members}. Requests go only to the daemon's unix socket. */
public final class MembersClient {
    private final DaemonHttp http;

    /**
     * What the daemon knows of its own host.
     *
     * @param network the full fingerprint; empty on a host that is no member
     * @param role such as {@code member} or {@code revoked}; empty likewise
     * @param hasFlag whether the daemon was started with {@code --identity-file}
     * @param flagsFile the file of flags with which it was started
     * @param departureFile where a reset leaves a departure; empty for an older daemon
     */
    public record Host(
            String name,
            String nickName,
            String network,
            String role,
            Path identityFile,
            boolean hasFlag,
            Optional<Path> flagsFile,
            Optional<Path> departureFile) {
        /** Reads a successful response to {@link MembersClient#host}. */
        public static Host of(String body) throws IOException {
            Json json = new Json(JsonReader.values(body).getFirst());
            return new Host(
                    json.field("Name").text(),
                    json.field("NickName").text(),
                    json.field("Network").text(),
                    json.field("Role").text(),
                    Path.of(json.field("IdentityFile").text()),
                    json.field("HasFlag").isTrue(),
                    pathIn(json.field("FlagsFile")),
                    pathIn(json.field("DepartureFile")));
        }

        private static Optional<Path> pathIn(Json field) {
            return Optional.of(field.text()).filter(text -> !text.isEmpty()).map(Path::of);
        }
    }

    /**
     * The terms of a token.
     *
     * @param absence present for ephemeral hosts
     * @param isNewNetwork whether the host first leaves its network, and founds another
     */
    public record Invitation(
            Duration lifetime,
            boolean isReusable,
            boolean isAdmin,
            List<String> addresses,
            List<String> groups,
            Optional<Duration> absence,
            boolean isNewNetwork) {}

    /**
     * The result of a change.
     *
     * @param notes lines for standard error
     * @param isStored whether the change is on disk
     */
    public record Outcome(String text, List<String> notes, boolean isStored) {
        /** Reads a successful response to a change of the log. */
        public static Outcome of(String body) throws IOException {
            Json json = new Json(JsonReader.values(body).getFirst());
            return new Outcome(
                    json.field("Text").text(),
                    json.field("Notes").list(Json::text),
                    json.field("IsStored").isTrue());
        }

        /** Leaves the text out, as it may hold a token. */
        @Override
        public String toString() {
            return "Outcome" + notes;
        }
    }

    /**
     * Finds the daemon's unix socket.
     *
     * @throws ControlDeniedException if the daemon is on another host, or the user lacks access
     */
    public MembersClient(HttpAddress address) throws IOException {
        http = new DaemonHttp(address, WeaveClient.TIMEOUT).onSocket("/members/socket");
    }

    /** The response is a {@link Host}. */
    public Reply host() throws IOException {
        return http.get("/members/identity");
    }

    /**
     * Makes the daemon a member, in place of any earlier membership.
     *
     * @param base64 of {@code HostIdentity.encode()}
     */
    public Reply install(String base64) throws IOException {
        return http.exchange("POST", "/members/identity", base64);
    }

    /** The table of members, or the same as JSON. */
    public Reply members(boolean all, boolean json) throws IOException {
        return http.get("/members" + new Form().flag("all", all).flag("json", json).query());
    }

    /** The table of the log's records, or the same as JSON. */
    public Reply records(boolean json) throws IOException {
        return http.get("/members/records" + new Form().flag("json", json).query());
    }

    /** The table of valid tokens. */
    public Reply tokens() throws IOException {
        return http.get("/members/tokens");
    }

    /** The response is an {@link Outcome}, as for all methods below. */
    public Reply invite(Invitation terms) throws IOException {
        Form form =
                new Form()
                        .add("seconds", terms.lifetime().toSeconds())
                        .flag("reusable", terms.isReusable())
                        .flag("admin", terms.isAdmin())
                        .all("address", terms.addresses())
                        .all("group", terms.groups())
                        .flag("new-network", terms.isNewNetwork());
        terms.absence().ifPresent(time -> form.add("ephemeral", time.toSeconds()));
        return http.post("/members/tokens", form);
    }

    public Reply withdraw(String id) throws IOException {
        return http.post("/members/withdraw", new Form().add("id", id));
    }

    /** The change is {@code promote} or {@code demote}. */
    public Reply changeRole(String change, String host) throws IOException {
        return http.post("/members/" + change, new Form().add("host", host));
    }

    public Reply revoke(String host, Optional<String> lastRecord) throws IOException {
        Form form = new Form().add("host", host).all("last-record", lastRecord.stream().toList());
        return http.post("/members/revoke", form);
    }
}
