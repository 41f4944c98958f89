package weave.kernel.xfrm;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Reads and writes an {@code xfrm_address_t}, of which IPv4 uses the first four bytes. */
final class XfrmAddress {
    static final int SIZE = 16;

    private XfrmAddress() {}

    static int family(InetAddress address) {
        return address instanceof Inet4Address ? AF_INET : AF_INET6;
    }

    static void put(MemorySegment memory, long offset, InetAddress address) {
        byte[] bytes = address.getAddress();
        MemorySegment.copy(bytes, 0, memory, JAVA_BYTE, offset, bytes.length);
    }

    static InetAddress get(MemorySegment memory, long offset, int family) {
        int length = family == AF_INET ? Integer.BYTES : SIZE;
        try {
            return InetAddress.getByAddress(memory.asSlice(offset, length).toArray(JAVA_BYTE));
        } catch (UnknownHostException e) {
            throw new AssertionError(length + " bytes are an IP address", e);
        }
    }
}
