package weave.core.frame;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * The headers of a frame that may be one of the segments of a super-frame: TCP or UDP directly
 * behind an IPv4 header without options or an IPv6 header without extensions, untagged, whole and
 * no fragment, with some payload. Frames whose UDP checksum is 0, which is none, are left out,
 * because nobody could vouch for them.
 *
 * <pre>
 *   | Ethernet | IPv4 or IPv6 | TCP with options, or UDP | payload |
 *   0          14             transport                  length
 * </pre>
 *
 * One thread; one frame at a time.
 */
final class SegmentHeaders {
    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int IPV4_NO_OPTIONS = 0x45;
    private static final int IPV6_VERSION = 6;

    private MutableDirectBuffer buffer;
    private int frame;
    private boolean ipv4;
    private boolean tcp;
    private int transport;
    private int length;

    // Read when the first other frame is compared; until then the masks are null.
    private final HeaderWords words = new HeaderWords();
    private long[] masks;
    private int identification;
    private boolean dontFragment;
    private int ipv4Sum;

    /**
     * Looks at a frame, with which others are compared later.
     *
     * @return whether it has such headers
     */
    boolean parse(MutableDirectBuffer memory, int offset, int frameLength) {
        buffer = memory;
        frame = offset;
        masks = null;
        return parseIp(offset, frameLength)
                && (tcp ? parseTcp(offset, frameLength) : parseUdp(offset, frameLength));
    }

    /** Bytes of all headers together. */
    int length() {
        return length;
    }

    boolean isTcp() {
        return tcp;
    }

    /** Where the TCP or UDP header begins, counted from the frame's first byte. */
    int transport() {
        return transport;
    }

    /** Where the checksum lies, counted from the TCP or UDP header. */
    int checksumOffset() {
        return tcp ? Tcp.CHECKSUM_OFFSET : Udp.CHECKSUM_OFFSET;
    }

    private int protocol() {
        return tcp ? Ipv4.PROTOCOL_TCP : Ipv4.PROTOCOL_UDP;
    }

    private boolean parseIp(int offset, int frameLength) {
        if (frameLength < IP + Ipv4.HEADER_LENGTH_MIN) {
            return false;
        }
        int header = offset + IP;
        int type = Ethernet.type(buffer, offset);
        ipv4 = type == Ethernet.TYPE_IPV4;
        int protocol;
        if (ipv4) {
            transport = IP + Ipv4.HEADER_LENGTH_MIN;
            if ((buffer.getByte(header) & 0xFF) != IPV4_NO_OPTIONS
                    || Ipv4.totalLength(buffer, header) != frameLength - IP
                    || Ipv4.isFragment(buffer, header)) {
                return false;
            }
            protocol = Ipv4.protocol(buffer, header);
        } else {
            transport = IP + Ipv6.HEADER_LENGTH;
            if (type != Ethernet.TYPE_IPV6
                    || frameLength < transport
                    || (buffer.getByte(header) >>> 4 & 0xF) != IPV6_VERSION
                    || Ipv6.payloadLength(buffer, header) != frameLength - transport) {
                return false;
            }
            protocol = Ipv6.nextHeader(buffer, header);
        }
        tcp = protocol == Ipv4.PROTOCOL_TCP;
        return tcp || protocol == Ipv4.PROTOCOL_UDP;
    }

    private boolean parseTcp(int offset, int frameLength) {
        if (frameLength <= transport + Tcp.HEADER_LENGTH_MIN) {
            return false;
        }
        int tcpHeader = Tcp.headerLength(buffer, offset + transport);
        length = transport + tcpHeader;
        return tcpHeader >= Tcp.HEADER_LENGTH_MIN && length < frameLength;
    }

    private boolean parseUdp(int offset, int frameLength) {
        length = transport + Udp.HEADER_LENGTH;
        return length < frameLength && isWholeUdp(offset, frameLength);
    }

    private boolean isWholeUdp(int offset, int frameLength) {
        int header = offset + transport;
        return Ipv4.word(buffer, header + Udp.LENGTH_OFFSET) == frameLength - transport
                && Ipv4.word(buffer, header + Udp.CHECKSUM_OFFSET) != 0;
    }

