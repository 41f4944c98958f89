package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;

/** Every combination of destination, VLAN tags, payload type and length. */
final class SampleFrames {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] SIGNATURE = "sample".getBytes(US_ASCII);

    /** Unknown unicast, IPv4 multicast, other multicast, broadcast, and LLDP's link-local group. */
    private static final List<String> OTHER_DESTINATIONS =
            List.of("02005e0053fe", "01005e000001", "030000000001", "ffffffffffff", "0180c200000e");

    /** None, 802.1Q, with priority and DEI, priority only, 802.1ad, and two kinds of QinQ. */
    private static final List<String> TAGS =
            List.of(
                    "",
                    "81000005",
                    "8100bffe",
                    "8100a000",
                    "88a80007",
                    "88a8000781000005",
                    "8100000781000005");

    private enum Payload {
        IPV4,
        LLC,
        UNKNOWN
    }

    private SampleFrames() {}

    /** The addresses are in hexadecimal, without colons. */
    static List<byte[]> between(String source, String destination, int mtu) {
        List<String> destinations = new ArrayList<>(OTHER_DESTINATIONS);
        destinations.add(destination);
        List<byte[]> frames = new ArrayList<>();
        for (String to : destinations) {
            for (String tags : TAGS) {
                // A packet socket exceeds the MTU only for an 802.1Q tag.
                int extra = tags.startsWith("8100") ? Ethernet.VLAN_TAG_LENGTH : 0;
                int full = Ethernet.HEADER_LENGTH + mtu + extra;
                for (Payload payload : Payload.values()) {
                    for (int length : List.of(48, Ethernet.FRAME_LENGTH_MIN, full)) {
                        frames.add(frame(to + source + tags, payload, length));
                    }
                }
            }
        }
        return frames;
    }

    static boolean isSample(byte[] frame) {
        int start = Math.max(0, frame.length - SIGNATURE.length);
        return Arrays.equals(frame, start, frame.length, SIGNATURE, 0, SIGNATURE.length);
    }

    private static byte[] frame(String start, Payload payload, int length) {
        ByteBuffer frame = ByteBuffer.allocate(length).put(HEX.parseHex(start));
        int packet = frame.position() + Short.BYTES;
        switch (payload) {
            case IPV4 -> {
                frame.put(HEX.parseHex("0800" + "450000000000000040fd0000c0000201c0000202"));
                Ipv4.putFragment(new UnsafeBuffer(frame.array()), packet, length - packet, 0);
            }
            case LLC -> frame.putShort((short) (length - packet)).put(HEX.parseHex("e0e003"));
            case UNKNOWN -> frame.put(HEX.parseHex("88b5"));
        }
        return frame.put(length - SIGNATURE.length, SIGNATURE).array();
    }
}
