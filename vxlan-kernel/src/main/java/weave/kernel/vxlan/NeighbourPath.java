package weave.kernel.vxlan;

/**
 * How container frames reach one neighbour.
 *
 * @param link the index of the link on the route to it; 0 if unknown or not used by this datapath
 * @param isIpv6 whether the underlay is IPv6
 */
public record NeighbourPath(long peer, Kind kind, int link, boolean isIpv6) {
    /** The encapsulation. */
    public enum Kind {
        /** IPv4 packets go without encapsulation, other frames in VXLAN. */
        DIRECT,
        VXLAN,
        ESP,
        /** Sleeve, a TCP tunnel, or VXLAN that the daemon sends. */
        USER_SPACE
    }
}
