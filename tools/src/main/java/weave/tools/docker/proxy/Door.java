package weave.tools.docker.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.tools.host.FileTrouble;
import weave.tools.support.http.Access;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.SocketFile;

/** An address that clients connect to. */
final class Door implements AutoCloseable {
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
    private final Object fileKey;

    /** The group and mode of the socket file; empty for TCP. */
    private volatile Optional<Rights> rights;

    /** Which users may connect to a socket file, besides its owner. */
    private record Rights(int group, Set<PosixFilePermission> mode) {
        static Optional<Rights> of(HttpAddress address) {
            try {
                return address instanceof HttpAddress.Unix(Path path)
                        ? Optional.of(
                                new Rights(
                                        (Integer) Files.getAttribute(path, GROUP),
                                        Files.getPosixFilePermissions(path)))
                        : Optional.empty();
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        boolean include(Rights other) {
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

    private Door(HttpAddress address, ServerSocketChannel listener, Object fileKey) {
        this.address = address;
        this.listener = listener;
        this.fileKey = fileKey;
        this.rights = Rights.of(address);
    }

    /**
     * Opens one.
     *
     * @param docker whose socket file says who may connect: whoever may ask Docker rules the host
     * @throws IOException if the address cannot be had; the message is one line that names it
     */
    static Door open(HttpAddress address, HttpAddress docker) throws IOException {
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
                    yield new Door(
                            new HttpAddress.Tcp((InetSocketAddress) listener.getLocalAddress()),
                            listener,
                            null);
                }
                case HttpAddress.Off _ -> throw new IllegalArgumentException("no address");
            };
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen at " + text(address) + ": " + FileTrouble.reason(e), e);
        }
    }

    /** Made where nobody else looks, and put in its place when only those may connect who shall. */
    private static Door openFile(HttpAddress.Unix address, HttpAddress docker) throws IOException {
        Path path = address.path();
        SocketFile.makeRoom(path, Access.OWNER.withFolder("rwxr-xr-x"));
        if (path.getParent().toRealPath().equals(OWN_FOLDER)) {
            letThrough(OWN_FOLDER);
        }
        Path hidden = path.resolveSibling("." + ProcessHandle.current().pid() % 1_000);
        Path made = hidden.resolve("s");
        // Somebody of the same number may have been killed right here.
        Files.deleteIfExists(made);
        Files.deleteIfExists(hidden);
        Files.createDirectory(
                hidden,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(made), BACKLOG);
            admit(made, docker);
            Files.move(made, path, StandardCopyOption.ATOMIC_MOVE);
            return new Door(address, listener, key(path));
        } catch (IOException e) {
            listener.close();
            throw e;
        } finally {
            Files.deleteIfExists(made);
            Files.delete(hidden);
        }
    }

    /** The daemon's other sockets there are for root alone, and so was the folder. */
    private static void letThrough(Path folder) throws IOException {
        Set<PosixFilePermission> rights = EnumSet.copyOf(Files.getPosixFilePermissions(folder));
        boolean isNarrow = rights.add(PosixFilePermission.GROUP_EXECUTE);
        isNarrow |= rights.add(PosixFilePermission.OTHERS_EXECUTE);
        if (isNarrow) {
            Files.setPosixFilePermissions(folder, rights);
        }
    }

    private static void admit(Path made, HttpAddress docker) throws IOException {
        if (docker instanceof HttpAddress.Unix(Path socket)) {
            try {
                Map<String, Object> file = Files.readAttributes(socket, "unix:gid,permissions");
                Files.setAttribute(made, GROUP, file.get("gid"));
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
            // There is no such group: root alone.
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
        Optional<Rights> wanted = Rights.of(docker);
        boolean isSettled = isTcp() || wanted.equals(rights);
        try {
            if (address instanceof HttpAddress.Unix(Path path)
                    && wanted.isPresent()
                    && !wanted.equals(rights)
                    && key(path).equals(fileKey)) {
                Files.setPosixFilePermissions(path, OWNER_ONLY);
                admit(path, docker);
                rights = Rights.of(address);
            }
        } catch (IOException _) {
            // Clients that Docker would refuse are refused by their admission.
        }
        return isSettled || !(docker instanceof HttpAddress.Unix);
    }

    /** The terms for a client of the socket file that has just been accepted. */
    Admission admission(HttpAddress docker) {
        Optional<Rights> granted = rights;
        follow(docker);
        return new Admission(
                Optional.empty(),
                () -> Rights.of(docker).flatMap(now -> granted.map(now::include)).orElse(true));
    }

    private static Object key(Path path) throws IOException {
        return Files.readAttributes(path, "unix:ino,dev", LinkOption.NOFOLLOW_LINKS);
    }

    /** Waits for a client. */
    SocketChannel accept() throws IOException {
        SocketChannel client = listener.accept();
        if (address instanceof HttpAddress.Tcp) {
            ChannelWire.becomePrompt(client);
        }
        return client;
    }

    boolean isOpen() {
        return listener.isOpen();
    }

    boolean isTcp() {
        return address instanceof HttpAddress.Tcp;
    }

    /** As {@code DOCKER_HOST} has it. */
    @Override
    public String toString() {
        return text(address);
    }

    private static String text(HttpAddress address) {
        return (address instanceof HttpAddress.Unix ? "unix://" : "tcp://") + address;
    }

    /** Removes the file, unless another one has taken its place. */
    @Override
    public void close() {
        try {
            if (address instanceof HttpAddress.Unix(Path path) && key(path).equals(fileKey)) {
                Files.delete(path);
            }
        } catch (IOException _) {
            // It is gone, or the next start replaces it.
        }
        try {
            listener.close();
        } catch (IOException _) {
            // Then nobody can connect either.
        }
    }
}
