package weave.gossip.ipam;

/**
 * The reason codes of {@link IpamProblem}. The manual's rows are generated from the comments, as
 * the daemon's class {@code Reasons} describes.
 */
final class IpamReasons {
    // Addresses

    /**
     * Fail: an address is in use twice. Detach one holder, or run {@code weave hide} for a bridge.
     */
    static final String DUPLICATE_ADDRESS = "DuplicateAddress";

    /**
     * Fail: a peer's IPAM ring or range conflicts with this host's. Run {@code weave ipam check}.
     */
    static final String RING_CONFLICT = "RingConflict";

    /** Warn: another peer does not release an address in use here. Detach one holder. */
    static final String CLAIM_DENIED = "ClaimDenied";

    /**
     * Warn or fail: this host waits for a peer, after a start without a saved ring or a conflict; a
     * failure while it has no ring. Start or remove that peer.
     */
    static final String ALLOCATION_HELD = "AllocationHeld";

    /**
     * Warn: the old range is still in use. Revert {@code --ipalloc-range}, or remove all
     * containers.
     */
    static final String RANGE_CHANGE_REFUSED = "RangeChangeRefused";

    /**
     * Warn: addresses reserved by {@code POST /ip} may have been lost with the state. Reserve them
     * again with {@code PUT /ip}. Reported for an hour.
     */
    static final String UNKNOWN_RESERVATIONS = "UnknownReservations";

    private IpamReasons() {}
}
