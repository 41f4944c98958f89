package weave.core.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import weave.linux.socket.Cmsghdr;
import weave.linux.socket.In6Pktinfo;
import weave.linux.socket.InPktinfo;
import weave.linux.socket.Iovec;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.Mmsghdr;
import weave.linux.socket.Msghdr;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * An array of {@code struct mmsghdr} together with the memory that each points at.
 *
 * <pre>
 *   control messages of one:  | IP_TOS | UDP_SEGMENT: bytes per datagram | IP_PKTINFO: source |
 *   left out:                   when 0   for a single datagram             when not chosen
 * </pre>
 *
 * <p>IPv6 has {@code IPV6_TCLASS} and {@code IPV6_PKTINFO} in the same places.
 */
final class SendMessages {
    private static final long SEGMENT_SPACE = Cmsghdr.space(Short.BYTES);
    private static final long SOURCE_SPACE = Cmsghdr.space(In6Pktinfo.SIZE);
    private static final long CLASS_SPACE = Cmsghdr.space(Integer.BYTES);
    private static final long CONTROL_SPACE = SEGMENT_SPACE + SOURCE_SPACE + CLASS_SPACE;

    private final long vectors;
    private final MemorySegment headers;
    private final MemorySegment addresses;
    private final MemorySegment controls;

    SendMessages(Arena arena, long vectors, int capacity) {
        this.vectors = vectors;
        headers = arena.allocate(Mmsghdr.SIZE * capacity, Long.BYTES);
        addresses = arena.allocate(Sockaddrs.SIZE * capacity, Long.BYTES);
        controls = arena.allocate(CONTROL_SPACE * capacity, Long.BYTES);
        for (int i = 0; i < capacity; i++) {
            wire(i);
        }
    }

    private void wire(int index) {
        long header = header(index);
        Msghdr.msg_name(headers, header, addresses.address() + index * Sockaddrs.SIZE);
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
            UdpAddress destination,
            UdpAddress source,
            int trafficClass) {
        long header = header(index);
        int nameLength = Sockaddrs.write(addresses, index * Sockaddrs.SIZE, destination);
        Msghdr.msg_namelen(headers, header, nameLength);
        Msghdr.msg_iov(headers, header, vectors + firstVector * Iovec.SIZE);
        Msghdr.msg_iovlen(headers, header, vectorCount);
        setControls(index, destination.isIpv6(), segmentLength, source, trafficClass);
    }

    /** Writes them from back to front, because they must be contiguous. */
    private void setControls(
            int index, boolean isIpv6, int segmentLength, UdpAddress source, int trafficClass) {
        long begin = sourceControl(index);
        long end = source.isNone() ? begin : begin + putSource(begin, source);
        if (segmentLength > 0) {
            begin -= SEGMENT_SPACE;
            putHead(begin, Short.BYTES, SocketConstants.IPPROTO_UDP, UdpConstants.UDP_SEGMENT);
            controls.set(ValueLayout.JAVA_SHORT, begin + Cmsghdr.SIZE, (short) segmentLength);
        }
        if (trafficClass != 0) {
            begin -= CLASS_SPACE;
            int level = isIpv6 ? SocketConstants.IPPROTO_IPV6 : SocketConstants.IPPROTO_IP;
            int type = isIpv6 ? Ipv6Constants.IPV6_TCLASS : SocketConstants.IP_TOS;
            putHead(begin, Integer.BYTES, level, type);
            controls.set(ValueLayout.JAVA_INT, begin + Cmsghdr.SIZE, trafficClass);
        }
        Msghdr.msg_control(headers, header(index), controls.address() + begin);
        Msghdr.msg_controllen(headers, header(index), end - begin);
    }

    /** Returns the space that the control message takes. */
    private long putSource(long control, UdpAddress source) {
        long data = control + Cmsghdr.SIZE;
        if (source.isIpv6()) {
            putHead(
                    control,
                    In6Pktinfo.SIZE,
                    SocketConstants.IPPROTO_IPV6,
                    Ipv6Constants.IPV6_PKTINFO);
            Sockaddrs.writeIpv6(controls, data + In6Pktinfo.IPI6_ADDR_OFFSET, source);
            return SOURCE_SPACE;
        }
        putHead(control, InPktinfo.SIZE, SocketConstants.IPPROTO_IP, SocketConstants.IP_PKTINFO);
        // An IPv6 address may have been here.
        InPktinfo.ipi_ifindex(controls, data, 0);
        InPktinfo.ipi_spec_dst(controls, data, source.ipv4());
        return Cmsghdr.space(InPktinfo.SIZE);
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
