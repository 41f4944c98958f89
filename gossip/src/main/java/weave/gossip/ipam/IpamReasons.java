package weave.gossip.ipam;

/**
 * The reason codes of {@link IpamProblem}. The manual's rows are generated from the comments, as
 * the daemon's class {@code Reasons} describes.
 */
final class IpamReasons {
    // Addresses

    /**
     * Fail: several containers or hosts use the same address. Remove it from all but one: run
     * {@code weave detach} for a container, or {@code weave hide} on a host whose bridge has it.
     */
    static final String DUPLICATE_ADDRESS = "DuplicateAddress";

    /**
     * Fail: a peer's IPAM ring or range conflicts with this host's. Run {@code weave ipam check}.
     */
    static final String RING_CONFLICT = "RingConflict";

    /**
     * Warn: a container here uses an address that another peer owns and does not release. Find the
     * other container with {@code weave ps} on that peer, and detach one of the two.
     */
    static final String CLAIM_DENIED = "ClaimDenied";

    /**
     * Warn or fail: this host holds back addresses until an unreachable peer responds, because this
     * host started without a saved ring or had a conflict with that peer. This is a failure while
     * this host has no ring. Start or remove that peer.
     */
    static final String ALLOCATION_HELD = "AllocationHeld";

    /**
     * Warn: {@code --ipalloc-range} has changed, but containers still use the old range. Revert the
     * flag, or remove the containers from all hosts and restart the daemon.
     */
    static final String RANGE_CHANGE_REFUSED = "RangeChangeRefused";

    /**
     * Warn: addresses reserved by {@code POST /ip} may have been lost with the state. Reserve them
     * again with {@code PUT /ip}. Reported for an hour.
     */
    static final String UNKNOWN_RESERVATIONS = "UnknownReservations";

    private IpamReasons() {}
}
