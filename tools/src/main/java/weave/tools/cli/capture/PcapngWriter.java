package weave.tools.cli.capture;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes frames in the {@code pcapng} format. Each sender is recorded as an interface, so that
 * Wireshark shows it as {@code frame.interface_name}.
 *
 * <pre>
 *   0      4        8                    -4
 *   +------+--------+------+---------+--------+
 *   | type | length | body | options | length |    every block; all lengths are multiples of 4
 *   +------+--------+------+---------+--------+
 * </pre>
 */
final class PcapngWriter {
    private static final int SECTION = 0x0A0D0D0A;
    private static final int INTERFACE = 1;
    private static final int PACKET = 6;

    /** The type and both length fields. */
    private static final int BLOCK_OVERHEAD = 3 * Integer.BYTES;

    private static final int PACKET_HEADER_LENGTH = 5 * Integer.BYTES;
    private static final int BYTE_ORDER = 0x1A2B3C4D;
    private static final long LENGTH_UNKNOWN = -1;
    private static final short ETHERNET = 1;

    private static final short NAME = 2;
    private static final short DESCRIPTION = 3;
    private static final short RESOLUTION = 9;
    private static final byte NANOSECONDS = 9;
    private static final int TEXT_LENGTH_MAX = 1000;

    /** Larger than any block. */
    private static final int BUFFER_LENGTH = 1 << 20;

    private final WritableByteChannel out;
    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(BUFFER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final Map<SenderLabel, Integer> senders = new HashMap<>();

    /** Writes the section header. */
    PcapngWriter(WritableByteChannel out) throws IOException {
        this.out = out;
        int length = BLOCK_OVERHEAD + 2 * Integer.BYTES + Long.BYTES;
        buffer.putInt(SECTION).putInt(length).putInt(BYTE_ORDER);
        buffer.putShort((short) 1).putShort((short) 0).putLong(LENGTH_UNKNOWN).putInt(length);
        flush();
    }

    void write(SenderLabel sender, CapturedFrame frame) throws IOException {
        Integer number = senders.get(sender);
        if (number == null) {
            number = senders.size();
            senders.put(sender, number);
            describe(sender);
        }
        byte[] bytes = frame.bytes();
        int length = BLOCK_OVERHEAD + PACKET_HEADER_LENGTH + padded(bytes.length);
        makeRoom(length);
        buffer.putInt(PACKET).putInt(length).putInt(number);
        buffer.putInt((int) (frame.nanos() >>> Integer.SIZE)).putInt((int) frame.nanos());
        buffer.putInt(bytes.length).putInt(frame.length());
        putPadded(bytes);
        buffer.putInt(length);
    }

    private void describe(SenderLabel sender) throws IOException {
        byte[] name = text(sender.name());
        byte[] description = text(sender.description());
        byte[] resolution = {NANOSECONDS};
        int length = BLOCK_OVERHEAD + 3 * Integer.BYTES;
        for (byte[] option : new byte[][] {name, description, resolution}) {
            length += Integer.BYTES + padded(option.length);
        }
        makeRoom(length);
        buffer.putInt(INTERFACE).putInt(length).putShort(ETHERNET).putShort((short) 0).putInt(0);
        putOption(NAME, name);
        putOption(DESCRIPTION, description);
        putOption(RESOLUTION, resolution);
        buffer.putInt(0).putInt(length);
    }

    private static byte[] text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(bytes, Math.min(bytes.length, TEXT_LENGTH_MAX));
    }

    private void putOption(short kind, byte[] value) {
        buffer.putShort(kind).putShort((short) value.length);
        putPadded(value);
    }

    private void putPadded(byte[] bytes) {
        buffer.put(bytes);
        for (int i = bytes.length; i < padded(bytes.length); i++) {
            buffer.put((byte) 0);
        }
    }

    private static int padded(int length) {
        return length + Integer.BYTES - 1 & -Integer.BYTES;
    }

    private void makeRoom(int length) throws IOException {
        if (buffer.remaining() < length) {
            flush();
        }
    }

    /** Makes all buffered blocks visible to the reader. */
    void flush() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            out.write(buffer);
        }
        buffer.clear();
    }
}
