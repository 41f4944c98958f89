package weave.core.udp;

/**
 * Chooses the socket for the datagrams of one {@link SendPath}: the shared one, or the
 * destination's own from {@link NeighbourSockets}. It watches the shared socket's backlog, with one
 * system call for every {@link #CONGESTED} bytes sent. Used by egress only.
 */
final class PathSockets {
    /** The backlog from which destinations are separated, in bytes: 7 ms at 10 Mbit/s. */
    static final int CONGESTED = 16 * 1024;

    /** About what the kernel charges for a packet beyond its payload. */
    private static final int PACKET_OVERHEAD = 1024;

    private final SendPath path;
    private final int sharedFd;
    private final NeighbourSockets neighbours;
    private long uncheckedBytes;
    private boolean isCongested;

    PathSockets(SendPath path, int sharedFd, NeighbourSockets neighbours) {
        this.path = path;
        this.sharedFd = sharedFd;
        this.neighbours = neighbours;
    }

    /**
     * Begins a batch.
     *
     * @return whether all of it goes through the shared socket
     */
    boolean begin() {
        if (isCongested || uncheckedBytes >= CONGESTED) {
            uncheckedBytes = 0;
            isCongested = neighbours.backlog(sharedFd) >= CONGESTED;
        }
        return !isCongested && !neighbours.isInUse();
    }

    /** The socket for a destination; valid until the next call. */
    int fdFor(UdpAddress destination) {
        int own = neighbours.select(destination, path, isCongested);
        return own == NeighbourSockets.SHARED ? sharedFd : own;
    }

    int sharedFd() {
        return sharedFd;
    }

    /** Notes that the kernel has taken so much. */
    void sent(int datagrams, long bytes) {
        uncheckedBytes += bytes + (long) datagrams * PACKET_OVERHEAD;
    }
}
