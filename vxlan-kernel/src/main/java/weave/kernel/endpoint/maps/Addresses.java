package weave.kernel.endpoint.maps;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.NetworkOrder.network32;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import weave.core.frame.Ethernet;
import weave.core.policy.AddressPrefix;
import weave.linux.bpf.Field;

/** How addresses and ports are stored in the maps: in network order, as packets have them. */
public final class Addresses {
    /** Every IP address has room for IPv6; IPv4 is stored as {@code ::ffff:10.32.0.1}. */
    public static final int LENGTH = 16;

    /** The four bytes of an IPv4 address. */
    public static final Field IPV4 = new Field(12, Integer.BYTES);

    /** The bytes that are 0 in an IPv4 address. */
    public static final Field UPPER_HALF = new Field(0, Long.BYTES);

    /** The bytes that are {@link #IPV4_MARK} in an IPv4 address. */
    public static final Field MARK = new Field(Long.BYTES, Integer.BYTES);

    public static final int IPV4_MARK = network32(0xFFFF);

    private static final ValueLayout.OfLong LONG_NETWORK =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private Addresses() {}

    public static void setAddress(Field field, MemorySegment struct, AddressPrefix address) {
        struct.set(LONG_NETWORK, field.offset(), address.high());
        struct.set(LONG_NETWORK, (long) field.offset() + Long.BYTES, address.low());
    }

    public static AddressPrefix getAddress(Field field, MemorySegment struct) {
        return new AddressPrefix(
                struct.get(LONG_NETWORK, field.offset()),
                struct.get(LONG_NETWORK, (long) field.offset() + Long.BYTES),
                AddressPrefix.LENGTH_MAX);
    }

    static void setMac(Field field, MemorySegment struct, long mac) {
        for (int i = 0; i < Ethernet.MAC_LENGTH; i++) {
            int shift = (Ethernet.MAC_LENGTH - 1 - i) * Byte.SIZE;
            struct.set(JAVA_BYTE, (long) field.offset() + i, (byte) (mac >>> shift));
        }
    }

    public static void setPort(Field field, MemorySegment struct, int port) {
        field.set(struct, network16(port));
    }

    public static int getPort(Field field, MemorySegment struct) {
        return network16((int) field.get(struct));
    }
}
