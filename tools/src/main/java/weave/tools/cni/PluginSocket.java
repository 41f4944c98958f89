package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import weave.kernel.link.Namespace;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.Access;
import weave.tools.support.http.SocketFile;

/** The plugins' unix socket, which only root can open. Each call runs on its own thread. */
final class PluginSocket implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /** Further connections wait in the listen backlog. */
    private static final int CALLS_MAX = 128;

    private static final int BACKLOG = 4_096;
    private static final long RETRY_DELAY_NANOS = 100_000_000;

    /** Cached, because starting a thread takes longer than most steps of a call. */
    private final ExecutorService workers =
            Executors.newCachedThreadPool(work -> Namespace.visitor("weave-cni", work));

    private final Semaphore permits = new Semaphore(CALLS_MAX);
    private final Set<PluginCall> open = ConcurrentHashMap.newKeySet();
    private final Path path;
    private final Consumer<PluginCall> calls;
    private final ServerSocketChannel listener;

    private PluginSocket(Path path, Consumer<PluginCall> calls, ServerSocketChannel listener) {
        this.path = path;
        this.calls = calls;
        this.listener = listener;
    }

    /**
     * Starts listening.
     *
     * @param calls handles a call on the calling thread
     * @throws IOException if the socket cannot be opened; the message is one line
     */
    static PluginSocket listen(Path path, Consumer<PluginCall> calls) throws IOException {
        try {
            SocketFile.makeRoom(path, Access.OWNER.withFolder("rwx------"));
            PluginSocket socket = new PluginSocket(path, calls, opened(path));
            socket.workers.execute(socket::serve);
            return socket;
        } catch (IOException e) {
            throw new IOException("cannot listen at " + path + ": " + FileTrouble.reason(e), e);
        }
    }

    private static ServerSocketChannel opened(Path path) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(path), BACKLOG);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Accepts and handles calls until another thread has taken over accepting. */
    private void serve() {
        boolean hasSuccessor = false;
        while (!hasSuccessor && listener.isOpen()) {
            permits.acquireUninterruptibly();
            try (PluginCall call = new PluginCall(listener.accept())) {
                hasSuccessor = startSuccessor();
                open.add(call);
                calls.accept(call);
                open.remove(call);
            } catch (ClosedChannelException end) {
                LOG.log(Level.DEBUG, "the plugin socket is closed");
            } catch (IOException e) {
                LOG.log(Level.WARNING, "cannot accept a plugin's call: " + e.getMessage());
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            } finally {
                permits.release();
            }
        }
    }

    /** Returns false if no thread can be started; the caller then accepts the next call too. */
    private boolean startSuccessor() {
        try {
            workers.execute(this::serve);
            return true;
        } catch (OutOfMemoryError full) {
            LOG.log(Level.WARNING, "handling plugin calls serially: " + full.getMessage());
            return false;
        }
    }

    /** Closes connections that have sent no request since the last call, to free their permits. */
    void closeIdleCalls() {
        open.forEach(PluginCall::hurry);
    }

    /** Calls in progress get no response, and are rolled back. */
    @Override
    public void close() {
        try {
            // First, or it could delete the next daemon's socket.
            Files.deleteIfExists(path);
            listener.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot remove {0}: {1}", path, e.getMessage());
        }
        open.forEach(PluginCall::close);
    }
}
