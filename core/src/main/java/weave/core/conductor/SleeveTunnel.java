package weave.core.conductor;

import java.util.function.Consumer;
import weave.core.engine.TcpTunnel;
import weave.core.engine.TcpTunnels;
import weave.core.overlay.FrameTunnel;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayTraffic;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.TcpConstants;

/** The control thread's end of a {@link TcpTunnel}. */
final class SleeveTunnel implements FrameTunnel {
    /** Bytes that the kernel queues beyond those in flight. More would only add latency. */
    private static final int UNSENT_MAX = 128 << 10;

    /** The connection ends if data or a keepalive goes unacknowledged for this long. */
    private static final int TIMEOUT_MILLIS = 4_000;

    /** Keepalives also keep the mappings of NATs. */
    private static final int KEEPALIVE_IDLE_SECONDS = 10;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 1;

    private final ConnectionCommands commands;
    private final ConductedConnection conducted;
    private final TcpTunnels tunnels;
    private final TcpTunnel tunnel;
    private final Consumer<String> onEnd;
    private boolean isClosed;

    /** The parameters are those of {@link OverlayConnection#tunnel}. */
    SleeveTunnel(
            ConnectionCommands commands,
            ConductedConnection conducted,
            int socket,
            Consumer<String> onEnd)
            throws OverlayException {
        this.commands = commands;
        this.conducted = conducted;
        this.onEnd = onEnd;
        tunnels = conducted.tunnels();
        CallState state = new CallState();
        int fd = Files.fcntl(state, socket, Files.F_DUPFD_CLOEXEC, 0);
        if (fd < 0) {
            throw new OverlayException("cannot take over the socket: " + Errno.describe(-fd));
        }
        configure(state, fd);
        tunnel = tunnels.open(conducted.sleeve(), fd);
        if (tunnel == null) {
            Files.close(state, fd);
            throw new OverlayException("too many TCP tunnels");
        }
        // It may have ended before the conductor knows of it.
        commands.tell(() -> conducted.tunnelOpened(this::reportEnd));
    }

    @Override
    public void carry() {
        tunnel.carry();
    }

    @Override
    public OverlayTraffic traffic() {
        return tunnel.traffic();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            tunnels.close(tunnel);
            commands.tell(conducted::tunnelClosed);
        }
    }

    private void reportEnd() {
        int cause = tunnel.endCause();
        if (!isClosed && cause != TcpTunnel.NOT_ENDED) {
            onEnd.accept(cause == TcpTunnel.END_OF_STREAM ? "EOF" : Errno.describe(cause));
        }
    }

    /** Every supported kernel has these options, and a socket that refuses them is broken. */
    private static void configure(CallState state, int fd) {
        int tcp = SocketConstants.IPPROTO_TCP;
        Sockets.setsockoptInt(
                state, fd, SocketConstants.SOL_SOCKET, SocketConstants.SO_KEEPALIVE, 1);
        Sockets.setsockoptInt(state, fd, tcp, TcpConstants.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
        Sockets.setsockoptInt(
                state, fd, tcp, TcpConstants.TCP_KEEPINTVL, KEEPALIVE_INTERVAL_SECONDS);
        Sockets.setsockoptInt(state, fd, tcp, TcpConstants.TCP_USER_TIMEOUT, TIMEOUT_MILLIS);
        Sockets.setsockoptInt(state, fd, tcp, TcpConstants.TCP_NOTSENT_LOWAT, UNSENT_MAX);
    }
}
