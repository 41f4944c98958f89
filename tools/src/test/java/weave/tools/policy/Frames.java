package weave.tools.policy;

import java.nio.ByteBuffer;
import weave.core.policy.AddressPrefix;

/** Builds frames with only the headers that policy inspects. */
final class Frames {
    static final int LENGTH = 100;

    private static final int TCP = 6;
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;

    private Frames() {}

    /**
     * A frame that opens a connection: a SYN, an INIT, a ping, or another first packet.
     *
     * @param sourcePort the identifier, for pings
     */
    static void write(
            ByteBuffer frame,
            AddressPrefix source,
            AddressPrefix destination,
            int protocol,
            int sourcePort,
            int destinationPort) {
        frame.clear();
        frame.putLong(0).putInt(0);
        if (source.isIpv4()) {
            frame.putShort((short) 0x0800).put((byte) 0x45).put((byte) 0).putShort((short) 86);
            frame.putInt(0).put((byte) 64).put((byte) protocol).putShort((short) 0);
            frame.putInt((int) source.low()).putInt((int) destination.low());
        } else {
            frame.putShort((short) 0x86DD).putInt(0x6000_0000).putShort((short) 46);
            frame.put((byte) protocol).put((byte) 64);
            frame.putLong(source.high()).putLong(source.low());
            frame.putLong(destination.high()).putLong(destination.low());
        }
        if (protocol == ICMP || protocol == ICMPV6) {
            frame.put((byte) (protocol == ICMP ? 8 : 128)).put((byte) 0).putShort((short) 0);
            frame.putShort((short) sourcePort);
        } else {
            frame.putShort((short) sourcePort).putShort((short) destinationPort);
            frame.putLong(0).put((byte) 1).put((byte) (protocol == TCP ? 2 : 0));
        }
        while (frame.position() < LENGTH) {
            frame.put((byte) 0);
        }
    }
}
