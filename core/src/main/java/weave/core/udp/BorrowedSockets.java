package weave.core.udp;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The lane sockets that a {@link DatagramReceiver} reads besides its own, while a connection's main
 * flow has failed. The conductor changes the set, so that may allocate; ingress only reads it.
 */
public final class BorrowedSockets {
    /**
     * @param sender the only accepted source, because the host's rules for the main port do not
     *     cover this one
     */
    record Entry(int fd, int port, UdpAddress sender) {}

    private final List<Entry> entries = new ArrayList<>();
    private final AtomicReference<Entry[]> published = new AtomicReference<>(new Entry[0]);

    BorrowedSockets() {}

    public void add(LaneSocket socket, UdpAddress sender) {
        entries.add(new Entry(socket.fd(), socket.port(), sender));
        published.setRelease(entries.toArray(Entry[]::new));
    }

    public void remove(LaneSocket socket) {
        entries.removeIf(one -> one.fd == socket.fd());
        published.setRelease(entries.toArray(Entry[]::new));
    }

    Entry[] entries() {
        return published.getAcquire();
    }
}
