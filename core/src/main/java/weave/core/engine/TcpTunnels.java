package weave.core.engine;

import java.util.concurrent.atomic.AtomicInteger;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Memory;
import weave.linux.call.Polling;

/** Gives {@link TcpTunnel}s to the agents of one queue. Called on the control thread. */
public final class TcpTunnels {
    private final CallState state = new CallState();
    private final AtomicInteger count = new AtomicInteger();
    private final TcpTunnelWriter writer;
    private final TcpTunnelReader reader;
    private final Doorbell egress;
    private final Doorbell ingress;

    /** Readable when any tunnel is, so that ingress sleeps on a fixed set of descriptors. */
    private final int epoll;

    TcpTunnels(TcpTunnelWriter writer, TcpTunnelReader reader, Doorbell egress, Doorbell ingress) {
        this.writer = writer;
        this.reader = reader;
        this.egress = egress;
        this.ingress = ingress;
        epoll =
                LinuxException.check(
                        "epoll_create1", Polling.epoll_create1(state, Polling.EPOLL_CLOEXEC));
    }

    /**
     * Starts receiving from a connected socket that does not block.
     *
     * @param fd is taken over, unless the result is {@code null}
     * @return {@code null} if the queue can have no more tunnels
     */
    public TcpTunnel open(SleeveConnection connection, int fd) {
        if (count.get() >= Limits.TCP_TUNNELS_MAX) {
            return null;
        }
        int protection = Memory.PROT_READ | Memory.PROT_WRITE;
        int flags = Memory.MAP_PRIVATE | Memory.MAP_ANONYMOUS;
        long memory = Memory.mmap(state, 0, TcpTunnel.MEMORY_LENGTH, protection, flags, -1, 0);
        if (memory < 0) {
            return null;
        }
        if (Polling.epoll_ctl(state, epoll, Polling.EPOLL_CTL_ADD, fd, Polling.EPOLLIN) < 0) {
            Memory.munmap(state, memory, TcpTunnel.MEMORY_LENGTH);
            return null;
        }
        TcpTunnel tunnel = new TcpTunnel(connection, fd, memory, count);
        count.incrementAndGet();
        writer.tunnels().add(tunnel);
        reader.tunnels().add(tunnel);
        return tunnel;
    }

    /** Idempotent. */
    public void close(TcpTunnel tunnel) {
        if (tunnel.markClosed()) {
            Polling.epoll_ctl(state, epoll, Polling.EPOLL_CTL_DEL, tunnel.fd, 0);
            tunnel.release(state);
            egress.ring(state);
            ingress.ring(state);
        }
    }

    int fd() {
        return epoll;
    }

    /** Called after the agents have ended. */
    void close() {
        writer.tunnels().close();
        reader.close();
        Files.close(new CallState(), epoll);
    }
}
