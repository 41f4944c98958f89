package weave.xdp.program;

/**
 * What the program did with a packet, and why. In all cases but the first, the kernel gets the
 * packet unchanged.
 */
public enum PacketOutcome {
    REDIRECTED("redirected to the AF_XDP socket of their queue"),
    WITHOUT_SOCKET("passed: overlay traffic on a queue without an AF_XDP socket"),
    OF_OTHER_PROTOCOL("passed: neither IPv4 nor IPv6, or behind more than two VLAN tags"),
    TO_MANY("passed: to a multicast or broadcast MAC address"),
    NOT_UDP("passed: not UDP, or behind an IPv6 extension header"),
    FRAGMENT("passed: fragments"),
    TO_OTHER_PORT("passed: to a non-overlay port"),
    TO_OTHER_ADDRESS("passed: to an address that is not local in that VLAN"),
    CUT_OFF("passed: headers truncated or not in the first buffer"),
    INCOMPLETE("passed: checksum not yet computed, or aggregated beyond the link MTU"),
    MALFORMED("passed: invalid IP version or length fields"),
    TRUNCATED(
            "passed: overlay traffic truncated at 1,024 bytes or more, for example by a small"
                    + " buffer");

    private final String meaning;

    PacketOutcome(String meaning) {
        this.meaning = meaning;
    }

    /** The outcome in words, which continue a sentence that begins with "packets". */
    public String meaning() {
        return meaning;
    }
}
