package weave.tools.cli.capture;

import java.util.Arrays;

/**
 * A frame received from the capture socket.
 *
 * @param nanos the kernel's timestamp, in nanoseconds since the epoch
 * @param link the interface index
 * @param isSent whether the interface sent the frame rather than received it
 * @param bytes the contents, truncated to the snapshot length
 * @param length the original length
 */
record CapturedFrame(long nanos, int link, boolean isSent, byte[] bytes, int length) {
    static final int HEADER_LENGTH = 14;

    private static final int MAC_LENGTH = 6;

    /** 48 bits, with the first byte most significant. */
    long destination() {
        return mac(0);
    }

    long source() {
        return mac(MAC_LENGTH);
    }

    /** Whether the destination is a multicast or broadcast address. */
    boolean isMulticast() {
        return (bytes[0] & 1) != 0;
    }

    /** Heartbeats of the fast datapath have a zero header and are not traffic of the switch. */
    boolean isHeartbeat() {
        return source() == 0 && destination() == 0;
    }

    /** Whether {@code other} consists of {@code header} bytes followed by this frame. */
    boolean isWrappedIn(CapturedFrame other, int header) {
        int compared = Math.min(bytes.length, other.bytes.length - header);
        return other.length == length + header
                && compared >= HEADER_LENGTH
                && Arrays.equals(bytes, 0, compared, other.bytes, header, header + compared);
    }

    private long mac(int offset) {
        long mac = 0;
        for (int i = offset; i < offset + MAC_LENGTH; i++) {
            mac = mac << Byte.SIZE | bytes[i] & 0xFF;
        }
        return mac;
    }
}
