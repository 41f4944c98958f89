package weave.core.policy;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Addresses that begin with the same bits; a single one has all of its bits fixed. IPv4 stands in
 * the range of IPv6 that is meant for it, {@code ::ffff:0:0/96}, and in no other prefix.
 *
 * @param high the first 64 bits; those behind the prefix are 0
 * @param low the other ones
 * @param length in bits of IPv6, 0 to 128
 */
public record AddressPrefix(long high, long low, int length) {
    public static final int LENGTH_MAX = 128;

    /** Where IPv4 begins in an address of 128 bits. */
    private static final int IPV4_BITS = 96;

    private static final long IPV4_MARK = 0xFFFFL << Integer.SIZE;
    private static final int IPV4_LENGTH = 4;
    private static final int IPV6_LENGTH = 16;
    private static final int BYTE_MAX = 255;

    /** Every IPv4 address. */
    public static final AddressPrefix IPV4 = new AddressPrefix(0, IPV4_MARK, IPV4_BITS);

    /** Every IPv6 address. */
    public static final AddressPrefix IPV6 = new AddressPrefix(0, 0, 0);

    /** Sets the bits behind the prefix to 0: old objects of Kubernetes have others. */
    public AddressPrefix {
        if (length < 0 || length > LENGTH_MAX) {
            throw new IllegalArgumentException("a prefix of " + length + " bits");
        }
        high &= mask(length);
        low &= mask(length - Long.SIZE);
    }

    /** The first {@code bits} of 64. */
    private static long mask(int bits) {
        return bits <= 0 ? 0 : bits >= Long.SIZE ? -1 : -1L << (Long.SIZE - bits);
    }

    /** Whether these 128 bits begin with the prefix, whatever their family. Does not allocate. */
    public boolean matches(long otherHigh, long otherLow) {
        return (otherHigh & mask(length)) == high && (otherLow & mask(length - Long.SIZE)) == low;
    }

    /** An IPv4 address as a number, its first byte the most significant. */
    public static AddressPrefix ofIpv4(int address) {
        return new AddressPrefix(0, IPV4_MARK | Integer.toUnsignedLong(address), LENGTH_MAX);
    }

    /** Parses one host address; empty for a wider prefix or for text that is no address. */
    public static Optional<AddressPrefix> parseSingle(String text) {
        return parse(text).filter(AddressPrefix::isSingle);
    }

    /**
     * Reads {@code 10.0.0.0/8}, {@code fd00::/8} or a single address.
     *
     * @return empty if it is neither
     */
    public static Optional<AddressPrefix> parse(String text) {
        int slash = text.indexOf('/');
        Optional<AddressPrefix> address = address(slash < 0 ? text : text.substring(0, slash));
        if (slash < 0 || address.isEmpty()) {
            return address;
        }
        String bits = text.substring(slash + 1);
        int most = text.indexOf(':') < 0 ? Integer.SIZE : LENGTH_MAX;
        if (!bits.matches("[0-9]{1,3}") || Integer.parseInt(bits) > most) {
            return Optional.empty();
        }
        int length = LENGTH_MAX - most + Integer.parseInt(bits);
        return Optional.of(new AddressPrefix(address.get().high, address.get().low, length));
    }

    private static Optional<AddressPrefix> address(String text) {
        if (text.indexOf(':') < 0) {
            return ipv4(text);
        }
        try {
            byte[] bytes =
                    text.matches("[0-9a-fA-F:.]+")
                            ? InetAddress.ofLiteral(text).getAddress()
                            : new byte[0];
            return of(bytes);
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** With leading zeros, too, which old objects of Kubernetes have; they mean nothing. */
    private static Optional<AddressPrefix> ipv4(String text) {
        String[] parts = text.split("\\.", -1);
        int address = 0;
        for (String part : parts) {
            if (!part.matches("[0-9]{1,3}") || Integer.parseInt(part) > BYTE_MAX) {
                return Optional.empty();
            }
            address = address << Byte.SIZE | Integer.parseInt(part);
        }
        return parts.length == IPV4_LENGTH ? Optional.of(ofIpv4(address)) : Optional.empty();
    }

    /** A single address from its bytes; empty if they are not 4 or 16. */
    public static Optional<AddressPrefix> of(byte[] address) {
        if (address.length == IPV4_LENGTH) {
            return Optional.of(ofIpv4(ByteBuffer.wrap(address).getInt()));
        }
        if (address.length != IPV6_LENGTH) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(address);
        return Optional.of(new AddressPrefix(bytes.getLong(), bytes.getLong(), LENGTH_MAX));
    }

    public boolean isIpv4() {
        return length >= IPV4_BITS
                && high == 0
                && low >>> Integer.SIZE == IPV4_MARK >>> Integer.SIZE;
    }

    public boolean isSingle() {
        return length == LENGTH_MAX;
    }

    /** Whether all addresses of another one are in this one. */
    public boolean contains(AddressPrefix other) {
        return length <= other.length
                && isIpv4() == other.isIpv4()
                && (other.high & mask(length)) == high
                && (other.low & mask(length - Long.SIZE)) == low;
    }

    /** As it is usually written; a single address without its length. */
    @Override
    public String toString() {
        String bits = isSingle() ? "" : "/" + (isIpv4() ? length - IPV4_BITS : length);
        if (isIpv4()) {
            int address = (int) low;
            return (address >>> 24)
                    + "."
                    + (address >>> 16 & BYTE_MAX)
                    + "."
                    + (address >>> 8 & BYTE_MAX)
                    + "."
                    + (address & BYTE_MAX)
                    + bits;
        }
        return ipv6() + bits;
    }

    /** By RFC 5952: the longest run of zeros is left out. */
    private String ipv6() {
        int[] groups = new int[Long.BYTES];
        for (int i = 0; i < groups.length; i++) {
            long half = i < groups.length / 2 ? high : low;
            groups[i] = (int) (half >>> (3 - i % 4) * Short.SIZE) & 0xFFFF;
        }
        int begin = 0;
        int most = 1;
        for (int i = 0; i < groups.length; i++) {
            int end = i;
            while (end < groups.length && groups[end] == 0) {
                end++;
            }
            if (end - i > most) {
                begin = i;
                most = end - i;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < groups.length; i++) {
            if (most > 1 && i == begin) {
                text.append("::");
                i += most - 1;
            } else {
                boolean isFirst = text.isEmpty() || text.charAt(text.length() - 1) == ':';
                text.append(isFirst ? "" : ":").append(Integer.toHexString(groups[i]));
            }
        }
        return text.toString();
    }
}
