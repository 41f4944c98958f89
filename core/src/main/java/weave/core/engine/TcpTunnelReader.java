package weave.core.engine;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.FrameMemory;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.DatagramSource;
import weave.core.udp.SourceAddress;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;

/**
 * Reads the datagrams of one queue's {@link TcpTunnel}s, from each in turn. Without a tunnel it
 * makes no system call. Used by ingress only.
 */
final class TcpTunnelReader implements DatagramSource {
    private static final int BUFFER_LENGTH = 256 << 10;
    private static final int BATCH = 256;

    private final TcpTunnelSet tunnels;
    private final CallState state;
    private final EventRing events;
    private final Doorbell conductor;
    private final FrameMemory memory = new FrameMemory(1, BUFFER_LENGTH);
    private final FrameMemory pollfds = new FrameMemory(Limits.TCP_TUNNELS_MAX, (int) Pollfd.SIZE);
    private final int[] offsets = new int[BATCH];
    private final int[] lengths = new int[BATCH];

    /** Whose bytes lie between {@link #position} and {@link #end}; {@code null} if nobody's. */
    private TcpTunnel current;

    private int position;
    private int end;
    private int turn;

    TcpTunnelReader(CallState state, EventRing events, Doorbell conductor) {
        this.tunnels = new TcpTunnelSet(state);
        this.state = state;
        this.events = events;
        this.conductor = conductor;
    }

    TcpTunnelSet tunnels() {
        return tunnels;
    }

    @Override
    public int receive() {
        if (current == null && (tunnels.update() == 0 || !readNext())) {
            return 0;
        }
        MutableDirectBuffer buffer = memory.buffer();
        int count = 0;
        while (end - position >= TcpTunnel.PREFIX_LENGTH) {
            if (count == BATCH) {
                return count;
            }
            int length = Short.toUnsignedInt(buffer.getShort(position, ByteOrder.BIG_ENDIAN));
            int offset = position + TcpTunnel.PREFIX_LENGTH;
            boolean isComplete = offset + length <= end;
            if (length < SleeveLayout.NAME_LENGTH
                    || length > SleeveLayout.PAYLOAD_MAX
                    || (isComplete && !isFromNeighbour(offset))) {
                current.end(Errno.EINVAL);
                position = end;
            } else if (isComplete) {
                current.countReceived(length);
                offsets[count] = offset;
                lengths[count++] = length;
                position = offset + length;
            } else {
                break;
            }
        }
        current.partialLength = end - position;
        current.partial.putBytes(0, buffer, position, current.partialLength);
        report(current);
        current = null;
        return count;
    }

    private boolean isFromNeighbour(int offset) {
        return SleeveLayout.senderName(memory.buffer(), offset) == current.connection.remotePeer();
    }

    /** Reads from the next readable tunnel; returns whether it has yielded bytes. */
    private boolean readNext() {
        for (int i = tunnels.count() - 1; i >= 0; i--) {
            if (tunnels.get(i).isClosed()) {
                tunnels.remove(i);
            }
        }
        int count = tunnels.count();
        for (int i = 0; i < count; i++) {
            TcpTunnel tunnel = tunnels.get(i);
            // The kernel ignores a negative descriptor.
            int fd = tunnel.endCause() == TcpTunnel.NOT_ENDED ? tunnel.fd : -1;
            Pollfd.set(pollfds.segment(), i * Pollfd.SIZE, fd, Pollfd.POLLIN);
        }
        if (count == 0 || Polling.poll(state, pollfds.address(0), count, 0) <= 0) {
            return false;
        }
        do {
            turn = (turn + 1) % count;
        } while (Pollfd.revents(pollfds.segment(), turn * Pollfd.SIZE) == 0);
        return read(tunnels.get(turn));
    }

    private boolean read(TcpTunnel tunnel) {
        int kept = tunnel.partialLength;
        int read = Files.read(state, tunnel.fd, memory.address(kept), BUFFER_LENGTH - kept);
        if (read > 0) {
            memory.buffer().putBytes(0, tunnel.partial, 0, kept);
            current = tunnel;
            position = 0;
            end = kept + read;
        } else if (read != -Errno.EAGAIN && read != -Errno.EINTR) {
            tunnel.end(-read);
            report(tunnel);
        }
        return read > 0;
    }

    /** If the ring is full, the peer's message that it has closed its end still arrives. */
    private void report(TcpTunnel tunnel) {
        if (tunnel.endCause() != TcpTunnel.NOT_ENDED) {
            events.offer(EventRing.TUNNEL_ENDED, tunnel.connection.id(), 0, 0, 0);
            conductor.ring(state);
        }
    }

    @Override
    public FrameMemory memory() {
        return memory;
    }

    @Override
    public int offset(int index) {
        return offsets[index];
    }

    @Override
    public int length(int index) {
        return lengths[index];
    }

    @Override
    public int segmentLength(int index) {
        return lengths[index];
    }

    /** No address, by which ingress knows a tunnel's datagrams. */
    @Override
    public void source(int index, SourceAddress into) {
        into.clear();
    }

    @Override
    public int trafficClass(int index) {
        return 0;
    }

    @Override
    public int destinationPort(int index) {
        return 0;
    }

    @Override
    public void close() {
        tunnels.close();
        memory.close();
        pollfds.close();
    }
}
