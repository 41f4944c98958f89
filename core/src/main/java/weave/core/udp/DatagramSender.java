package weave.core.udp;

import org.agrona.MutableDirectBuffer;
import weave.core.frame.FrameMemory;
import weave.linux.Errno;
import weave.linux.call.CallState;

/**
 * Builds datagrams in place, behind each other in one {@link SendBlock}, and sends them in batches,
 * one {@code sendmmsg(2)} per {@link SendPath}. Used by egress only.
 */
public final class DatagramSender implements DatagramTarget {
    /** Hears of datagrams that the kernel does not take. */
    public interface Refusals {
        /** A datagram is longer than the link's MTU, and DF is set. */
        void tooBig(int connectionId, int length);

        /**
         * The kernel does not cut messages on the way to {@code destination}. For a while every
         * datagram leaves by itself there.
         */
        void notCut(UdpAddress destination, int errno);

        /** A datagram was refused for any other reason; {@code errno} is positive. */
        void refused(int connectionId, int errno);
    }

    private final FrameMemory memory;
    private final SendBlock block;
    private final int capacity;

    /** One queue for each {@link SendPath}, in their order. */
    private final SendQueue[] queues;

    private final NeighbourSockets neighbours;
    private final CallState state;
    private long datagramsSent;
    private long bytesSent;

    /**
     * @param length bytes of the block in which datagrams are built
     * @param capacity how many datagrams may wait on each path
     * @param hugePages whether the block is to lie in huge pages
     */
    public DatagramSender(
            Endpoint endpoint,
            CallState state,
            Refusals refusals,
            int length,
            int capacity,
            boolean hugePages) {
        this.state = state;
        block = new SendBlock(0, length);
        this.capacity = capacity;
        memory = new FrameMemory(1, length, hugePages);
        neighbours = new NeighbourSockets(endpoint, state);
        int[] fds = {endpoint.dontFragmentFd(), endpoint.mainFd(), endpoint.markedFd()};
        queues = new SendQueue[fds.length];
        boolean segments = endpoint.options().segments();
        for (SendPath path : SendPath.values()) {
            PathSockets sockets = new PathSockets(path, fds[path.ordinal()], neighbours);
            // The kernel refuses UDP_SEGMENT for what ESP encrypts.
            boolean isSegmented = segments && path != SendPath.MARKED;
            queues[path.ordinal()] = new SendQueue(sockets, isSegmented, capacity, refusals);
        }
    }

    /** The limits for each neighbour's backlog, to be asked before a frame is packed. */
    public NeighbourSockets neighbours() {
        return neighbours;
    }

    @Override
    public MutableDirectBuffer buffer() {
        return memory.buffer();
    }

    @Override
    public FrameMemory memory() {
        return memory;
    }

    @Override
    public boolean hasRoom(int bytes, int datagrams) {
        if (!block.hasRoom(bytes)) {
            return false;
        }
        for (SendQueue queue : queues) {
            if (capacity - queue.count() < datagrams) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int claim(int lengthMax) {
        return block.claim(lengthMax);
    }

    @Override
    public void release(int offset) {
        block.release(offset);
    }

    @Override
    public void submit(
            SendPath path,
            LaneSocket lane,
            int offset,
            int headLength,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress source,
            int connectionId,
            int trafficClass) {
        block.keep(offset, headLength);
        append(
                path,
                lane,
                memory.address(offset),
                headLength,
                tailAddress,
                tailLength,
                destination,
                source,
                connectionId,
                trafficClass);
    }

    /**
     * Queues a datagram that was not built in this sender's memory and stays where it is until the
     * next flush. The rest is as for {@link #submit}. The caller has made sure by {@link #hasRoom}
     * that there is room for it.
     *
     * @param address where its first byte lies
     */
    public void append(
            SendPath path,
            LaneSocket lane,
            long address,
            int headLength,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress source,
            int connectionId,
            int trafficClass) {
        queues[path.ordinal()].append(
                lane,
                address,
                headLength,
                tailAddress,
                tailLength,
                destination,
                source,
                connectionId,
                trafficClass);
    }

    @Override
    public void flush() {
        for (SendQueue queue : queues) {
            flush(queue);
        }
        neighbours.flushed();
        block.empty();
    }

    /** Always false, because what the kernel has no room for is lost. */
    @Override
    public boolean isUnsent() {
        return false;
    }

    private void flush(SendQueue queue) {
        if (queue.count() > 0) {
            queue.send(state);
            datagramsSent += queue.datagramsSent();
            bytesSent += queue.bytesSent();
            queue.clear();
        }
    }

    /** Whether a positive errno says that the kernel has no room at this moment. */
    public static boolean isBufferFull(int errno) {
        return errno == Errno.EAGAIN || errno == Errno.ENOBUFS || errno == Errno.ENOMEM;
    }

    @Override
    public long datagramsSent() {
        return datagramsSent;
    }

    @Override
    public long bytesSent() {
        return bytesSent;
    }

    @Override
    public void close() {
        for (SendQueue queue : queues) {
            queue.close();
        }
        memory.close();
    }
}
