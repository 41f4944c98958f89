package weave.tools.support.http;

import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.channel.unix.Socket;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;
import weave.gossip.mesh.NettyTrouble;
import weave.tools.support.FileTrouble;

/**
 * The file of a unix socket that this daemon has bound.
 *
 * @param key distinguishes it from a later file at that path
 */
public record SocketFile(Path path, Object key) {
    /** A socket that listens, by its file descriptor. */
    public record Listening(SocketFile file, int descriptor) {}

    /** The file that is at this path now. */
    public static SocketFile at(Path path) throws IOException {
        return new SocketFile(path, attributes(path).fileKey());
    }

    /**
     * Listens at {@code path}; makes its folder if {@code access} says so.
     *
     * @throws IOException if it is somebody else's, or impossible; the message is one line
     */
    public static Listening listen(Path path, Access access) throws IOException {
        try {
            makeRoom(path, access);
            return open(path, access);
        } catch (UserPrincipalNotFoundException e) {
            throw refused(path, "there is no group " + access.group().orElse(""), e);
        } catch (NativeIoException e) {
            throw refused(path, NettyTrouble.text(e), e);
        } catch (IOException e) {
            throw refused(path, FileTrouble.reason(e), e);
        }
    }

    /**
     * Makes the folder if {@code access} says so, and removes the file of a daemon that was killed.
     *
     * @throws IOException if there is something else
     */
    public static void makeRoom(Path path, Access access) throws IOException {
        if (access.folderMode().isPresent()) {
            Files.createDirectories(
                    path.getParent(),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(access.folderMode().get())));
        }
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            requireStale(path);
            Files.delete(path);
        }
    }

    /** Nobody can connect before the file is only for those who may. */
    private static Listening open(Path path, Access access) throws IOException {
        Socket socket = Socket.newSocketDomain();
        Optional<SocketFile> bound = Optional.empty();
        try {
            socket.bind(new DomainSocketAddress(path.toString()));
            bound = Optional.of(at(path));
            PosixFileAttributeView file =
                    Files.getFileAttributeView(path, PosixFileAttributeView.class);
            if (access.group().isPresent()) {
                file.setGroup(
                        path.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByGroupName(access.group().get()));
            }
            file.setPermissions(PosixFilePermissions.fromString(access.mode()));
            socket.listen(NetUtil.SOMAXCONN);
            return new Listening(bound.get(), socket.intValue());
        } catch (IOException e) {
            socket.close();
            bound.ifPresent(SocketFile::remove);
            throw e;
        }
    }

    /** Whether no other file has taken its place. */
    public boolean isCurrent() throws IOException {
        return equals(at(path));
    }

    /** Unless another one has taken its place. */
    public void remove() {
        try {
            if (isCurrent()) {
                Files.delete(path);
            }
        } catch (IOException _) {
            // It is gone, or the next start replaces it.
        }
    }

    /** A socket file outlives a daemon that was killed; one that still answers is another's. */
    private static void requireStale(Path path) throws IOException {
        if (!attributes(path).isOther()) {
            throw new IOException("a file that is no socket");
        }
        if (isInUse(path)) {
            throw new IOException("another daemon answers on it");
        }
    }

    /** Whether a process listens at this path. */
    public static boolean isInUse(Path path) {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (ConnectException _) {
            return false;
        } catch (IOException _) {
            // One that is too busy to take us is alive, too.
            return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static BasicFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private static IOException refused(Path path, String reason, IOException cause) {
        return new IOException("cannot listen at " + path + ": " + reason, cause);
    }
}
