package weave.core.engine;

import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import weave.linux.call.CallState;

/** The tunnels that one agent serves. The control thread adds them; the agent does all else. */
final class TcpTunnelSet {
    private final OneToOneConcurrentArrayQueue<TcpTunnel> added =
            new OneToOneConcurrentArrayQueue<>(Limits.TCP_TUNNELS_MAX);
    private final TcpTunnel[] tunnels = new TcpTunnel[Limits.TCP_TUNNELS_MAX];
    private final CallState state;
    private int count;

    /**
     * @param state the agent's
     */
    TcpTunnelSet(CallState state) {
        this.state = state;
    }

    /** Called on the control thread, which keeps within {@link Limits#TCP_TUNNELS_MAX}. */
    void add(TcpTunnel tunnel) {
        added.offer(tunnel);
    }

    /** Takes up the added tunnels; returns how many there are now. */
    int update() {
        for (TcpTunnel tunnel = added.poll(); tunnel != null; tunnel = added.poll()) {
            tunnels[count++] = tunnel;
        }
        return count;
    }

    int count() {
        return count;
    }

    TcpTunnel get(int index) {
        return tunnels[index];
    }

    /** Releases a tunnel, whose index the last one takes. */
    void remove(int index) {
        tunnels[index].release(state);
        tunnels[index] = tunnels[--count];
        tunnels[count] = null;
    }

    void close() {
        for (int i = update() - 1; i >= 0; i--) {
            remove(i);
        }
    }
}
