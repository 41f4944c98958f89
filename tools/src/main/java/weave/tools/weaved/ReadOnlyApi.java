package weave.tools.weaved;

import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import weave.tools.support.http.ControlRedirect;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** Splits the API between a read-only TCP listener and the control socket. */
public final class ReadOnlyApi {
    /**
     * The GET routes that any local user may call, beside those of {@code --status-addr}. A new
     * route is restricted until it is listed here. Left out on purpose: {@code /ring} starts an
     * election, {@code /ipam/check} queries every peer and blocks a repair, {@code /ident} looks up
     * any Docker container, and {@code /policy/log} shows the traffic of containers.
     */
    private static final Set<String> PUBLIC =
            Set.of(
                    "/dns-address",
                    "/dns-address-port",
                    "/dns-gateway",
                    "/domain",
                    "/ip",
                    "/ip/{id}",
                    "/ip/{id}/{ip}/{prefixlen}",
                    "/ipinfo/defaultsubnet",
                    "/ipinfo/tracker",
                    "/name",
                    "/password",
                    "/policy",
                    "/policy/explain",
                    "/policy/groups",
                    "/policy/hosts",
                    "/proxyaddrs",
                    "/ps",
                    "/trace");

    private final String instance = UUID.randomUUID().toString();

    /** The routes of the control socket: all, and one that identifies this daemon. */
    public Routes forSocket(Routes all) {
        Response identity = Response.text(Response.OK, instance);
        return new Routes(all)
                .add("GET", "/instance", _ -> CompletableFuture.completedStage(identity));
    }

    /**
     * The routes of the TCP listener.
     *
     * @param status the routes of {@code --status-addr}, which only read
     * @param socket where refused requests are accepted
     */
    public Routes forTcp(Routes all, Routes status, Path socket) {
        Response refusal = new ControlRedirect(socket, instance).refusal();
        Routes tcp =
                all.restricted(
                        (method, path) ->
                                method.equals("GET")
                                        && (PUBLIC.contains(path) || status.has(method, path)),
                        refusal);
        if (all.has("GET", "/ps")) {
            tcp.add(
                    "GET",
                    "/ps",
                    request ->
                            namesPath(request)
                                    ? CompletableFuture.completedStage(refusal)
                                    : all.answer(request));
        }
        return tcp;
    }

    /** Sends a client of the routes for root to a socket that serves {@link #forSocket}. */
    Response referralForRoot(Path socket) {
        return new ControlRedirect(socket, instance).refusal("as root, use the socket " + socket);
    }

    /** The response would reveal whether a file exists that only root can see. */
    private static boolean namesPath(Request request) {
        return request.all("container").stream().anyMatch(name -> name.contains("/"));
    }
}
