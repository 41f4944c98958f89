package weave.core.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.Errno;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.socket.Iovec;
import weave.linux.socket.SocketConstants;

/**
 * The datagrams that wait on one {@link SendPath}. When they are sent, consecutive ones with the
 * same destination, length and traffic class leave as one message, which the kernel cuts ({@code
 * UDP_SEGMENT} of {@code udp(7)}): it then runs through its stack once for 64 KB. If a message is
 * refused as too long, its datagrams leave one by one.
 *
 * <pre>
 *   datagrams:  | 1472 | 1472 | 1472 | 900 | 1472 | 80 |
 *   messages:   |---------- one -----------|--- one ---|      the last of a message may be shorter
 * </pre>
 */
final class SendQueue implements AutoCloseable {
    /**
     * How long the shared socket's full buffer may hold egress up; then datagrams are dropped. A
     * neighbour's own socket is never waited for.
     */
    private static final int WAIT_MILLIS = 5;

    /**
     * The most datagrams that the kernel takes in one message: {@code UDP_MAX_SEGMENTS} of older
     * kernels.
     */
    private static final int SEGMENTS_MAX = 64;

    /** The largest UDP payload over IPv4, which also limits a message that is to be cut. */
    private static final int MESSAGE_LENGTH_MAX = 65_507;

    /** The most pieces of memory that make up one datagram. */
    private static final int PIECES_MAX = 2;

    private final PathSockets sockets;
    private final DatagramSender.Refusals refusals;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment vectors;
    private final MemorySegment writable;
    private final SendMessages messages;
    private final int[] lengths;

    /** The first vector of each datagram, and behind the last datagram the number of vectors. */
    private final int[] vectorFirsts;

    private final UdpAddress[] destinations;
    private final UdpAddress[] sources;
    private final LaneSocket[] lanes;
    private final int[] connectionIds;
    private final int[] trafficClasses;
    private final int[] firsts;
    private final int[] sizes;
    private final boolean segments;
    private final UncutDestinations uncut = new UncutDestinations();
    private int apartBefore;
    private int count;
    private int vectorCount;
    private int datagramsSent;
    private long bytesSent;

    /**
     * @param segments whether the kernel may be asked to cut messages
     * @param capacity how many datagrams may wait
     */
    SendQueue(
            PathSockets sockets, boolean segments, int capacity, DatagramSender.Refusals refusals) {
        this.sockets = sockets;
        this.segments = segments;
        this.refusals = refusals;
        vectors = arena.allocate(PIECES_MAX * Iovec.SIZE * capacity, Long.BYTES);
        writable = arena.allocate(Pollfd.LAYOUT);
        Pollfd.set(writable, 0, sockets.sharedFd(), Pollfd.POLLOUT);
        messages = new SendMessages(arena, vectors.address(), capacity);
        lengths = new int[capacity];
        vectorFirsts = new int[capacity + 1];
        destinations = new UdpAddress[capacity];
        sources = new UdpAddress[capacity];
        lanes = new LaneSocket[capacity];
        connectionIds = new int[capacity];
        trafficClasses = new int[capacity];
        firsts = new int[capacity];
        sizes = new int[capacity];
    }

    /** Adds a datagram, with {@code tailLength} bytes more that lie elsewhere. */
    void append(
            LaneSocket lane,
            long address,
            int length,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress source,
            int connectionId,
            int trafficClass) {
        assert count < lengths.length : "there is room";
        putVector(address, length);
        if (tailLength > 0) {
            putVector(tailAddress, tailLength);
        }
        lengths[count] = length + tailLength;
        destinations[count] = destination;
        sources[count] = source;
        lanes[count] = lane;
        connectionIds[count] = connectionId;
        trafficClasses[count] = trafficClass;
        count++;
        vectorFirsts[count] = vectorCount;
    }

    private void putVector(long address, int length) {
        Iovec.iov_base(vectors, vectorCount * Iovec.SIZE, address);
        Iovec.iov_len(vectors, vectorCount * Iovec.SIZE, length);
        vectorCount++;
    }

    /** Sends all datagrams. One that the kernel refuses does not hold up those behind it. */
    void send(CallState state) {
        datagramsSent = 0;
        bytesSent = 0;
        apartBefore = 0;
        if (!uncut.isEmpty()) {
            uncut.expire(System.nanoTime());
        }
        int messageCount = build(0);
        int next = 0;
        boolean waited = false;
        boolean isShared = sockets.begin();
        while (next < messageCount) {
            int fd = fdFor(firsts[next], isShared);
            int batch = byOneSocket(next, messageCount, isShared);
            int result =
                    Datagrams.sendmmsg(
                            state, fd, messages.address(next), batch, SocketConstants.MSG_DONTWAIT);
            if (result > 0) {
                account(state, next, result);
                next += result;
            } else if (DatagramSender.isBufferFull(-result)
                    && !waited
                    && fd == sockets.sharedFd()) {
                waited = true;
                Polling.poll(state, writable.address(), 1, WAIT_MILLIS);
            } else if (cannotSegment(-result, next)) {
                UdpAddress destination = destinations[firsts[next]];
                uncut.add(destination, System.nanoTime());
                refusals.notCut(destination, -result);
                messageCount = build(firsts[next]);
                next = 0;
            } else if (mayFitApart(-result, next)) {
                apartBefore = firsts[next] + sizes[next];
                messageCount = build(firsts[next]);
                next = 0;
            } else if (result != -Errno.EINTR) {
                refuse(next, -result);
                next++;
            }
        }
    }

