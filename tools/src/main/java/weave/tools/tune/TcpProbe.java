package weave.tools.tune;

import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import weave.linux.LinuxException;
import weave.linux.call.Pollfd;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.TcpConstants;

/**
 * Hands the driver several TCP segments as one TSO packet, and sees whether they arrive at the
 * first attempt. Retransmissions do not count, because TCP sends those singly.
 */
final class TcpProbe {
    private static final int TCP_HEADER_LENGTH = 20;
    private static final int WINDOW = 0xFFFF;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private TcpProbe() {}

    /**
     * Sends segments without a connection, which a host answers with a reset if their checksums are
     * right, whether or not it listens. It needs root; a strict firewall drops them.
     */
    static boolean isReset(InetAddress peer, int length, int packets, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (ProbeSocket socket = new ProbeSocket(peer, SocketConstants.SOCK_STREAM, 0)) {
            byte[] data = prepare(socket, length, packets);
            // In repair mode a socket connects without a handshake.
            set(socket, TcpConstants.TCP_REPAIR, TcpConstants.TCP_REPAIR_ON);
            socket.connect(Reachability.MESH_PORT);
            // snd_wl1, snd_wnd, max_window, rcv_wnd, rcv_wup
            set(socket, TcpConstants.TCP_REPAIR_WINDOW, 0, WINDOW, WINDOW, WINDOW, 0);
            set(socket, TcpConstants.TCP_REPAIR, TcpConstants.TCP_REPAIR_OFF_NO_WP);
            socket.send(data);
            return socket.await(0, deadline) && retransmissions(socket) == 0;
        } catch (LinuxException _) {
            return false;
        }
    }

    /** Sends segments to the peer's weaved, which acknowledges them and refuses the connection. */
    static boolean isAcknowledged(InetAddress peer, int length, int packets, Duration timeout) {
        try (ProbeSocket socket = new ProbeSocket(peer, SocketConstants.SOCK_STREAM, 0)) {
            byte[] data = prepare(socket, length, packets);
            socket.connect(Reachability.MESH_PORT);
            socket.await(Pollfd.POLLOUT, System.nanoTime() + timeout.toNanos());
            int sent = socket.send(data);
            long deadline = System.nanoTime() + timeout.toNanos();
            while (socket.unacknowledged() == sent && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            return socket.unacknowledged() < sent && retransmissions(socket) == 0;
        } catch (LinuxException _) {
            return false;
        }
    }

    /** Sets the segment size, and returns the payload. */
    private static byte[] prepare(ProbeSocket socket, int length, int packets) {
        int segment = length - socket.ipHeaderLength() - TCP_HEADER_LENGTH;
        set(socket, TcpConstants.TCP_MAXSEG, segment);
        // Otherwise the kernel retransmits for minutes after the socket is closed.
        socket.set(SocketConstants.SOL_SOCKET, SocketConstants.SO_LINGER, 1, 0);
        byte[] data = new byte[segment * packets];
        ThreadLocalRandom.current().nextBytes(data);
        return data;
    }

    private static int retransmissions(ProbeSocket socket) {
        return socket.get(
                SocketConstants.IPPROTO_TCP,
                TcpConstants.TCP_INFO,
                TcpConstants.TCPI_TOTAL_RETRANS_AT);
    }

    private static void set(ProbeSocket socket, int option, int... values) {
        socket.set(SocketConstants.IPPROTO_TCP, option, values);
    }
}
