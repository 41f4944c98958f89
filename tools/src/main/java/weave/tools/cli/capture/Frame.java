package weave.tools.cli.capture;

import java.util.Arrays;

/**
 * A frame as the kernel had it.
 *
 * @param nanos when, since 1970
 * @param link the index of the interface
 * @param isSent whether the interface sent it; else it received it
 * @param bytes as many as were asked for
 * @param length how many it had
 */
record Frame(long nanos, int link, boolean isSent, byte[] bytes, int length) {
    static final int HEADER_LENGTH = 14;

    private static final int MAC_LENGTH = 6;

    /** 48 bits, the first byte being the most significant. */
    long destination() {
        return mac(0);
    }

    long source() {
        return mac(MAC_LENGTH);
    }

    /** Whether it is for more than one: broadcast or multicast. */
    boolean isToMany() {
        return (bytes[0] & 1) != 0;
    }

    /**
     * The heartbeats of the fast datapath have an empty header, and are no frames of the switch.
     */
    boolean isHeartbeat() {
        return source() == 0 && destination() == 0;
    }

    /** Whether another frame has the same bytes behind a header of its own. */
    boolean isWrappedIn(Frame other, int header) {
        int there = Math.min(bytes.length, other.bytes.length - header);
        return other.length == length + header
                && there >= HEADER_LENGTH
                && Arrays.equals(bytes, 0, there, other.bytes, header, header + there);
    }

    private long mac(int offset) {
        long mac = 0;
        for (int i = offset; i < offset + MAC_LENGTH; i++) {
            mac = mac << Byte.SIZE | bytes[i] & 0xFF;
        }
        return mac;
    }
}