    /**
     * Whether another frame has the headers of segment {@code index} behind this one: all but
     * lengths, identification, sequence, flags and checksums must be the same. An IPv4 header
     * checksum is verified.
     *
     * @param frameLength at least {@link #length}
     */
    boolean areThoseOf(int offset, int frameLength, int index) {
        if (masks == null) {
            prepareComparison();
        }
        return words.matches(buffer, offset, masks)
                && (ipv4
                        ? isNextIpv4(offset + IP, frameLength - IP, index)
                        : Ipv6.payloadLength(buffer, offset + IP) == frameLength - transport)
                && (tcp || isWholeUdp(offset, frameLength));
    }

    private void prepareComparison() {
        masks = HeaderMasks.of(ipv4, tcp);
        words.read(buffer, frame, length);
        if (ipv4) {
            identification = Ipv4.identification(buffer, frame + IP);
            dontFragment = Ipv4.dontFragment(buffer, frame + IP);
            ipv4Sum = Ipv4.sumOfCommonFields(buffer, frame + IP);
        }
    }

    private boolean isNextIpv4(int header, int packetLength, int index) {
        int lengthAndId = buffer.getInt(header + Ipv4.TOTAL_LENGTH_OFFSET, ByteOrder.BIG_ENDIAN);
        int checksum = Ipv4.word(buffer, header + Ipv4.CHECKSUM_OFFSET);
        // A kernel that segments the frame again counts the identifications up from the first; with
        // DF they do not matter.
        return lengthAndId >>> Short.SIZE == packetLength
                && (dontFragment || (short) lengthAndId == (short) (identification + index))
                && Checksum.add(Checksum.addInt(ipv4Sum, lengthAndId), checksum) == 0xFFFF;
    }

    /**
     * Whether the checksums of a frame with such headers are right.
     *
     * @param partial whether the transport checksum is left to us, and there is nothing to verify
     */
    boolean isIntact(int offset, int frameLength, boolean partial) {
        return (!ipv4 || Checksum.sum(buffer, offset + IP, Ipv4.HEADER_LENGTH_MIN) == 0xFFFF)
                && (partial || hasTransportChecksum(offset, frameLength));
    }

    /** Whether the TCP or UDP checksum of a frame with such headers is right. */
    boolean hasTransportChecksum(int offset, int frameLength) {
        int transportLength = frameLength - transport;
        int sum = Checksum.sum(buffer, offset + transport, transportLength);
        return Checksum.add(Checksum.add(pseudoHeader(offset), transportLength), sum) == 0xFFFF;
    }

    /**
     * Makes this frame's headers, and the {@link VnetHeader} before it, those of a super-frame.
     *
     * @param payloadLength of all segments together
     * @param segmentLength the payload of every segment but the last
     */
    void describe(int payloadLength, int segmentLength) {
        int header = frame + IP;
        int transportLength = length - transport + payloadLength;
        if (ipv4) {
            int total = transport - IP + transportLength;
            Ipv4.putWord(buffer, header + Ipv4.TOTAL_LENGTH_OFFSET, total);
            Ipv4.putHeaderChecksum(buffer, header);
        } else {
            Ipv4.putWord(buffer, header + Ipv6.PAYLOAD_LENGTH_OFFSET, transportLength);
        }
        int segment = frame + transport;
        if (!tcp) {
            Ipv4.putWord(buffer, segment + Udp.LENGTH_OFFSET, transportLength);
        }
        int partial = Checksum.add(pseudoHeader(frame), transportLength);
        Ipv4.putWord(buffer, segment + checksumOffset(), partial);
        VnetHeader.putPartialChecksum(buffer, frame, transport, checksumOffset());
        VnetHeader.putGso(buffer, frame, gsoType(), segmentLength, length);
    }

    private int gsoType() {
        if (!tcp) {
            return VnetHeader.GSO_UDP_L4;
        }
        return ipv4 ? VnetHeader.GSO_TCPV4 : VnetHeader.GSO_TCPV6;
    }

    private int pseudoHeader(int offset) {
        return ipv4
                ? Checksum.pseudoHeaderIpv4(buffer, offset + IP, protocol())
                : Checksum.pseudoHeaderIpv6(buffer, offset + IP, protocol());
    }
}
