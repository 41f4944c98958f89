package weave.tools.observe.page;

import java.util.HashMap;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;

/** Whose which part of the addresses is. For one thread at a time. */
final class Shares {
    private Map<PeerName, Double> now = Map.of();

    /** Takes note of how they are shared now. */
    void follow(Known known) {
        now = new HashMap<>();
        known.addresses().ifPresent(this::count);
    }

    private void count(IpamStatus status) {
        for (IpamStatus.Entry entry : status.entries()) {
            now.merge(entry.peer(), (double) entry.size() / status.universe().size(), Double::sum);
        }
    }

    /** The part of a host, from 0 to 1. */
    double of(PeerName host) {
        return now.getOrDefault(host, 0.0);
    }
}
