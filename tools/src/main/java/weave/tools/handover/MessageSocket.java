package weave.tools.handover;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Files;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.call.Sockets;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.Iovec;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SockaddrUn;
import weave.linux.socket.SocketConstants;

/** A connected unix stream socket that carries {@link Message}s. Used by one thread at a time. */
final class MessageSocket implements AutoCloseable {
    /** {@code SCM_MAX_FD} of the kernel, so that no descriptor is ever cut off. */
    private static final int DESCRIPTORS_MAX = 253;

    /** {@code struct ucred} is three ints: process, user and group. */
    private static final int CREDENTIALS_LENGTH = 3 * Integer.BYTES;

    private final int fd;
    private boolean isClosed;

    MessageSocket(int fd) {
        this.fd = fd;
    }

    static MessageSocket connect(Path path) throws IOException {
        CallState state = new CallState();
        int type =
                SocketConstants.SOCK_STREAM
                        | SocketConstants.SOCK_CLOEXEC
                        | SocketConstants.SOCK_NONBLOCK;
        MessageSocket socket =
                new MessageSocket(check(Sockets.socket(state, SocketConstants.AF_UNIX, type, 0)));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(SockaddrUn.LAYOUT);
            int length =
                    SockaddrUn.set(address, 0, path.toString().getBytes(StandardCharsets.UTF_8));
            check(Sockets.connect(state, socket.fd, address.address(), length));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Whether a descriptor has become readable within that time. */
    static boolean awaitReadable(int fd, long millis) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(Pollfd.LAYOUT);
            Pollfd.set(entry, 0, fd, Pollfd.POLLIN);
            int ready = Polling.poll(new CallState(), entry.address(), 1, (int) millis);
            return ready != -Errno.EINTR && check(ready) > 0;
        }
    }

    /** The other end's process id; 0 if that is in another PID namespace. */
    int peerPid() throws IOException {
        return credential(0);
    }

    int peerUid() throws IOException {
        return credential(1);
    }

    private int credential(int index) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment credentials = arena.allocate(CREDENTIALS_LENGTH, Integer.BYTES);
            MemorySegment length = arena.allocateFrom(JAVA_INT, CREDENTIALS_LENGTH);
            check(
                    Sockets.getsockopt(
                            new CallState(),
                            fd,
                            SocketConstants.SOL_SOCKET,
                            SocketConstants.SO_PEERCRED,
                            credentials.address(),
                            length.address()));
            return credentials.getAtIndex(JAVA_INT, index);
        }
    }

    /** The descriptors stay the caller's. It never waits: a whole exchange fits the buffer. */
    void send(Message message) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment header = header(arena, arena.allocateFrom(JAVA_BYTE, message.encode()));
            List<Integer> descriptors = message.descriptors();
            if (!descriptors.isEmpty()) {
                MemorySegment control = control(arena, header, descriptors.size());
                Cmsghdr.cmsg_len(
                        control, 0, Cmsghdr.length((long) descriptors.size() * Integer.BYTES));
                Cmsghdr.cmsg_level(control, 0, SocketConstants.SOL_SOCKET);
                Cmsghdr.cmsg_type(control, 0, SocketConstants.SCM_RIGHTS);
                MemorySegment data = control.asSlice(Cmsghdr.length(0));
                for (int i = 0; i < descriptors.size(); i++) {
                    data.setAtIndex(JAVA_INT, i, descriptors.get(i));
                }
            }
            int flags = SocketConstants.MSG_NOSIGNAL | SocketConstants.MSG_DONTWAIT;
            requireWhole(check(Datagrams.sendmsg(new CallState(), fd, header.address(), flags)));
        }
    }

    /**
     * Waits for the next message, whose descriptors the caller then owns.
     *
     * @throws EOFException if the other end has closed the connection
     */
    Message receive(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        long millis = timeout.toMillis();
        while (!awaitReadable(fd, millis)) {
            millis = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
            if (millis <= 0) {
                throw new IOException("no response within " + timeout.toSeconds() + " s");
            }
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment content = arena.allocate(Message.LENGTH);
            MemorySegment header = header(arena, content);
            MemorySegment control = control(arena, header, DESCRIPTORS_MAX);
            int flags = SocketConstants.MSG_CMSG_CLOEXEC | SocketConstants.MSG_DONTWAIT;
            int length = Datagrams.recvmsg(new CallState(), fd, header.address(), flags);
            if (length == 0) {
                throw new EOFException("it closed the connection");
            }
            check(length);
            List<Integer> descriptors = descriptors(header, control);
            if (length != Message.LENGTH) {
                closeAll(descriptors);
            }
            requireWhole(length);
            return Message.decode(content.toArray(JAVA_BYTE), descriptors);
        }
    }

    static void closeAll(List<Integer> descriptors) {
        descriptors.forEach(one -> Files.close(new CallState(), one));
    }

    private static List<Integer> descriptors(MemorySegment header, MemorySegment control) {
        List<Integer> descriptors = new ArrayList<>();
        if (Msghdr.msg_controllen(header, 0) > 0
                && Cmsghdr.cmsg_type(control, 0) == SocketConstants.SCM_RIGHTS) {
            for (long at = Cmsghdr.length(0);
                    at < Cmsghdr.cmsg_len(control, 0);
                    at += Integer.BYTES) {
                descriptors.add(control.get(JAVA_INT, at));
            }
        }
        return descriptors;
    }

    private static MemorySegment header(Arena arena, MemorySegment content) {
        MemorySegment vector = arena.allocate(Iovec.LAYOUT);
        Iovec.iov_base(vector, 0, content.address());
        Iovec.iov_len(vector, 0, content.byteSize());
        MemorySegment header = arena.allocate(Msghdr.LAYOUT);
        Msghdr.msg_iov(header, 0, vector.address());
        Msghdr.msg_iovlen(header, 0, 1);
        return header;
    }

    private static MemorySegment control(Arena arena, MemorySegment header, int descriptors) {
        MemorySegment control =
                arena.allocate(Cmsghdr.space((long) descriptors * Integer.BYTES), Long.BYTES);
        Msghdr.msg_control(header, 0, control.address());
        Msghdr.msg_controllen(header, 0, control.byteSize());
        return control;
    }

    /** The kernel never splits a write this short, so a part is no daemon's message. */
    private static void requireWhole(int length) throws IOException {
        if (length != Message.LENGTH) {
            throw new IOException("truncated message");
        }
    }

    private static int check(int result) throws IOException {
        if (result < 0) {
            throw new IOException(Errno.describe(-result));
        }
        return result;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            Files.close(new CallState(), fd);
        }
    }
}
