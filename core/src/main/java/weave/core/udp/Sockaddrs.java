package weave.core.udp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import weave.linux.socket.SockaddrIn;
import weave.linux.socket.SockaddrIn6;
import weave.linux.socket.SocketConstants;

/** Reads and writes {@code sockaddr_in} and {@code sockaddr_in6}, without allocating. */
public final class Sockaddrs {
    /** Bytes that hold either structure. */
    public static final long SIZE = SockaddrIn6.SIZE;

    private static final ValueLayout.OfLong HALF =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private Sockaddrs() {}

    /**
     * Writes the structure of the address's family. A dual-stack socket sends to either.
     *
     * @return its length
     */
    public static int write(MemorySegment memory, long base, UdpAddress address) {
        if (!address.isIpv6()) {
            SockaddrIn.set(memory, base, address.ipv4(), address.port());
            return (int) SockaddrIn.SIZE;
        }
        SockaddrIn6.sin6_family(memory, base, SocketConstants.AF_INET6);
        SockaddrIn6.sin6_port(memory, base, address.port());
        SockaddrIn6.sin6_flowinfo(memory, base, 0);
        writeIpv6(memory, base + SockaddrIn6.SIN6_ADDR_OFFSET, address);
        SockaddrIn6.sin6_scope_id(memory, base, 0);
        return (int) SIZE;
    }

    /** Writes an {@code in6_addr}. */
    static void writeIpv6(MemorySegment memory, long offset, UdpAddress address) {
        memory.set(HALF, offset, address.high());
        memory.set(HALF, offset + Long.BYTES, address.low());
    }

    static void read(MemorySegment memory, long base, SourceAddress into) {
        if (SockaddrIn.sin_family(memory, base) == SocketConstants.AF_INET6) {
            long ip = base + SockaddrIn6.SIN6_ADDR_OFFSET;
            into.set(
                    memory.get(HALF, ip),
                    memory.get(HALF, ip + Long.BYTES),
                    SockaddrIn6.sin6_port(memory, base));
        } else {
            into.setIpv4(SockaddrIn.sin_addr(memory, base), SockaddrIn.sin_port(memory, base));
        }
    }
}
