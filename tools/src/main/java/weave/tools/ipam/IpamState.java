package weave.tools.ipam;

/** How far address management is: the first that applies. */
public enum IpamState {
    /** Nobody has wanted an address yet. */
    IDLE,
    /** The peers agree on who owns what, and this one has a vote. */
    ELECTING,
    /** The other peers agree on who owns what. */
    PRIMING,
    /** Whoever owns addresses is out of reach. */
    OWNERS_UNREACHABLE,
    /** Somebody waits until an address is free. */
    SHORT_OF_ADDRESSES,
    READY;

    public static IpamState of(IpamReport ipam) {
        if (ipam.entries() == null) {
            return ipam.paxos() == null ? IDLE : ipam.paxos().elector() ? ELECTING : PRIMING;
        }
        if (ipam.entries().stream().noneMatch(part -> part.size() > 0 && part.isKnownPeer())) {
            return OWNERS_UNREACHABLE;
        }
        return ipam.pendingAllocates() == null ? READY : SHORT_OF_ADDRESSES;
    }
}
