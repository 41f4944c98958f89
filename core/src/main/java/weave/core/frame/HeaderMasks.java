package weave.core.frame;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Bit masks of the header bytes that all segments of one GSO frame have in common. With them,
 * {@link SegmentHeaders} compares two segments word by word instead of field by field.
 *
 * <pre>
 *   masked out   IPv4  total length, identification, checksum     IPv6  payload length
 *                TCP   sequence number, flags, checksum           UDP   length, checksum
 * </pre>
 */
final class HeaderMasks {
    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int TCP_HEADER_LENGTH_MAX = 60;

    private static final long[] IPV4_TCP = build(true, true);
    private static final long[] IPV4_UDP = build(true, false);
    private static final long[] IPV6_TCP = build(false, true);
    private static final long[] IPV6_UDP = build(false, false);

    private HeaderMasks() {}

    /**
     * Returns a table whose element {@code n} masks the eight bytes at offset {@code n} of the
     * frame, in native byte order. The caller must not change it.
     */
    static long[] of(boolean ipv4, boolean tcp) {
        if (ipv4) {
            return tcp ? IPV4_TCP : IPV4_UDP;
        }
        return tcp ? IPV6_TCP : IPV6_UDP;
    }

    private static long[] build(boolean ipv4, boolean tcp) {
        int transport = IP + (ipv4 ? Ipv4.HEADER_LENGTH_MIN : Ipv6.HEADER_LENGTH);
        byte[] bytes = new byte[transport + (tcp ? TCP_HEADER_LENGTH_MAX : Udp.HEADER_LENGTH)];
        Arrays.fill(bytes, (byte) 0xFF);
        ByteBuffer mask = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        if (ipv4) {
            mask.putShort(IP + Ipv4.TOTAL_LENGTH_OFFSET, (short) 0);
            mask.putShort(IP + Ipv4.IDENTIFICATION_OFFSET, (short) 0);
            mask.putShort(IP + Ipv4.CHECKSUM_OFFSET, (short) 0);
        } else {
            mask.putShort(IP + Ipv6.PAYLOAD_LENGTH_OFFSET, (short) 0);
        }
        if (tcp) {
            mask.putInt(transport + Tcp.SEQUENCE_OFFSET, 0);
            mask.put(transport + Tcp.FLAGS_OFFSET, (byte) 0);
            mask.putShort(transport + Tcp.CHECKSUM_OFFSET, (short) 0);
        } else {
            mask.putShort(transport + Udp.LENGTH_OFFSET, (short) 0);
            mask.putShort(transport + Udp.CHECKSUM_OFFSET, (short) 0);
        }
        long[] words = new long[bytes.length - Long.BYTES + 1];
        for (int offset = 0; offset < words.length; offset++) {
            words[offset] = mask.getLong(offset);
        }
        return words;
    }
}
