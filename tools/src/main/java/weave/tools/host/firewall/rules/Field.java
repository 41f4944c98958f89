package weave.tools.host.firewall.rules;

/** A property of a packet that rules test. Its value has the form that nftables loads. */
public enum Field {
    SOURCE,
    DESTINATION,

    /** nft merges tests of the adjacent IPv4 addresses into one. */
    BOTH_ADDRESSES,

    ETHER_TYPE,
    PROTOCOL,
    DESTINATION_PORT,

    /** The type, code and checksum of ICMPv6. */
    ICMP_HEADER,

    INPUT_NAME,
    OUTPUT_NAME,
    INPUT_INDEX,
    OUTPUT_INDEX,
    FAMILY,
    MARK,
    CONNECTION_MARK,
    STATE,
    STATUS,
    CONNECTION_TUPLE,
    SOURCE_TYPE,
    DESTINATION_TYPE,

    /** Zero unless the route to the source uses the input interface. */
    REVERSE_PATH,

    RANDOM,
    OTHER;

    /** Bits of {@link #STATE}. */
    public static final int STATE_NEW = 8;

    public static final int STATE_UNTRACKED = 64;

    /** The address type of the host's own addresses. */
    public static final int RTN_LOCAL = 2;
}
