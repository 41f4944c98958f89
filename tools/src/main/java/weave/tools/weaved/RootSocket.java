package weave.tools.weaved;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.Access;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.HttpServer;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/**
 * Refers a client on TCP to a unix socket, where it can show that it is root. That is the control
 * socket; a daemon without one opens a socket at the first request, beside its state or in /run.
 */
final class RootSocket implements AutoCloseable {
    private static final String ROUTE = "/members/socket";

    /** The socket, after {@code --db-prefix}. */
    static final String FILE = "root.sock";

    private final NodeConfig config;
    private final NettyControlLoop loop;
    private final ReadOnlyApi api;
    private final Routes served;
    private Optional<HttpServer> server = Optional.empty();
    private Optional<Path> path;
    private boolean isClosed;

    RootSocket(
            NodeConfig config,
            NettyControlLoop loop,
            ReadOnlyApi api,
            Routes served,
            Optional<Path> controlSocket) {
        this.config = config;
        this.loop = loop;
        this.api = api;
        this.served = api.forSocket(served);
        this.path = controlSocket;
    }

    /**
     * @param worker runs blocking jobs
     */
    void addTo(Routes tcp, Executor worker) {
        tcp.add("GET", ROUTE, _ -> CompletableFuture.supplyAsync(this::refer, worker));
    }

    private synchronized Response refer() {
        try {
            if (path.isEmpty()) {
                open();
            }
            return api.referralForRoot(path.orElseThrow());
        } catch (IOException e) {
            return Response.refusal(
                    Response.SERVICE_UNAVAILABLE,
                    "weaved " + e.getMessage() + "; start it with --control-socket=<path>");
        }
    }

    private void open() throws IOException {
        if (isClosed) {
            throw new IOException("is stopping");
        }
        // The path is sent in a header, and clients trust it outside /run only if root owns it.
        String besideState = Path.of(config.databasePrefix() + FILE).toAbsolutePath().toString();
        if (besideState.matches("[ -~]{1," + HttpAddress.UNIX_PATH_LENGTH_MAX + "}")
                && System.getProperty("user.name").equals("root")) {
            try {
                listen(Path.of(besideState));
                return;
            } catch (IOException _) {
                // The disk is full or read-only, or has no sockets.
            }
        }
        listen(ControlSocket.defaultPath("root", config.bridge()));
    }

    private void listen(Path socket) throws IOException {
        Access access = Access.OWNER.withFolder("rwxr-xr-x");
        server =
                Optional.of(
                        HttpServer.listen(
                                loop.eventLoop(), new HttpAddress.Unix(socket), access, served));
        path = Optional.of(socket);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        server.ifPresent(HttpServer::close);
    }
}
