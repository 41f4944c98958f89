package weave.tools.cli.client;

import java.io.IOException;
import java.net.BindException;
import java.net.SocketException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.support.TerminalText;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.ControlRedirect;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.Response;

/** HTTP to the daemon. A request that a read-only listener refuses goes to the control socket. */
final class DaemonHttp {
    private static final int FORBIDDEN = 403;

    private final HttpAddress address;
    private final Duration timeout;
    private final BareHttp http;

    DaemonHttp(HttpAddress address, Duration timeout) {
        this.address = address;
        this.timeout = timeout;
        this.http = new BareHttp(address, timeout);
    }

    Reply get(String path) throws IOException {
        return exchange("GET", path, "");
    }

    Reply post(String path, Form form) throws IOException {
        return exchange("POST", path, form.body());
    }

    /**
     * @throws ControlDeniedException if the request needs a socket that we cannot use
     */
    Reply exchange(String method, String path, String form) throws IOException {
        Reply reply = send(method, path, form);
        Optional<ControlRedirect> redirect = ControlRedirect.in(reply.status(), reply::header);
        return redirect.isEmpty() ? reply : verified(redirect.get()).send(method, path, form);
    }

    /**
     * The same daemon on its unix socket, for requests that must not travel over TCP.
     *
     * @param referral the route that names the socket
     * @throws ControlDeniedException if there is none that we can use
     */
    DaemonHttp onSocket(String referral) throws IOException {
        if (address instanceof HttpAddress.Unix) {
            return this;
        }
        Reply reply = send("GET", referral, "");
        Optional<ControlRedirect> redirect = ControlRedirect.in(reply.status(), reply::header);
        if (redirect.isEmpty()) {
            throw new ControlDeniedException(
                    reply.status() == Response.NOT_FOUND
                            ? "the running weaved is too old for this command; restart or upgrade"
                                    + " it"
                            : TerminalText.oneLine(reply.body().strip()),
                    null);
        }
        try {
            if (isTrusted(redirect.get().socket())) {
                return verified(redirect.get());
            }
        } catch (FileSystemException | ControlDeniedException _) {
            // Reported below.
        }
        throw new ControlDeniedException(
                "this command does not work over TCP, and weaved at "
                        + address
                        + " has no socket here: run it as root on the daemon's host or in its"
                        + " container",
                null);
    }

    /** Any local user could be listening on the TCP port while the daemon is down. */
    private static boolean isTrusted(Path socket) throws IOException {
        return ServiceRecord.FILE.getParent().equals(socket.getParent())
                || Files.getAttribute(socket, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0);
    }

    /** Reads a stream line by line, and returns the response's status. */
    int follow(String path, Consumer<String> lines) throws IOException {
        int status;
        try {
            status = http.follow(path, () -> {}, lines);
        } catch (BindException e) {
            throw explained(e);
        }
        if (status != FORBIDDEN) {
            return status;
        }
        Reply refusal = send("GET", path, "");
        Optional<ControlRedirect> redirect = ControlRedirect.in(refusal.status(), refusal::header);
        return redirect.isEmpty()
                ? status
                : verified(redirect.get()).http.follow(path, () -> {}, lines);
    }

    private Reply send(String method, String path, String form) throws IOException {
        try {
            return http.exchange(method, path, form);
        } catch (BindException e) {
            throw explained(e);
        }
    }

    /** The JDK reports EACCES from connect(2) as a BindException. */
    private IOException explained(BindException e) {
        if (address instanceof HttpAddress.Unix(Path socket)) {
            return new ControlDeniedException(
                    "permission denied for "
                            + socket
                            + ": run the command as root"
                            + (isOwnerOnly(socket) ? "" : " or as a member of the group weave"),
                    e);
        }
        return e;
    }

    private static boolean isOwnerOnly(Path socket) {
        try {
            return Files.getPosixFilePermissions(socket).stream()
                    .allMatch(permission -> permission.name().startsWith("OWNER"));
        } catch (IOException _) {
            return true;
        }
    }

    /** A remote daemon names a path that is a local daemon's here, so the instance must match. */
    private DaemonHttp verified(ControlRedirect redirect) throws IOException {
        DaemonHttp socket = new DaemonHttp(new HttpAddress.Unix(redirect.socket()), timeout);
        SocketException unreachable = null;
        try {
            Reply instance = socket.send("GET", "/instance", "");
            if (instance.isSuccess() && instance.body().equals(redirect.instance())) {
                return socket;
            }
        } catch (SocketException e) {
            unreachable = e;
        }
        throw new ControlDeniedException(
                "weaved at "
                        + address
                        + " is read-only, and its control socket "
                        + redirect.socket()
                        + " is not reachable from here: run the command on its host or in its"
                        + " container",
                unreachable);
    }
}
