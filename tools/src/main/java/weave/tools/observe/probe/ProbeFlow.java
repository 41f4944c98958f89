package weave.tools.observe.probe;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import weave.core.frame.Ipv6;
import weave.gossip.ipam.Cidr;

/**
 * The packets of one probe. Each attempt uses the next of a block of source ports, which tells them
 * from the container's own traffic, also after NAT has replaced one of the addresses.
 *
 * @param port of the destination; 0 for ICMP
 * @param firstSourcePort a multiple of {@link #SOURCE_PORTS}
 */
public record ProbeFlow(
        Protocol protocol,
        InetAddress source,
        InetAddress destination,
        int port,
        int firstSourcePort) {
    static final int SOURCE_PORTS = 64;
    static final int IPPROTO_ICMP = 1;
    static final int IPPROTO_ICMPV6 = Ipv6.ICMPV6;
    static final int IPV4_PROTOCOL = 9;
    static final int IPV6_NEXT_HEADER = 6;
    static final int IPV6_LENGTH = 40;

    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;
    private static final int IPV4_LENGTH = 20;
    private static final int ICMP_LENGTH = 8;
    private static final int ARP_LENGTH = 28;
    private static final int NEIGHBOUR_SOLICITATION = 135;
    private static final int NEIGHBOUR_ADVERTISEMENT = 136;
    private static final int PORT_MAX = 65_535;

    /** Above the kernel's default range of ephemeral ports. */
    private static final int SOURCE_PORT_MIN = 61_056;

    /**
     * @throws IllegalArgumentException if the families differ, or a port is out of range
     */
    public ProbeFlow {
        if (source.getClass() != destination.getClass()
                || port < 0
                || port > PORT_MAX
                || firstSourcePort < SOURCE_PORT_MIN
                || firstSourcePort > PORT_MAX
                || firstSourcePort % SOURCE_PORTS != 0) {
            throw new IllegalArgumentException("not the flow of a probe");
        }
    }

    /** With a random block of source ports. */
    public static ProbeFlow of(
            Protocol protocol, InetAddress source, InetAddress destination, int port) {
        int blocks = (PORT_MAX + 1 - SOURCE_PORT_MIN) / SOURCE_PORTS;
        int first = SOURCE_PORT_MIN + ThreadLocalRandom.current().nextInt(blocks) * SOURCE_PORTS;
        return new ProbeFlow(protocol, source, destination, port, first);
    }

    /**
     * The inverse of {@link #encode}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    static ProbeFlow decode(String text) {
        String[] words = text.split(" ", -1);
        if (words.length != 5) {
            throw new IllegalArgumentException("not the flow of a probe");
        }
        return new ProbeFlow(
                Protocol.valueOf(words[0]),
                InetAddress.ofLiteral(words[1]),
                InetAddress.ofLiteral(words[2]),
                Integer.parseInt(words[3]),
                Integer.parseInt(words[4]));
    }

    /** {@code TCP 10.32.0.1 10.40.0.1 7 61056}. */
    public String encode() {
        return "%s %s %s %s %s"
                .formatted(
                        protocol, Cidr.text(source), Cidr.text(destination), port, firstSourcePort);
    }

    /** {@code TCP port 80}. */
    public String label() {
        return protocol == Protocol.ICMP ? "ICMP echo" : protocol + " port " + port;
    }

    boolean isIpv6() {
        return source instanceof Inet6Address;
    }

    /**
     * Empty if the packet is not of this flow.
     *
     * @param packet begins with its IP or ARP header, and may be truncated
     */
    Optional<PacketKind> kindOf(byte[] packet) {
        int version = packet.length == 0 ? -1 : unsigned(packet, 0) >> 4;
        PacketKind kind = null;
        if (version == 0 && !isIpv6() && packet.length >= ARP_LENGTH) {
            kind = ofLookup(unsigned(packet, 7) == 1, packet, 14, 24);
        } else if (version == 4 && !isIpv6() && packet.length >= IPV4_LENGTH) {
            kind = ofIp(packet, unsigned(packet, IPV4_PROTOCOL), 12, (packet[0] & 0xF) * 4);
        } else if (version == 6 && isIpv6() && packet.length >= IPV6_LENGTH) {
            kind = ofIp(packet, unsigned(packet, IPV6_NEXT_HEADER), 8, IPV6_LENGTH);
        }
        return Optional.ofNullable(kind);
    }

    /** Whether an IP packet is from or to an address. */
    static boolean involves(byte[] packet, InetAddress address) {
        boolean isIpv6 = address instanceof Inet6Address;
        if (packet.length < (isIpv6 ? IPV6_LENGTH : IPV4_LENGTH)
                || unsigned(packet, 0) >> 4 != (isIpv6 ? 6 : 4)) {
            return false;
        }
        return has(packet, isIpv6 ? 8 : 12, address) || has(packet, isIpv6 ? 24 : 16, address);
    }

    /** Returns {@code null} for another flow's packet, as the following methods do. */
    private PacketKind ofIp(byte[] packet, int number, int from, int payload) {
        if (packet.length < payload + 4) {
            return null;
        }
        int to = from + source.getAddress().length;
        boolean isForward = has(packet, from, source) || has(packet, to, destination);
        boolean isBackward = has(packet, from, destination) || has(packet, to, source);
        if (number == (isIpv6() ? IPPROTO_ICMPV6 : IPPROTO_ICMP)) {
            return ofIcmp(packet, payload, from, to);
        }
        if (protocol == Protocol.ICMP
                || number != (protocol == Protocol.TCP ? IPPROTO_TCP : IPPROTO_UDP)) {
            return null;
        }
        if (isForward && isSourcePort(packet, payload)) {
            return PacketKind.REQUEST;
        }
        return isBackward && isSourcePort(packet, payload + 2) ? PacketKind.REPLY : null;
    }

    private PacketKind ofIcmp(byte[] packet, int icmp, int from, int to) {
        int type = unsigned(packet, icmp);
        if (isIpv6() && (type == NEIGHBOUR_SOLICITATION || type == NEIGHBOUR_ADVERTISEMENT)) {
            return ofLookup(type == NEIGHBOUR_SOLICITATION, packet, from, to);
        }
        if (protocol == Protocol.ICMP && type == (isIpv6() ? 128 : 8)) {
            return has(packet, to, destination) ? PacketKind.REQUEST : null;
        }
        boolean isReply =
                switch (protocol) {
                    case ICMP -> type == (isIpv6() ? 129 : 0);
                    case TCP, UDP ->
                            type == (isIpv6() ? 1 : 3)
                                    && !quotesAnotherFlow(packet, icmp + ICMP_LENGTH);
                };
        return isReply && has(packet, from, destination) ? PacketKind.REPLY : null;
    }

    /** False if an ICMP error is truncated before the source port, as in a trace of nftables. */
    private boolean quotesAnotherFlow(byte[] packet, int quote) {
        if (packet.length <= quote) {
            return false;
        }
        int ports = quote + (isIpv6() ? IPV6_LENGTH : (packet[quote] & 0xF) * 4);
        return packet.length >= ports + 2 && !isSourcePort(packet, ports);
    }

    private PacketKind ofLookup(boolean isSolicitation, byte[] packet, int from, int to) {
        if (isSolicitation) {
            if (has(packet, from, source)) {
                return PacketKind.SOLICITATION;
            }
            boolean isForSource = isIpv6() || has(packet, to, source);
            return has(packet, from, destination) && isForSource ? PacketKind.REVERSE_LOOKUP : null;
        }
        if (has(packet, to, source)) {
            return PacketKind.ADVERTISEMENT;
        }
        boolean isToDestination = has(packet, from, source) && has(packet, to, destination);
        return isToDestination ? PacketKind.REVERSE_LOOKUP : null;
    }

    private boolean isSourcePort(byte[] packet, int at) {
        int number = unsigned(packet, at) << Byte.SIZE | unsigned(packet, at + 1);
        return (number & -SOURCE_PORTS) == firstSourcePort;
    }

    private static boolean has(byte[] packet, int at, InetAddress address) {
        byte[] bytes = address.getAddress();
        return Arrays.equals(packet, at, at + bytes.length, bytes, 0, bytes.length);
    }

    private static int unsigned(byte[] packet, int at) {
        return Byte.toUnsignedInt(packet[at]);
    }
}