    private int fdFor(int datagram, boolean isShared) {
        if (lanes[datagram] != null) {
            return lanes[datagram].fd();
        }
        return isShared ? sockets.sharedFd() : sockets.fdFor(destinations[datagram]);
    }

    /** How many messages from {@code first} on leave by the same socket. */
    private int byOneSocket(int first, int messageCount, boolean isShared) {
        int own = firsts[first];
        int end = first + 1;
        while (end < messageCount
                && lanes[firsts[end]] == lanes[own]
                && (isShared || destinations[firsts[end]].equals(destinations[own]))) {
            end++;
        }
        return end - first;
    }

    /** Makes messages of the datagrams from {@code from} on; returns how many. */
    private int build(int from) {
        int message = 0;
        int first = from;
        while (first < count) {
            int size = mayBeCut(first) ? run(first) : 1;
            firsts[message] = first;
            sizes[message] = size;
            messages.set(
                    message,
                    vectorFirsts[first],
                    vectorFirsts[first + size] - vectorFirsts[first],
                    size > 1 ? lengths[first] : 0,
                    destinations[first],
                    sources[first],
                    trafficClasses[first]);
            message++;
            first += size;
        }
        return message;
    }

    private boolean mayBeCut(int datagram) {
        return segments
                && datagram >= apartBefore
                && (uncut.isEmpty() || !uncut.contains(destinations[datagram]));
    }

    /** How many datagrams from {@code first} on may leave as one message. */
    private int run(int first) {
        int length = lengths[first];
        int total = length;
        int size = 1;
        while (first + size < count
                && size < SEGMENTS_MAX
                && lengths[first + size - 1] == length
                && lengths[first + size] <= length
                && total + lengths[first + size] <= MESSAGE_LENGTH_MAX
                && destinations[first + size].equals(destinations[first])
                && sources[first + size].equals(sources[first])
                && trafficClasses[first + size] == trafficClasses[first]
                && lanes[first + size] == lanes[first]
                && connectionIds[first + size] == connectionIds[first]) {
            total += lengths[first + size];
            size++;
        }
        return size;
    }

    /**
     * Whether a message was refused because the kernel does not cut on this way: the device has no
     * checksum offload, or an IPsec policy applies.
     */
    private boolean cannotSegment(int errno, int message) {
        return sizes[message] > 1 && errno == Errno.EIO;
    }

    /**
     * Whether the datagrams of a refused message may leave one by one. The kernel never fragments
     * what it cuts, not even without DF, so a datagram longer than the path MTU spoils the whole
     * message. Kernels before 6.14 call that EINVAL, which does not mean that the socket cannot
     * cut: that was asked when it was opened.
     */
    private boolean mayFitApart(int errno, int message) {
        return sizes[message] > 1 && (errno == Errno.EMSGSIZE || errno == Errno.EINVAL);
    }

    /** Counts messages that one socket has taken. */
    private void account(CallState state, int message, int sent) {
        int first = firsts[message];
        int end = firsts[message + sent - 1] + sizes[message + sent - 1];
        long bytes = 0;
        for (int datagram = first; datagram < end; datagram++) {
            bytes += lengths[datagram];
        }
        datagramsSent += end - first;
        bytesSent += bytes;
        if (lanes[first] == null) {
            sockets.sent(end - first, bytes);
        } else {
            lanes[first].sent(state, bytes);
        }
    }

    private void refuse(int message, int errno) {
        for (int i = firsts[message]; i < firsts[message] + sizes[message]; i++) {
            if (errno == Errno.EMSGSIZE) {
                refusals.tooBig(connectionIds[i], lengths[i]);
            } else {
                refusals.refused(connectionIds[i], errno);
            }
        }
    }

    int count() {
        return count;
    }

    /** How many datagrams the kernel took in the last {@link #send}. */
    int datagramsSent() {
        return datagramsSent;
    }

    /** Bytes of the datagrams that the kernel took in the last {@link #send}. */
    long bytesSent() {
        return bytesSent;
    }

    void clear() {
        count = 0;
        vectorCount = 0;
    }

    @Override
    public void close() {
        arena.close();
    }
}
