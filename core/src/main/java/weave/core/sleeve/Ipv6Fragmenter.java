package weave.core.sleeve;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.util.concurrent.ThreadLocalRandom;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.VlanTags;

/**
 * Fragments IPv6 frames as their source would: RFC 8200, section 4.5. A fragment is split further
 * and keeps its identification. Unlike fragments of the tunnel's datagram, these need nothing of
 * the underlay, and also fit a destination with a smaller MTU. Used by one thread.
 *
 * <pre>
 *   | Ethernet, tags | IPv6, options, routing | next | 0 | offset, M (2) | id (4) | piece |
 *   |--------- repeated in each piece --------|--------- Fragment header ---------|
 * </pre>
 */
final class Ipv6Fragmenter {
    private static final int ROUTING = 43;
    private static final int FRAGMENT = 44;
    private static final int UNIT = 8;
    private static final int FRAGMENT_HEADER_LENGTH = 8;
    private static final int POSITION_OFFSET = 2;
    private static final int IDENTIFICATION_OFFSET = 4;
    private static final int MORE = 1;
    private static final int POSITION_MASK = 0xFFF8;
    private static final int PAYLOAD_MAX = 0xFFFF;
    private static final int MALFORMED = -1;

    private DirectBuffer buffer;
    private int frameOffset;
    private int linkLength;

    /** The length of the IPv6 headers that each piece repeats. */
    private int repeatedLength;

    /** Where the last of those names the next header, from the start of the packet. */
    private int nextField;

    private int protocol;
    private int position;
    private int identification;
    private int payloadOffset;
    private int payloadLength;
    private int pieceLength;
    private int count;

    /** Whether the packet at {@code ip} is UDP, or a fragment already. */
    static boolean isDatagram(DirectBuffer frame, int ip, int length) {
        int field = lastNextField(frame, ip, length);
        int next = field == MALFORMED ? MALFORMED : frame.getByte(ip + field) & 0xFF;
        return next == Ipv4.PROTOCOL_UDP || next == FRAGMENT;
    }

    /** Returns the number of pieces; 0 if the frame is not IPv6, is truncated or has no room. */
    int wrap(DirectBuffer frame, int offset, int length, int mtu) {
        buffer = frame;
        frameOffset = offset;
        linkLength = VlanTags.headerLength(frame, offset, length);
        boolean isIpv6 =
                length >= linkLength + Ipv6.HEADER_LENGTH
                        && VlanTags.type(frame, offset, linkLength) == Ethernet.TYPE_IPV6;
        count = isIpv6 && parse(offset + linkLength, length - linkLength) ? count(mtu) : 0;
        return count;
    }

    private boolean parse(int ip, int available) {
        int length = Ipv6.HEADER_LENGTH + Ipv6.payloadLength(buffer, ip);
        nextField = length > available ? MALFORMED : lastNextField(buffer, ip, length);
        if (nextField == MALFORMED) {
            return false;
        }
        repeatedLength = endOf(buffer, ip, nextField);
        protocol = buffer.getByte(ip + nextField) & 0xFF;
        payloadOffset = ip + repeatedLength;
        if (protocol != FRAGMENT) {
            position = 0;
            identification = ThreadLocalRandom.current().nextInt();
        } else if (repeatedLength + FRAGMENT_HEADER_LENGTH <= length) {
            protocol = buffer.getByte(payloadOffset) & 0xFF;
            position = buffer.getShort(payloadOffset + POSITION_OFFSET, BIG_ENDIAN) & 0xFFFF;
            identification = buffer.getInt(payloadOffset + IDENTIFICATION_OFFSET, BIG_ENDIAN);
            payloadOffset += FRAGMENT_HEADER_LENGTH;
        } else {
            return false;
        }
        payloadLength = ip + length - payloadOffset;
        return (position & POSITION_MASK) + payloadLength <= PAYLOAD_MAX;
    }

    private int count(int mtu) {
        int room = Oversize.mtuBehind(linkLength, mtu) - repeatedLength - FRAGMENT_HEADER_LENGTH;
        pieceLength = room / UNIT * UNIT;
        return pieceLength <= 0 ? 0 : Math.ceilDiv(payloadLength, pieceLength);
    }

    /** Writes the frame of a piece, and returns its length. */
    int write(int index, MutableDirectBuffer to, int at) {
        int start = index * pieceLength;
        int length = Math.min(pieceLength, payloadLength - start);
        int ip = at + linkLength;
        int header = ip + repeatedLength;
        int end = header + FRAGMENT_HEADER_LENGTH + length;
        int more = index < count - 1 ? MORE : position & MORE;
        int field = (position & POSITION_MASK) + start | more;
        to.putBytes(at, buffer, frameOffset, linkLength + repeatedLength);
        to.putByte(ip + nextField, (byte) FRAGMENT);
        to.putShort(
                ip + Ipv6.PAYLOAD_LENGTH_OFFSET,
                (short) (end - ip - Ipv6.HEADER_LENGTH),
                BIG_ENDIAN);
        to.putShort(header, (short) (protocol << Byte.SIZE), BIG_ENDIAN);
        to.putShort(header + POSITION_OFFSET, (short) field, BIG_ENDIAN);
        to.putInt(header + IDENTIFICATION_OFFSET, identification, BIG_ENDIAN);
        to.putBytes(header + FRAGMENT_HEADER_LENGTH, buffer, payloadOffset + start, length);
        return end - at;
    }

    /** Skips the option and routing headers; returns the offset of the last Next Header field. */
    private static int lastNextField(DirectBuffer frame, int ip, int length) {
        int field = Ipv6.NEXT_HEADER_OFFSET;
        int end = Ipv6.HEADER_LENGTH;
        while (end <= length && isRepeated(frame.getByte(ip + field) & 0xFF)) {
            if (end + UNIT > length) {
                return MALFORMED;
            }
            field = end;
            end = endOf(frame, ip, field);
        }
        return end <= length ? field : MALFORMED;
    }

    private static boolean isRepeated(int header) {
        return header == Ipv6.HOP_BY_HOP || header == ROUTING || header == Ipv6.DESTINATION_OPTIONS;
    }

    private static int endOf(DirectBuffer frame, int ip, int nextField) {
        return nextField == Ipv6.NEXT_HEADER_OFFSET
                ? Ipv6.HEADER_LENGTH
                : nextField + ((frame.getByte(ip + nextField + 1) & 0xFF) + 1) * UNIT;
    }
}
