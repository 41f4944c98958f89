package weave.tools.handover;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.support.http.Access;
import weave.tools.support.http.SocketFile;

/** The socket at which a daemon waits for its successor. Only the daemon's own user may connect. */
public final class HandoverListener implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Path DIRECTORY = Path.of("/run/weave");

    /** Room for the address that accept(2) returns. */
    private static final int ADDRESS_LENGTH = 128;

    private final SocketFile file;
    private final Socket socket;
    private final int owner;
    private final CompletableFuture<Successor> successor = new CompletableFuture<>();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("weaved-handover").unstarted(this::serve);
    private volatile boolean isClosed;

    private HandoverListener(SocketFile.Listening listening) throws IOException {
        file = listening.file();
        socket = new Socket(listening.descriptor());
        owner = ownerOf(file.path());
    }

    /**
     * One daemon runs per bridge and network namespace, so the two make the name unique.
     *
     * @param isPod pods have their own socket, so that none takes over from a service of the host
     */
    public static Path path(String bridge, boolean isPod) {
        String name = bridge.replaceAll("[^!-~]", "_") + "@" + ServiceRecord.namespaceOf("self");
        return DIRECTORY.resolve((isPod ? "pod-handover-" : "handover-") + name + ".sock");
    }

    /**
     * @throws IOException if the socket cannot be opened; the message is one line
     */
    public static HandoverListener open(Path path) throws IOException {
        // Loads Netty's native library, which its sockets need.
        Epoll.ensureAvailability();
        HandoverListener listener =
                new HandoverListener(SocketFile.listen(path, Access.OWNER.withFolder("rwxr-xr-x")));
        listener.thread.start();
        return listener;
    }

    /** Completes with the first valid request. Later ones end when the listener is closed. */
    public CompletableFuture<Successor> successor() {
        return successor;
    }

    static int ownerOf(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }

    private void serve() {
        try {
            while (!isClosed && !successor.isDone()) {
                int fd =
                        MessageSocket.awaitReadable(socket.intValue(), -1) && !isClosed
                                ? socket.accept(new byte[ADDRESS_LENGTH])
                                : -1;
                if (fd >= 0) {
                    request(new MessageSocket(fd)).ifPresent(successor::complete);
                }
            }
        } catch (IOException e) {
            if (!isClosed) {
                LOG.log(Level.WARNING, "cannot accept a handover any more: " + e.getMessage());
            }
        }
    }

    private Optional<Successor> request(MessageSocket connection) {
        try {
            if (connection.peerUid() != owner) {
                throw new IOException("it runs as user " + connection.peerUid());
            }
            return Optional.of(Successor.read(connection));
        } catch (EOFException probe) {
            LOG.log(Level.DEBUG, "a process has probed the handover socket");
        } catch (IOException e) {
            LOG.log(Level.WARNING, "refused a handover to another process: " + e.getMessage());
        }
        connection.close();
        return Optional.empty();
    }

    /** Removes the socket. A successor that has made its request stays connected. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        file.remove();
        try {
            // Wakes the thread, which must be done with the descriptor before it is closed.
            socket.shutdown();
            thread.join();
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot close the handover socket: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
