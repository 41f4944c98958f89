package weave.gossip.ipam;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Pairs each address of the allocation range with an IPv6 address, its twin. The ring holds only
 * the IPv4 address, and whoever holds that owns both.
 *
 * <pre>
 *   prefix of /96 or shorter   10.32.0.7/12 = fd00::a20:7/108   the IPv4 address is appended
 *   longer prefix              10.32.0.7/12 = fd00::7/108       the offset in the range is
 * </pre>
 *
 * @param prefix an IPv6 network that is at least as large as the range
 * @param range the IPv4 allocation range
 */
public record Ipv6Mapping(Cidr prefix, Cidr range) {
    /** An IPv4 subnet /n corresponds to an IPv6 subnet /(96 + n). */
    public static final int EXTRA_BITS = 96;

    private static final int LAST_WORD = EXTRA_BITS / Byte.SIZE;
    private static final Cidr RESERVED = Cidr.parse("::/8");

    public Ipv6Mapping {
        Optional<String> objection = objection(prefix, range);
        if (objection.isPresent()) {
            throw new IllegalArgumentException(prefix + ": want " + objection.get());
        }
    }

    /** What is wanted instead of an unsuitable prefix; empty if it suits the range. */
    public static Optional<String> objection(Cidr prefix, Cidr range) {
        InetAddress address = prefix.address();
        if (prefix.isIpv4()
                || address.isMulticastAddress()
                || address.isLinkLocalAddress()
                || Cidr.ofOne(address).isWithin(RESERVED)) {
            return Optional.of("a unique local or global IPv6 network, like fd12:3456:789a::/64");
        }
        if (!prefix.isNetwork()) {
            return Optional.of("a network without host bits, like " + prefix.network());
        }
        int lengthMax = EXTRA_BITS + range.prefixLength();
        return prefix.prefixLength() > lengthMax
                ? Optional.of("a prefix of /" + lengthMax + " or shorter, to hold " + range)
                : Optional.empty();
    }

    /** The twins of the whole range. */
    public Cidr block() {
        return new Cidr(atOffset(0), EXTRA_BITS + range.prefixLength());
    }

    /** The twin of an IPv4 address or subnet; empty if it is not in the range. */
    public Optional<Cidr> toIpv6(Cidr ipv4) {
        if (!Cidr.ofOne(ipv4.address()).isWithin(range)) {
            return Optional.empty();
        }
        int length = Math.max(EXTRA_BITS + ipv4.prefixLength(), prefix.prefixLength());
        return Optional.of(new Cidr(atOffset(ipv4.number() - range.start()), length));
    }

    /**
     * The twin of an IPv6 address or subnet; empty if it is not in the {@link #block}. A prefix
     * length that IPv4 cannot express becomes that of the range.
     */
    public Optional<Cidr> toIpv4(Cidr ipv6) {
        if (!Cidr.ofOne(ipv6.address()).isWithin(block())) {
            return Optional.empty();
        }
        int word = ByteBuffer.wrap(ipv6.address().getAddress()).getInt(LAST_WORD);
        long offset = Integer.toUnsignedLong(word) % range.size();
        int length = ipv6.prefixLength() - EXTRA_BITS;
        return Optional.of(
                new Cidr(range.start() + offset, length > 0 ? length : range.prefixLength()));
    }

    private InetAddress atOffset(long offset) {
        ByteBuffer bytes = ByteBuffer.wrap(prefix.address().getAddress());
        long first = prefix.prefixLength() > EXTRA_BITS ? bytes.getInt(LAST_WORD) : range.start();
        return Cidr.address(bytes.putInt(LAST_WORD, (int) (first + offset)).array());
    }
}
