package weave.core.fastdp;

import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.sleeve.SleeveLayout;

/**
 * How long packets of containers and of the underlay may be; nowhere else is this computed. All
 * lengths are those of whole IP packets, in bytes.
 *
 * <pre>
 *   | IP (20) | ESP (34) | UDP (8) | VXLAN (8) | Ethernet (14) | packet of a container |
 *             `- if encrypted
 * </pre>
 *
 * <p>An IPv6 underlay takes 20 bytes more.
 */
public final class FastMtu {
    /**
     * The MTU of containers if nobody chose another. Their packets fit into an IPv4 underlay of
     * 1460, encrypted or not.
     */
    public static final int DEFAULT = 1376;

    /** What IPv4 asks of every link, RFC 791. */
    public static final int MIN = 68;

    /** A TAP's largest: 65535 less an Ethernet header. */
    public static final int MAX = 65_521;

    /** Linux disables IPv6 on an interface with a smaller MTU. */
    public static final int IPV6_MIN = 1280;

    /** The largest MTU of common switches. Only virtual links have more. */
    public static final int JUMBO_MAX = 9216;

    private static final int VXLAN_OVERHEAD = 50;
    private static final int ESP_OVERHEAD = 34;
    private static final int IPV6_EXTRA = Ipv6.HEADER_LENGTH - Ipv4.HEADER_LENGTH_MIN;

    /** ESP pads to a multiple of four bytes. */
    private static final int ALIGNMENT = 4;

    private FastMtu() {}

    /** The MTU that an IPv4 underlay needs for packets of containers of this length. */
    public static int underlay(int mtu, boolean encrypted) {
        return mtu + VXLAN_OVERHEAD + (encrypted ? ESP_OVERHEAD : 0);
    }

    /** The same for an underlay of either family. */
    public static int underlay(int mtu, boolean encrypted, boolean isIpv6) {
        return underlay(mtu, encrypted) + (isIpv6 ? IPV6_EXTRA : 0);
    }

    /** The largest MTU that containers may have on this underlay with or without encryption. */
    public static int largest(int underlayMtu, boolean encrypted, boolean isIpv6) {
        return encrypted ? advised(underlayMtu, isIpv6) : underlayMtu - underlay(0, false, isIpv6);
    }

    /** The largest MTU that containers may have on this IPv4 underlay, whether encrypted or not. */
    public static int advised(int underlayMtu) {
        int most = underlayMtu - VXLAN_OVERHEAD - ESP_OVERHEAD;
        return most - most % ALIGNMENT;
    }

    /** The same for an underlay of either family. */
    public static int advised(int underlayMtu, boolean isIpv6) {
        return advised(underlayMtu - (isIpv6 ? IPV6_EXTRA : 0));
    }

    /**
     * The MTU that {@code --mtu=auto} derives from an uplink's. It has room for ESP and for
     * encrypted sleeve, because a host may begin to encrypt or fall back at any time.
     */
    public static int automatic(int underlayMtu, boolean isIpv6) {
        int usable = Math.min(underlayMtu, JUMBO_MAX);
        int fitting =
                Math.min(advised(usable, isIpv6), SleeveLayout.largestMtu(usable, true, isIpv6));
        return Math.max(IPV6_MIN, fitting);
    }

    /**
     * The same as {@link #advised(int, boolean)}, but it leaves no room for unused encryption where
     * that would cost IPv6.
     */
    public static int advised(int underlayMtu, boolean encrypted, boolean isIpv6) {
        int advised = advised(underlayMtu, isIpv6);
        return largest(underlayMtu, encrypted, isIpv6) >= IPV6_MIN
                ? Math.max(advised, IPV6_MIN)
                : advised;
    }
}
