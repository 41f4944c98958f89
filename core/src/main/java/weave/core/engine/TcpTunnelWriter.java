package weave.core.engine;

import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.udp.DatagramSender;
import weave.core.udp.DatagramTarget;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.socket.SocketConstants;

/** Writes sealed datagrams to the {@link TcpTunnel}s of one queue. Used by egress only. */
final class TcpTunnelWriter {
    private static final int SEND_FLAGS =
            SocketConstants.MSG_DONTWAIT | SocketConstants.MSG_NOSIGNAL;

    private final TcpTunnelSet tunnels;
    private final CallState state;
    private final DatagramTarget sender;

    /** {@code null} if datagrams are sealed when they are built. */
    private final PendingSeals seals;

    private final UnsafeBuffer tail = new UnsafeBuffer(0, 0);
    private boolean isUnsent;

    TcpTunnelWriter(CallState state, DatagramTarget sender, PendingSeals seals) {
        this.tunnels = new TcpTunnelSet(state);
        this.state = state;
        this.sender = sender;
        this.seals = seals;
    }

    TcpTunnelSet tunnels() {
        return tunnels;
    }

    /** Switches connections to and from their tunnels. No datagram may be open. */
    void begin() {
        for (int i = tunnels.update() - 1; i >= 0; i--) {
            TcpTunnel tunnel = tunnels.get(i);
            if (tunnel.isClosed()) {
                tunnel.connection.leaveTunnel(tunnel);
                tunnels.remove(i);
            } else if (tunnel.carries()) {
                tunnel.connection.useTunnel(tunnel, this);
            }
        }
    }

    /** Copies a datagram that was built in the sender's buffer, or drops it if there is no room. */
    void append(TcpTunnel tunnel, int offset, int headLength, long tailAddress, int tailLength) {
        if (seals != null) {
            seals.finish();
        }
        int length = headLength + tailLength;
        int at = tunnel.unsentLength + TcpTunnel.PREFIX_LENGTH;
        if (at + length <= tunnel.unsent.capacity()) {
            tunnel.unsent.putShort(tunnel.unsentLength, (short) length, ByteOrder.BIG_ENDIAN);
            tunnel.unsent.putBytes(at, sender.buffer(), offset, headLength);
            if (tailLength > 0) {
                tail.wrap(tailAddress, tailLength);
                tunnel.unsent.putBytes(at + headLength, tail, 0, tailLength);
            }
            tunnel.unsentLength = at + length;
            tunnel.countSent(length);
        }
        sender.release(offset);
    }

    /** Whether a frame may be sent. A batch may hold more than a tunnel's backlog. */
    boolean admit(TcpTunnel tunnel) {
        if (!tunnel.hasRoom()) {
            write(tunnel);
        }
        return tunnel.hasRoom();
    }

    /** Writes what the sockets take. */
    void flush() {
        isUnsent = false;
        for (int i = 0; i < tunnels.count(); i++) {
            TcpTunnel tunnel = tunnels.get(i);
            write(tunnel);
            isUnsent |= tunnel.unsentLength > 0;
        }
    }

    /** Whether {@link #flush} has to be called again soon. */
    boolean isUnsent() {
        return isUnsent;
    }

    private void write(TcpTunnel tunnel) {
        int length = tunnel.unsentLength;
        if (length == 0) {
            return;
        }
        UnsafeBuffer unsent = tunnel.unsent;
        int sent =
                Datagrams.sendto(
                        state, tunnel.fd, unsent.addressOffset(), length, SEND_FLAGS, 0, 0);
        if (sent > 0) {
            unsent.putBytes(0, unsent, sent, length - sent);
            tunnel.unsentLength = length - sent;
        } else if (!DatagramSender.isBufferFull(-sent) && sent != -Errno.EINTR) {
            // Ingress finds the socket broken too, and reports it.
            tunnel.unsentLength = 0;
        }
    }
}
