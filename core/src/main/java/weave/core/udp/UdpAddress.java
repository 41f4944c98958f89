package weave.core.udp;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import weave.core.policy.AddressPrefix;

/**
 * An underlay address of either family with a UDP port. The control plane creates these; agents
 * only pass references on and compare them, and receive into a {@link SourceAddress}.
 *
 * @param high the first 64 bits of the IPv6 address; IPv4 is mapped, as {@code ::ffff:a.b.c.d}
 * @param low its last 64 bits
 */
public record UdpAddress(long high, long low, int port) {
    /** An unknown address; as a source address, it lets the kernel choose. */
    public static final UdpAddress NONE = ofIpv4(0, 0);

    private static final long MAPPED = 0xFFFF;

    /** From the four bytes of an IPv4 address, most significant first. */
    public static UdpAddress ofIpv4(int ip, int port) {
        return new UdpAddress(0, mapped(ip), port);
    }

    /** Returns {@link #NONE} for {@code null} and for an unresolved address. */
    public static UdpAddress of(InetSocketAddress address) {
        return address == null || address.isUnresolved()
                ? NONE
                : of(address.getAddress(), address.getPort());
    }

    /** The scope of an IPv6 address is not kept. */
    public static UdpAddress of(InetAddress ip, int port) {
        ByteBuffer bytes = ByteBuffer.wrap(ip.getAddress());
        return ip instanceof Inet4Address
                ? ofIpv4(bytes.getInt(), port)
                : new UdpAddress(bytes.getLong(), bytes.getLong(), port);
    }

    /** The four bytes of an IPv4 address as a number, most significant first. */
    public static int ipOf(Inet4Address address) {
        byte[] b = address.getAddress();
        return (b[0] & 0xFF) << 24 | (b[1] & 0xFF) << 16 | (b[2] & 0xFF) << 8 | b[3] & 0xFF;
    }

    /** Java's form of an IPv4 address that is given as a number. */
    public static Inet4Address inetOf(int ip) {
        return (Inet4Address) ofIpv4(ip, 0).inet();
    }

    static long mapped(int ip) {
        return MAPPED << Integer.SIZE | Integer.toUnsignedLong(ip);
    }

    static boolean isMapped(long high, long low) {
        return high == 0 && low >>> Integer.SIZE == MAPPED;
    }

    public boolean isNone() {
        return port == 0 && hasIpOf(NONE);
    }

    public boolean isIpv6() {
        return !isMapped(high, low);
    }

    /** The IPv4 address as a number; meaningless if this {@link #isIpv6}. */
    public int ipv4() {
        return (int) low;
    }

    public boolean hasIpOf(UdpAddress other) {
        return low == other.low && high == other.high;
    }

    public UdpAddress withPort(int other) {
        return new UdpAddress(high, low, other);
    }

    public InetAddress inet() {
        try {
            return InetAddress.getByAddress(
                    ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array());
        } catch (UnknownHostException e) {
            throw new AssertionError("sixteen bytes are an IP address", e);
        }
    }

    /** Returns {@code null} for {@link #NONE}. */
    public InetSocketAddress toSocketAddress() {
        return isNone() ? null : new InetSocketAddress(inet(), port);
    }

    /** Written out, because the generated method allocates when an agent first calls it. */
    @Override
    public boolean equals(Object other) {
        return other instanceof UdpAddress that && port == that.port && hasIpOf(that);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(31 * high + low) + port;
    }

    /** {@code 10.0.0.1:6783} or {@code [fd00::1]:6783}. */
    @Override
    public String toString() {
        String ip = new AddressPrefix(high, low, AddressPrefix.LENGTH_MAX).toString();
        return (isIpv6() ? "[" + ip + "]" : ip) + ":" + port;
    }
}
