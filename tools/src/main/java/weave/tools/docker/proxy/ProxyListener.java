package weave.tools.docker.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.Access;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.SocketFile;

/** A listening unix or TCP socket of the proxy. */
final class ProxyListener implements AutoCloseable {
    private static final Path OWN_FOLDER = Path.of("/run/weave");
    private static final int BACKLOG = 4_096;
    private static final int ROOT = 0;
    private static final String GROUP = "unix:gid";
    private static final Set<PosixFilePermission> OWNER_AND_GROUP =
            PosixFilePermissions.fromString("rw-rw----");
    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");

    private final HttpAddress address;
    private final ServerSocketChannel listener;

    /** Empty for TCP. */
    private final Optional<SocketFile> file;

    /** The group and mode of the socket file; empty for TCP. */
    private volatile Optional<Permissions> permissions;

    /** Which users may connect to a socket file, besides its owner. */
    private record Permissions(int group, Set<PosixFilePermission> mode) {
        static Optional<Permissions> of(HttpAddress address) {
            try {
                return address instanceof HttpAddress.Unix(Path path)
                        ? Optional.of(
                                new Permissions(
                                        (Integer) Files.getAttribute(path, GROUP),
                                        Files.getPosixFilePermissions(path)))
                        : Optional.empty();
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        boolean include(Permissions other) {
            if (mode.contains(PosixFilePermission.OTHERS_WRITE)) {
                return true;
            }
            boolean admitsGroup =
                    other.group != ROOT && other.mode.contains(PosixFilePermission.GROUP_WRITE);
            return !other.mode.contains(PosixFilePermission.OTHERS_WRITE)
                    && (!admitsGroup
                            || (group == other.group
                                    && mode.contains(PosixFilePermission.GROUP_WRITE)));
        }
    }

    private ProxyListener(
            HttpAddress address, ServerSocketChannel listener, Optional<SocketFile> file) {
        this.address = address;
        this.listener = listener;
        this.file = file;
        this.permissions = Permissions.of(address);
    }

    /**
     * Starts listening.
     *
     * @param docker its socket file determines who may connect, because API access equals root
     * @throws IOException if the address cannot be bound; the message is one line that names it
     */
    static ProxyListener open(HttpAddress address, HttpAddress docker) throws IOException {
        try {
            return switch (address) {
                case HttpAddress.Unix unix -> openFile(unix, docker);
                case HttpAddress.Tcp tcp -> {
                    ServerSocketChannel listener = ServerSocketChannel.open();
                    try {
                        listener.bind(tcp.address(), BACKLOG);
                    } catch (IOException e) {
                        listener.close();
                        throw e;
                    }
                    yield new ProxyListener(
                            new HttpAddress.Tcp((InetSocketAddress) listener.getLocalAddress()),
                            listener,
                            Optional.empty());
                }
                case HttpAddress.Off _ -> throw new IllegalArgumentException("no address");
            };
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen at " + text(address) + ": " + FileTrouble.reason(e), e);
        }
    }

    /** Binds in a private directory, and moves the socket into place once its mode is set. */
    private static ProxyListener openFile(HttpAddress.Unix address, HttpAddress docker)
            throws IOException {
        Path path = address.path();
        SocketFile.makeRoom(path, Access.OWNER.withFolder("rwxr-xr-x"));
        if (path.getParent().toRealPath().equals(OWN_FOLDER)) {
            makeTraversable(OWN_FOLDER);
        }
        Path hidden = path.resolveSibling("." + ProcessHandle.current().pid() % 1_000);
        Path made = hidden.resolve("s");
        // A process with the same number may have been killed at this point.
        Files.deleteIfExists(made);
        Files.deleteIfExists(hidden);
        Files.createDirectory(
                hidden,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(made), BACKLOG);
            copyPermissions(made, docker);
            Files.move(made, path, StandardCopyOption.ATOMIC_MOVE);
            return new ProxyListener(address, listener, Optional.of(SocketFile.at(path)));
        } catch (IOException e) {
            listener.close();
            throw e;
        } finally {
            Files.deleteIfExists(made);
            Files.delete(hidden);
        }
    }

    /** The directory may be root-only. The daemon's other sockets in it have their own modes. */
    private static void makeTraversable(Path folder) throws IOException {
        Set<PosixFilePermission> permissions =
                EnumSet.copyOf(Files.getPosixFilePermissions(folder));
        boolean isNarrow = permissions.add(PosixFilePermission.GROUP_EXECUTE);
        isNarrow |= permissions.add(PosixFilePermission.OTHERS_EXECUTE);
        if (isNarrow) {
            Files.setPosixFilePermissions(folder, permissions);
        }
    }

    private static void copyPermissions(Path made, HttpAddress docker) throws IOException {
        if (docker instanceof HttpAddress.Unix(Path socket)) {
            try {
                Files.setAttribute(made, GROUP, Files.getAttribute(socket, GROUP));
                Files.setPosixFilePermissions(made, Files.getPosixFilePermissions(socket));
                return;
            } catch (FileSystemException _) {
                // Docker has not started, so its group is not known yet.
            }
            Files.setPosixFilePermissions(made, OWNER_ONLY);
            return;
        }
        try {
            Object group =
                    made.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByGroupName("docker");
            Files.setAttribute(made, "posix:group", group);
        } catch (IOException _) {
            // No such group: only root can connect.
        }
        Files.setPosixFilePermissions(made, OWNER_AND_GROUP);
    }

    /**
     * Gives the socket file the group and mode that Docker's has now: Docker may have started after
     * the proxy, or again with another {@code --group}.
     *
     * @return whether Docker's socket exists and this one already matched it; true for TCP
     */
    synchronized boolean follow(HttpAddress docker) {
        Optional<Permissions> wanted = Permissions.of(docker);
        boolean isSettled = isTcp() || wanted.equals(permissions);
        try {
            if (address instanceof HttpAddress.Unix(Path path)
                    && wanted.isPresent()
                    && !wanted.equals(permissions)
                    && file.orElseThrow().isCurrent()) {
                Files.setPosixFilePermissions(path, OWNER_ONLY);
                copyPermissions(path, docker);
                permissions = Permissions.of(address);
            }
        } catch (IOException _) {
            // Clients that Docker would refuse are refused by their admission.
        }
        return isSettled || !(docker instanceof HttpAddress.Unix);
    }

    /** The terms for a client of the socket file that has just been accepted. */
    Admission admission(HttpAddress docker) {
        Optional<Permissions> granted = permissions;
        follow(docker);
        return new Admission(
                Optional.empty(),
                () ->
                        Permissions.of(docker)
                                .flatMap(now -> granted.map(now::include))
                                .orElse(true));
    }

    /** Waits for a client. */
    SocketChannel accept() throws IOException {
        SocketChannel client = listener.accept();
        if (address instanceof HttpAddress.Tcp) {
            SocketStream.configureTcp(client);
        }
        return client;
    }

    boolean isOpen() {
        return listener.isOpen();
    }

    boolean isTcp() {
        return address instanceof HttpAddress.Tcp;
    }

    /** In the format of {@code DOCKER_HOST}. */
    @Override
    public String toString() {
        return text(address);
    }

    private static String text(HttpAddress address) {
        return (address instanceof HttpAddress.Unix ? "unix://" : "tcp://") + address;
    }

    /** Removes the socket file, unless it has been replaced. */
    @Override
    public void close() {
        file.ifPresent(SocketFile::remove);
        try {
            listener.close();
        } catch (IOException _) {
            // The socket is unusable either way.
        }
    }
}
