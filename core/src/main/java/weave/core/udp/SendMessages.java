package weave.core.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.InPktinfo;
import weave.linux.socket.Iovec;
import weave.linux.socket.Mmsghdr;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SockaddrIn;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * An array of {@code struct mmsghdr} together with the memory that each points at.
 *
 * <pre>
 *   control messages of one:  | IP_TOS | UDP_SEGMENT: bytes per datagram | IP_PKTINFO: source |
 *   left out:                   when 0   for a single datagram             when not chosen
 * </pre>
 */
final class SendMessages {
    private static final long SEGMENT_SPACE = Cmsghdr.space(Short.BYTES);
    private static final long SOURCE_SPACE = Cmsghdr.space(InPktinfo.SIZE);
    private static final long CLASS_SPACE = Cmsghdr.space(Integer.BYTES);
    private static final long CONTROL_SPACE = SEGMENT_SPACE + SOURCE_SPACE + CLASS_SPACE;

    private final long vectors;
    private final MemorySegment headers;
    private final MemorySegment addresses;
    private final MemorySegment controls;

    SendMessages(Arena arena, long vectors, int capacity) {
        this.vectors = vectors;
        headers = arena.allocate(Mmsghdr.SIZE * capacity, Long.BYTES);
        addresses = arena.allocate(SockaddrIn.SIZE * capacity, Long.BYTES);
        controls = arena.allocate(CONTROL_SPACE * capacity, Long.BYTES);
        for (int i = 0; i < capacity; i++) {
            wire(i);
        }
    }

    private void wire(int index) {
        long header = header(index);
        Msghdr.msg_name(headers, header, addresses.address() + index * SockaddrIn.SIZE);
        Msghdr.msg_namelen(headers, header, (int) SockaddrIn.SIZE);
        long source = sourceControl(index);
        putHead(source, InPktinfo.SIZE, SocketConstants.IPPROTO_IP, SocketConstants.IP_PKTINFO);
    }

    /**
     * Writes message {@code index}.
     *
     * @param firstVector the first of the vectors that hold its bytes
     * @param vectorCount how many vectors it has
     * @param segmentLength bytes of each datagram in it but the last; 0 if it is a single one
     */
    void set(
            int index,
            int firstVector,
            int vectorCount,
            int segmentLength,
            long destination,
            int sourceIp,
            int trafficClass) {
        SockaddrIn.set(
                addresses,
                index * SockaddrIn.SIZE,
                UdpAddress.ip(destination),
                UdpAddress.port(destination));
        long header = header(index);
        Msghdr.msg_iov(headers, header, vectors + firstVector * Iovec.SIZE);
        Msghdr.msg_iovlen(headers, header, vectorCount);
        setControls(index, segmentLength, sourceIp, trafficClass);
    }

    /** Writes them from back to front, because they must be contiguous. */
    private void setControls(int index, int segmentLength, int sourceIp, int trafficClass) {
        long begin = sourceControl(index);
        long end = sourceIp == 0 ? begin : begin + SOURCE_SPACE;
        InPktinfo.ipi_spec_dst(controls, begin + Cmsghdr.SIZE, sourceIp);
        if (segmentLength > 0) {
            begin -= SEGMENT_SPACE;
            putHead(begin, Short.BYTES, SocketConstants.IPPROTO_UDP, UdpConstants.UDP_SEGMENT);
            controls.set(ValueLayout.JAVA_SHORT, begin + Cmsghdr.SIZE, (short) segmentLength);
        }
        if (trafficClass != 0) {
            begin -= CLASS_SPACE;
            putHead(begin, Integer.BYTES, SocketConstants.IPPROTO_IP, SocketConstants.IP_TOS);
            controls.set(ValueLayout.JAVA_INT, begin + Cmsghdr.SIZE, trafficClass);
        }
        Msghdr.msg_control(headers, header(index), controls.address() + begin);
        Msghdr.msg_controllen(headers, header(index), end - begin);
    }

    private void putHead(long control, long dataLength, int level, int type) {
        Cmsghdr.cmsg_len(controls, control, Cmsghdr.length(dataLength));
        Cmsghdr.cmsg_level(controls, control, level);
        Cmsghdr.cmsg_type(controls, control, type);
    }

    private static long sourceControl(int index) {
        return index * CONTROL_SPACE + CLASS_SPACE + SEGMENT_SPACE;
    }

    /** The address to pass to {@code sendmmsg(2)} to begin with message {@code index}. */
    long address(int index) {
        return headers.address() + index * Mmsghdr.SIZE;
    }

    private static long header(int index) {
        return index * Mmsghdr.SIZE + Mmsghdr.MSG_HDR_OFFSET;
    }
}
