package weave.bench.policy;

import java.nio.ByteBuffer;

/** Builds the minimal TCP frames of a container's connections, for BPF test runs. */
final class TcpFrames {
    static final int LENGTH = 64;
    static final int SYN = 0x02;
    static final int ACK = 0x10;
    static final long CONTAINER_MAC = 0x0200_5e00_5311L;
    static final long REMOTE_MAC = 0x0200_5e00_5312L;

    /** The offsets of the IPv4 addresses. */
    static final int SOURCE_OFFSET = 26;

    static final int DESTINATION_OFFSET = 30;

    private static final short ETHERTYPE_IPV4 = 0x0800;
    private static final short IP_AND_TCP_HEADERS = 40;
    private static final byte PROTOCOL_TCP = 6;
    private static final byte TTL = 64;

    /** One end of a connection, with an IPv4 address. */
    record Endpoint(long mac, int address, int port) {}

    private TcpFrames() {}

    /** Returns a frame without payload. Checksums and sequence numbers are 0. */
    static byte[] of(Endpoint from, Endpoint to, int flags) {
        ByteBuffer frame = ByteBuffer.allocate(LENGTH);
        putMac(frame, to.mac);
        putMac(frame, from.mac);
        frame.putShort(ETHERTYPE_IPV4);
        frame.put((byte) 0x45).put((byte) 0).putShort(IP_AND_TCP_HEADERS);
        frame.putInt(0).put(TTL).put(PROTOCOL_TCP).putShort((short) 0);
        frame.putInt(from.address).putInt(to.address);
        frame.putShort((short) from.port).putShort((short) to.port);
        frame.putLong(0).put((byte) 0x50).put((byte) flags);
        return frame.array();
    }

    private static void putMac(ByteBuffer frame, long mac) {
        frame.putShort((short) (mac >>> Integer.SIZE)).putInt((int) mac);
    }
}
