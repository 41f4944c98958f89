package weave.core.sleeve.link;

import java.nio.ByteBuffer;
import java.util.Optional;
import weave.core.udp.UdpAddress;

/**
 * The control messages of lanes; numbers are big-endian, and an IPv4 address is mapped.
 *
 * <pre>
 *   6  request  | sender's address (16) | its port (2) | receiver's address (16) | its port (2) |
 *   7  report   | for each lane from 1: its longest datagram since the last report (2) | ...
 * </pre>
 *
 * An empty report says that the addresses are not those that the receiver sees: there is NAT. A
 * report of one byte refuses lanes, to save a firewall's states; older peers take it for NAT.
 */
public final class LaneControl {
    public static final int REQUEST = 6;
    public static final int REPORT = 7;

    private static final int ADDRESS_LENGTH = 18;

    private LaneControl() {}

    public static byte[] request(UdpAddress sender, UdpAddress receiver) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * ADDRESS_LENGTH);
        for (UdpAddress address : new UdpAddress[] {sender, receiver}) {
            bytes.putLong(address.high()).putLong(address.low()).putShort((short) address.port());
        }
        return bytes.array();
    }

    /**
     * @param longest by lane; the first is not sent
     */
    public static byte[] report(int[] longest) {
        ByteBuffer bytes = ByteBuffer.allocate(Short.BYTES * (longest.length - 1));
        for (int lane = 1; lane < longest.length; lane++) {
            bytes.putShort((short) longest[lane]);
        }
        return bytes.array();
    }

    public static byte[] refusal() {
        return new byte[1];
    }

    static boolean isRefusal(byte[] report) {
        return report.length == 1;
    }

    /** The lengths by lane; empty unless the report covers exactly so many lanes. */
    public static Optional<int[]> parseReport(byte[] payload, int count) {
        if (payload.length != Short.BYTES * (count - 1)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(payload);
        int[] longest = new int[count];
        for (int lane = 1; lane < count; lane++) {
            longest[lane] = Short.toUnsignedInt(bytes.getShort());
        }
        return Optional.of(longest);
    }
}
