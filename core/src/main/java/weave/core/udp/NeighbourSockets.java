package weave.core.udp;

import java.util.concurrent.TimeUnit;
import weave.linux.call.CallState;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;

/**
 * Keeps a neighbour behind a slow link from harming the others. The kernel charges a packet to its
 * socket until the NIC has sent it, so on a shared socket the slowest destination takes the whole
 * send buffer.
 *
 * <p>While a shared socket has a backlog, each destination that sends gets one of the {@link
 * Endpoint}'s spare sockets. That makes its own backlog measurable, and {@link BacklogLimit} bounds
 * it. The socket is released when it has had no backlog for a second. All sockets have the same
 * port, so the change is invisible on the wire. Used by egress only.
 */
public final class NeighbourSockets {
    /** What {@link #select} returns if the shared socket is to be used. */
    static final int SHARED = -1;

    private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CallState state;
    private final SocketFamily family;
    private final int mark;
    private final Slot[] slots;

    /** The first so many slots are assigned. */
    private int assigned;

    private int nextVictim;

    /** One spare socket and its present user. */
    private static final class Slot {
        final int fd;
        final BacklogLimit limit = new BacklogLimit();
        UdpAddress destination;
        long busyNanos;

        /** The path for which the socket's options are set; {@code null} if unknown. */
        SendPath path = SendPath.DONT_FRAGMENT;

        // What has happened since the last flush.
        boolean isMeasured;
        boolean hasSent;

        Slot(int fd) {
            this.fd = fd;
        }
    }

    NeighbourSockets(Endpoint endpoint, CallState state) {
        this.state = state;
        family = endpoint.family();
        mark = endpoint.mark();
        int[] fds = endpoint.spareFds();
        slots = new Slot[fds.length];
        for (int i = 0; i < fds.length; i++) {
            slots[i] = new Slot(fds[i]);
        }
    }

    /**
     * Whether a frame may be sent to a neighbour, or has to be dropped because the neighbour's
     * backlog is at its limit. Heartbeats and probes do not ask.
     */
    public boolean admit(UdpAddress destination, int length) {
        Slot slot = find(destination);
        return slot == null || measured(slot).limit.admit(length);
    }

    /** Whether any destination has a socket of its own. */
    boolean isInUse() {
        return assigned > 0;
    }

    /**
     * Returns the destination's own socket, set up for a path, or {@link #SHARED}.
     *
     * @param mayAssign whether a destination without one is to get one
     */
    int select(UdpAddress destination, SendPath path, boolean mayAssign) {
        Slot slot = find(destination);
        if (slot == null && mayAssign) {
            slot = assign(destination);
        }
        if (slot == null || !configure(slot, path)) {
            return SHARED;
        }
        measured(slot).hasSent = true;
        return slot.fd;
    }

    /** Ends a batch: notes the new backlogs, and releases the sockets that are not needed. */
    void flushed() {
        if (assigned == 0) {
            return;
        }
        long nowNanos = System.nanoTime();
        for (int i = assigned - 1; i >= 0; i--) {
            Slot slot = slots[i];
            if (slot.hasSent) {
                slot.limit.afterSend(backlog(slot.fd), nowNanos);
            }
            slot.isMeasured = false;
            slot.hasSent = false;
            if (nowNanos - slot.busyNanos > RELEASE_NANOS) {
                slot.busyNanos = nowNanos;
                releaseIfEmpty(i);
            }
        }
    }

    /** Bytes that the kernel has queued for a socket; 0 if it does not report them. */
    int backlog(int fd) {
        return Math.max(0, Sockets.ioctlInt(state, fd, SocketConstants.SIOCOUTQ));
    }

    private Slot find(UdpAddress destination) {
        for (int i = 0; i < assigned; i++) {
            if (slots[i].destination.equals(destination)) {
                return slots[i];
            }
        }
        return null;
    }

    private Slot measured(Slot slot) {
        if (!slot.isMeasured) {
            slot.isMeasured = true;
            long nowNanos = System.nanoTime();
            int bytes = backlog(slot.fd);
            slot.limit.beforeSend(bytes, nowNanos);
            if (bytes > 0) {
                slot.busyNanos = nowNanos;
            }
        }
        return slot;
    }

    /** Returns {@code null} if all sockets are taken; one candidate is checked for each call. */
    private Slot assign(UdpAddress destination) {
        if (assigned == slots.length) {
            nextVictim = (nextVictim + 1) % slots.length;
            if (slots[nextVictim].limit.isActive() || !releaseIfEmpty(nextVictim)) {
                return null;
            }
        }
        Slot slot = slots[assigned++];
        slot.destination = destination;
        slot.busyNanos = System.nanoTime();
        slot.isMeasured = false;
        slot.limit.reset();
        return slot;
    }

    private boolean releaseIfEmpty(int index) {
        Slot slot = slots[index];
        if (backlog(slot.fd) > 0) {
            return false;
        }
        assigned--;
        slots[index] = slots[assigned];
        slots[assigned] = slot;
        return true;
    }

    /**
     * Sets DF and the mark for a path. Returns false if the kernel refuses: a datagram that IPsec
     * is to encrypt must not leave without its mark.
     */
    private boolean configure(Slot slot, SendPath path) {
        if (slot.path != path) {
            slot.path = null;
            if (family.setDontFragment(state, slot.fd, path != SendPath.FRAGMENTABLE) >= 0
                    && setMark(slot, path == SendPath.MARKED ? mark : Endpoint.NO_MARK)) {
                slot.path = path;
            }
        }
        return slot.path == path;
    }

    private boolean setMark(Slot slot, int value) {
        return mark == Endpoint.NO_MARK
                || set(slot, SocketConstants.SOL_SOCKET, SocketConstants.SO_MARK, value);
    }

    private boolean set(Slot slot, int level, int option, int value) {
        return Sockets.setsockoptInt(state, slot.fd, level, option, value) >= 0;
    }
}
