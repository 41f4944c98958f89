package weave.tools.observe.page;

import java.util.HashMap;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;

/** Each host's share of the allocation range. Not thread-safe. */
final class AddressShares {
    private Map<PeerName, Double> shares = Map.of();

    /** Recomputes the shares from the snapshot's ring. */
    void update(DaemonSnapshot snapshot) {
        shares = new HashMap<>();
        snapshot.addresses().ifPresent(this::count);
    }

    private void count(IpamStatus status) {
        for (IpamStatus.Entry entry : status.entries()) {
            shares.merge(
                    entry.peer(), (double) entry.size() / status.universe().size(), Double::sum);
        }
    }

    /** The host's share, from 0 to 1. */
    double of(PeerName host) {
        return shares.getOrDefault(host, 0.0);
    }
}
