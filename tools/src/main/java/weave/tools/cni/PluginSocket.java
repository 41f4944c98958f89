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
import weave.tools.host.FileTrouble;
import weave.tools.support.http.Access;
import weave.tools.support.http.SocketFile;

/** Where the plugins ask, each call on a thread of its own. Only root can open it. */
final class PluginSocket implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /** Further plugins wait until the kernel has them let in. */
    private static final int CALLS_MAX = 128;

    private static final int WAITING_MAX = 4_096;
    private static final long AFTER_TROUBLE_NANOS = 100_000_000;

    /** Threads that wait a while for the next call: starting one takes longer than most steps. */
    private final ExecutorService workers =
            Executors.newCachedThreadPool(work -> Namespace.visitor("weave-cni", work));

    private final Semaphore places = new Semaphore(CALLS_MAX);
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
     * Begins to answer.
     *
     * @param calls answers one on the calling thread
     * @throws IOException if the socket cannot be had; the message is one line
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
            listener.bind(UnixDomainSocketAddress.of(path), WAITING_MAX);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Answers calls until another thread waits for the next one. */
    private void serve() {
        boolean isFollowed = false;
        while (!isFollowed && listener.isOpen()) {
            places.acquireUninterruptibly();
            try (PluginCall call = new PluginCall(listener.accept())) {
                isFollowed = hasAnotherWait();
                open.add(call);
                calls.accept(call);
                open.remove(call);
            } catch (ClosedChannelException end) {
                LOG.log(Level.DEBUG, "no plugin is let in any more");
            } catch (IOException trouble) {
                LOG.log(Level.WARNING, "no plugin can ask: " + trouble.getMessage());
                LockSupport.parkNanos(AFTER_TROUBLE_NANOS);
            } finally {
                places.release();
            }
        }
    }

    /** False if the host lets us have no further thread; then the caller goes on alone. */
    private boolean hasAnotherWait() {
        try {
            workers.execute(this::serve);
            return true;
        } catch (OutOfMemoryError full) {
            LOG.log(Level.WARNING, "plugins wait for each other: " + full.getMessage());
            return false;
        }
    }

    /** Lets those go who have asked nothing since the last time: others wait for their places. */
    void hurry() {
        open.forEach(PluginCall::hurry);
    }

    /** Who has no answer yet gets none, and what was done for them is undone. */
    @Override
    public void close() {
        try {
            // Before another daemon could put its own there.
            Files.deleteIfExists(path);
            listener.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "{0} stays: {1}", path, e.getMessage());
        }
        open.forEach(PluginCall::close);
    }
}
