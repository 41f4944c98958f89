package weave.gossip.mesh;

import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * What this peer knows about running hosts that share a peer name.
 *
 * @param yieldedTo the host that keeps our name; present while this host is the clone
 * @param verifying whether a peer is checking that no other running host has our name
 * @param joined whether this host has had a neighbour, and has not yielded since
 * @param clones other hosts that were recently refused for a duplicate name, ours or another
 */
public record IdentityStatus(
        Optional<Host> yieldedTo, boolean verifying, boolean joined, List<Host> clones) {
    public IdentityStatus {
        clones = List.copyOf(clones);
    }

    /**
     * One of the hosts that share a name.
     *
     * @param address its IP address; empty if unknown
     */
    public record Host(PeerName name, String address) {
        /** The host, as part of a sentence. */
        public String describe() {
            return address.isEmpty() ? "another host" : "the host at " + address;
        }
    }
}
