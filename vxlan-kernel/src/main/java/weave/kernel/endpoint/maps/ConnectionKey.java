package weave.kernel.endpoint.maps;

import static weave.linux.bpf.NetworkOrder.network16;

import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/**
 * The key of the connection table: a connection as its container's port sees it, the same in both
 * directions. Addresses have 16 bytes, IPv4 as {@code ::ffff:10.32.0.1}; addresses and TCP or UDP
 * ports are in network order. {@code LegacyFlows} has the same key.
 */
public final class ConnectionKey {
    public static final Struct LAYOUT = new Struct();
    public static final Field OWN_ADDRESS = LAYOUT.bytes(Addresses.LENGTH);
    public static final Field OTHER_ADDRESS = LAYOUT.bytes(Addresses.LENGTH);

    /** The index of the container's port; never 0. */
    public static final Field IFINDEX = LAYOUT.u32();

    public static final Field OWN_PORT = LAYOUT.u16();
    public static final Field OTHER_PORT = LAYOUT.u16();
    public static final Field PROTOCOL = LAYOUT.u8();
    public static final Field KIND = LAYOUT.u8();
    static final Field PADDING = LAYOUT.u16();

    /** Both ports; in the entry of a fragmented packet, its identification. */
    public static final Field PORTS = new Field(OWN_PORT.offset(), Integer.BYTES);

    /** The bit of a port that marks the upper half of the range, where most clients take theirs. */
    public static final int EPHEMERAL = network16(0x8000);

    /** A connection, by its addresses after service translation. */
    public static final int CONNECTION = 0;

    /** A fragmented packet from the container. */
    public static final int FRAGMENTS_OUT = 1;

    /** A fragmented packet to the container. */
    public static final int FRAGMENTS_IN = 2;

    /** A translated connection, by the addresses that the container uses. */
    public static final int ALIAS = 3;

    /**
     * A port's DHCP request, with the transaction id as its ports; addresses and protocol are 0.
     */
    public static final int DHCP_REQUEST = 4;

    /** A neighbour solicitation to the container; only the other address is set. */
    public static final int SOLICITATION = 5;

    /** A fragmented packet from the container, whose first fragment has not come yet. */
    public static final int EARLY_FRAGMENTS = 6;

    private ConnectionKey() {}
}
