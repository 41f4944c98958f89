package weave.xdp.port;

/** What became of a received frame. In all cases but the first two it was dropped. */
public enum Arrival {
    /** The frame held a datagram for us. */
    DATAGRAM,

    /**
     * The frame held a datagram for us, whose checksum covers only the pseudo-header. The sending
     * host leaves the rest to a network card, but the link is a virtual one that has no card.
     */
    DATAGRAM_WITHOUT_CHECKSUM,

    /** The frame ended before its headers did, or before the datagram whose length they state. */
    CUT_OFF,

    /**
     * The frame was not IP, not UDP, or a fragment. The XDP program gives no such frame to the
     * socket.
     */
    NOT_UDP,

    /**
     * The lengths in the IP and UDP headers contradict each other, the version is wrong, or an IPv6
     * source is IPv4-mapped.
     */
    MALFORMED,

    /** The frame's IPv4 header was damaged on the way. */
    WRONG_IP_CHECKSUM,

    /** The frame's UDP datagram was damaged on the way, or came over IPv6 without a checksum. */
    WRONG_UDP_CHECKSUM,

    /** The frame came in several pieces and was longer than there is room for. */
    TOO_LONG;

    /** Tells whether the datagram goes on to ingress. */
    boolean isGood() {
        return ordinal() <= DATAGRAM_WITHOUT_CHECKSUM.ordinal();
    }
}
