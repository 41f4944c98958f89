package weave.core.conductor;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import weave.core.peer.PeerName;

/**
 * The connected neighbours that need the same MTU on every host: Weave Net, and weaved up to 0.2.0.
 * Written by the conductor, and read by any thread.
 */
public final class FixedMtus {
    /** The MTU of a neighbour that has neither announced nor shown one. */
    public static final int UNKNOWN = 0;

    private record Entry(long connectionUid, int mtu) {}

    private final Map<Long, Entry> entries = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    /** Each neighbour's MTU in bytes, or {@link #UNKNOWN}. */
    public Map<PeerName, Integer> current() {
        Map<PeerName, Integer> mtus = new HashMap<>();
        entries.forEach((peer, entry) -> mtus.put(new PeerName(peer), entry.mtu));
        return mtus;
    }

    /** Sets the listener that runs after a change. It must not block. */
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /** An unknown MTU does not replace one that the connection's other overlay has learned. */
    void put(long peer, long connectionUid, int mtu) {
        Entry known = entries.get(peer);
        if (mtu != UNKNOWN || known == null || known.connectionUid != connectionUid) {
            entries.put(peer, new Entry(connectionUid, mtu));
            listener.run();
        }
    }

    void remove(long peer, long connectionUid) {
        Entry known = entries.get(peer);
        if (known != null && known.connectionUid == connectionUid) {
            entries.remove(peer);
            listener.run();
        }
    }
}
