package weave.tools.host.firewall.rules;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Consecutive IPv4 or IPv6 addresses.
 *
 * @param bits 32 or 128
 * @param last inclusive
 */
public record AddressSpan(int bits, BigInteger first, BigInteger last) {
    private static final AddressSpan LOOPBACK_4 = of(InetAddress.ofLiteral("127.0.0.0"), 8);
    private static final AddressSpan LOOPBACK_6 = of(InetAddress.ofLiteral("::1"), 128);
    private static final AddressSpan LINK_LOCAL_6 = of(InetAddress.ofLiteral("fe80::"), 10);

    /** The subnet of an address. */
    public static AddressSpan of(InetAddress address, int prefixLength) {
        return of(address.getAddress(), prefixLength);
    }

    /** A single address. */
    public static AddressSpan of(byte[] address) {
        return of(address, address.length * Byte.SIZE);
    }

    static AddressSpan of(byte[] address, int prefixLength) {
        int bits = address.length * Byte.SIZE;
        BigInteger hosts = BigInteger.ONE.shiftLeft(bits - prefixLength).subtract(BigInteger.ONE);
        BigInteger number = new BigInteger(1, address);
        return new AddressSpan(bits, number.andNot(hosts), number.or(hosts));
    }

    /** Parses an address with an optional prefix length; empty for anything else. */
    public static Optional<AddressSpan> parse(String text) {
        int slash = text.indexOf('/');
        try {
            byte[] address =
                    InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash)).getAddress();
            int bits = address.length * Byte.SIZE;
            int length = slash < 0 ? bits : Integer.parseInt(text.substring(slash + 1));
            // InetAddress turns an IPv4-mapped address of IPv6 into one of IPv4.
            boolean isMapped = bits == Integer.SIZE && text.contains(":");
            return isMapped || length < 0 || length > bits
                    ? Optional.empty()
                    : Optional.of(of(address, length));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public boolean isSingle() {
        return first.equals(last);
    }

    public boolean isRoutableIpv6() {
        return bits == LINK_LOCAL_6.bits && !LINK_LOCAL_6.contains(this);
    }

    public boolean isAll() {
        return first.signum() == 0 && last.bitCount() == bits;
    }

    public boolean isIpv6() {
        return bits == LINK_LOCAL_6.bits;
    }

    public boolean isLoopback() {
        return LOOPBACK_4.contains(this) || LOOPBACK_6.contains(this);
    }

    public boolean contains(AddressSpan other) {
        return bits == other.bits
                && first.compareTo(other.first) <= 0
                && last.compareTo(other.last) >= 0;
    }

    public boolean overlaps(AddressSpan other) {
        return bits == other.bits
                && first.compareTo(other.last) <= 0
                && last.compareTo(other.first) >= 0;
    }
}
