package weave.kernel.uplink;

/**
 * The largest packets that the stack hands to a link (GSO) and coalesces from it (GRO), in bytes.
 * The kernel cuts a larger packet to the MTU.
 */
public record OffloadLimits(int gsoIpv4, int gsoIpv6, int groIpv4, int groIpv6) {
    /** The default, and the most without BIG TCP. */
    public static final int LEGACY = 65_536;

    /** What {@code --big-tcp=on} raises an uplink to; larger packets gain no more. */
    public static final int RAISED = 196_608;

    /** The same limit in both directions and families. */
    public static OffloadLimits of(int size) {
        return new OffloadLimits(size, size, size, size);
    }

    public int gso(boolean isIpv6) {
        return isIpv6 ? gsoIpv6 : gsoIpv4;
    }

    /** The largest of the four. */
    public int max() {
        return Math.max(Math.max(gsoIpv4, gsoIpv6), Math.max(groIpv4, groIpv6));
    }

    /** These limits, each raised to at least {@code size}. */
    public OffloadLimits atLeast(int size) {
        return new OffloadLimits(
                Math.max(gsoIpv4, size),
                Math.max(gsoIpv6, size),
                Math.max(groIpv4, size),
                Math.max(groIpv6, size));
    }

    /** These limits with other ones for GSO. */
    public OffloadLimits withGso(int ipv4, int ipv6) {
        return new OffloadLimits(ipv4, ipv6, groIpv4, groIpv6);
    }
}
