package weave.gossip.ipam;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An address and how many of its bits the whole network shares, such as {@code 10.32.0.1/12}. If no
 * bit behind the prefix is set, it stands for the network itself. Addresses of IPv4 are also
 * numbers: the peers share out ranges of them.
 *
 * @param address IPv4 or IPv6, with what is behind the prefix
 * @param prefixLength 0 to 32, or to 128
 */
public record Cidr(InetAddress address, int prefixLength) {
    private static final Pattern ZERO_GROUPS = Pattern.compile("(^|:)(0(:|$)){2,}");

    public Cidr {
        if (prefixLength < 0 || prefixLength > bits(address)) {
            throw new IllegalArgumentException(
                    text(address) + "/" + prefixLength + " is not a valid CIDR");
        }
    }

    /**
     * One of IPv4.
     *
     * @param address unsigned, 32 bits
     */
    public Cidr(long address, int prefixLength) {
        this(address(Ipv4.octets(address)), prefixLength);
    }

    /** An address as a network of its own. */
    public static Cidr ofOne(InetAddress address) {
        return new Cidr(address, bits(address));
    }

    /**
     * Reads {@code 10.32.0.1/12} or {@code fd00::1/64}.
     *
     * @throws IllegalArgumentException if it is anything else, or everything: {@code 0.0.0.0/0}
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        if (slash > 0 && text.substring(slash + 1).matches("[0-9]{1,3}")) {
            try {
                InetAddress address = literal(text.substring(0, slash));
                int length = Integer.parseInt(text.substring(slash + 1));
                if (length > 0) {
                    return new Cidr(address, length);
                }
            } catch (IllegalArgumentException _) {
                // Refused like any other.
            }
        }
        throw new IllegalArgumentException(
                "\"" + text.replaceAll("\\p{Cntrl}", "?") + "\": want <address>/<prefix length>");
    }

    /**
     * Reads {@code 10.32.0.1/12}, and refuses in Weave Net's words.
     *
     * @throws IllegalArgumentException if it is anything else
     */
    public static Cidr parseIpv4(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException("invalid CIDR address: " + text);
        }
        return parseIpv4(text.substring(0, slash), text.substring(slash + 1));
    }

    /**
     * Reads an address and a prefix length, and refuses in Weave Net's words.
     *
     * @throws IllegalArgumentException if either is anything else
     */
    public static Cidr parseIpv4(String address, String prefixLength) {
        boolean isNumber = prefixLength.matches("[0-9]{1,2}");
        if (!isNumber || Integer.parseInt(prefixLength) > Ipv4.BITS) {
            throw new IllegalArgumentException(
                    "invalid CIDR address: " + address + "/" + prefixLength);
        }
        return new Cidr(Ipv4.parse(address), Integer.parseInt(prefixLength));
    }

    /**
     * Reads an address alone. Java reads 10.1 as 10.0.0.1; here it is a mistake.
     *
     * @throws IllegalArgumentException if it is anything else
     */
    public static InetAddress literal(String text) {
        if (text.indexOf(':') < 0 && !text.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}")) {
            throw new IllegalArgumentException(text);
        }
        return InetAddress.ofLiteral(text);
    }

    public boolean isIpv4() {
        return address instanceof Inet4Address;
    }

    /** The network: the address with zeros behind the prefix. */
    public Cidr network() {
        byte[] bytes = address.getAddress();
        for (int bit = prefixLength; bit < bytes.length * Byte.SIZE; bit++) {
            bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> bit % Byte.SIZE);
        }
        return new Cidr(address(bytes), prefixLength);
    }

    /** Whether no bit behind the prefix is set. */
    public boolean isNetwork() {
        return equals(network());
    }

    /** Whether all of this network is in another. */
    public boolean isWithin(Cidr other) {
        return isIpv4() == other.isIpv4()
                && prefixLength >= other.prefixLength
                && new Cidr(address, other.prefixLength).network().equals(other.network());
    }

    /**
     * Why no interface can have this address; empty if one can. One may have the network's first
     * address, as with Weave Net. Networks of one or two addresses have none that stands for all of
     * it, RFC 3021.
     */
    public Optional<String> objection() {
        boolean isOne =
                !address.isLoopbackAddress()
                        && !address.isMulticastAddress()
                        && !address.isAnyLocalAddress()
                        && (address.getAddress()[0] != 0 || !isIpv4());
        if (!isOne) {
            return Optional.of(this + ": not a usable host address");
        }
        boolean isBroadcast = isIpv4() && size() > 2 && number() == start() + size() - 1;
        return isBroadcast
                ? Optional.of(this + ": is the subnet's broadcast address: choose another")
                : Optional.empty();
    }

    /** The address as an unsigned number of 32 bits; only of IPv4, as all below. */
    public long number() {
        return Ipv4.address(address.getAddress());
    }

    /** How many addresses the network has. */
    public long size() {
        assert isIpv4() : this;
        return 1L << Ipv4.BITS - prefixLength;
    }

    /** The network's first address. */
    public long start() {
        return number() - number() % size();
    }

    /** All addresses of the network. */
    public AddressRange range() {
        return new AddressRange(start(), start() + size());
    }

    /** The addresses that hosts may have: all but the network's own and its broadcast address. */
    public AddressRange hosts() {
        return size() > 2 ? new AddressRange(start() + 1, start() + size() - 1) : range();
    }

    /** The address alone; of IPv6 in the short form. */
    public String addressText() {
        return text(address);
    }

    /** An address; of IPv6 in the short form of RFC 5952. */
    public static String text(InetAddress address) {
        String full = address.getHostAddress();
        if (address instanceof Inet4Address) {
            return full;
        }
        return ZERO_GROUPS
                .matcher(full)
                .results()
                .max(Comparator.comparingInt(run -> run.group().replace(":", "").length()))
                .map(run -> full.substring(0, run.start()) + "::" + full.substring(run.end()))
                .orElse(full);
    }

    @Override
    public String toString() {
        return addressText() + "/" + prefixLength;
    }

    static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}
