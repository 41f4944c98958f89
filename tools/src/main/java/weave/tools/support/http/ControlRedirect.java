package weave.tools.support.http;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The refusal of a read-only TCP listener, which tells clients where the request is accepted.
 *
 * @param socket the control socket, on the daemon's host
 * @param instance the response to {@code GET /instance} there. A client compares it, because on the
 *     client's host the same path may belong to another daemon
 */
public record ControlRedirect(Path socket, String instance) {
    private static final String SOCKET = "weave-control-socket";
    private static final String INSTANCE = "weave-instance";

    /** The redirect in a response, if it has one. */
    public static Optional<ControlRedirect> in(
            int status, Function<String, Optional<String>> header) {
        if (status != Response.FORBIDDEN) {
            return Optional.empty();
        }
        return header.apply(SOCKET)
                .filter(path -> path.matches("/[ -~]+"))
                .flatMap(path ->
                        header.apply(INSTANCE).map(id -> new ControlRedirect(Path.of(path), id)));
    }

    /** The 403 response that carries it. */
    public Response refusal() {
        return refusal(
                "this address is read-only (--http-read-only): as root or a member of the"
                        + " group weave, use the weave command or curl --unix-socket "
                        + socket);
    }

    /** The same with another reason. */
    public Response refusal(String reason) {
        return Response.refusal(Response.FORBIDDEN, reason)
                .with(SOCKET, socket.toString())
                .with(INSTANCE, instance);
    }
}
