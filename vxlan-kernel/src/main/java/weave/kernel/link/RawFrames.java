package weave.kernel.link;

import static weave.linux.socket.SocketConstants.AF_PACKET;
import static weave.linux.socket.SocketConstants.SOCK_CLOEXEC;
import static weave.linux.socket.SocketConstants.SOCK_RAW;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;

/** Sends single Ethernet frames through a packet socket. */
public final class RawFrames {
    private RawFrames() {}

    /**
     * Sends a frame on a link of the calling thread's network namespace.
     *
     * @param operation names the purpose in an error message
     * @param protocol the EtherType under which the kernel handles the frame
     * @throws LinuxException if the kernel refuses
     */
    public static void send(String operation, int linkIndex, int protocol, byte[] bytes) {
        try (FileDescriptor socket = open(operation)) {
            send(socket, operation, linkIndex, protocol, bytes);
        }
    }

    /** Opens a socket for repeated use; closing one blocks for an RCU grace period. */
    public static FileDescriptor open(String operation) {
        // Protocol 0, because this socket only sends.
        int socket = Sockets.socket(new CallState(), AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
        return new FileDescriptor(operation, socket);
    }

    /** Sends a frame through a socket from {@link #open}, without blocking. */
    public static void send(
            FileDescriptor file, String operation, int linkIndex, int protocol, byte[] bytes) {
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment to = arena.allocate(SockaddrLl.LAYOUT);
            SockaddrLl.set(to, 0, protocol, linkIndex);
            MemorySegment frame = arena.allocate(bytes.length);
            frame.copyFrom(MemorySegment.ofArray(bytes));
            LinuxException.check(
                    operation,
                    Datagrams.sendto(
                            state,
                            file.number(),
                            frame.address(),
                            bytes.length,
                            SocketConstants.MSG_DONTWAIT,
                            to.address(),
                            (int) SockaddrLl.SIZE));
        }
    }
}
