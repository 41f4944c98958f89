package weave.gossip.query;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The peers that let a query time out. They still receive requests, and are waited for again once
 * they send the message that was missing, even if its query has ended.
 */
final class UnresponsivePeers {
    /** Whether each had acknowledged the request. */
    private final Map<Recipient, Boolean> timedOut = new HashMap<>();

    void add(Recipient peer, boolean hasAcknowledged) {
        timedOut.put(peer, hasAcknowledged);
    }

    void received(Recipient peer, Message.Type type) {
        if (type == Message.Type.CHUNK) {
            timedOut.remove(peer);
        } else {
            timedOut.remove(peer, false);
        }
    }

    boolean contains(Recipient peer) {
        return timedOut.containsKey(peer);
    }

    void retain(List<Recipient> current) {
        timedOut.keySet().retainAll(Set.copyOf(current));
    }
}
