package weave.xdp.socket;

import java.lang.foreign.MemorySegment;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;
import weave.linux.xdp.XdpConstants;
import weave.linux.xdp.XdpMmapOffsets;

/**
 * The kernel's numbers for one of a socket's four rings.
 *
 * @param name the ring's name for messages
 * @param option the option of {@code setsockopt(2)} that makes the ring
 * @param page the offset for {@code mmap(2)}
 * @param base where in {@code offsets} the ring's part is
 * @param offsets what the kernel has answered, an {@link XdpMmapOffsets}
 */
record RingPlace(String name, int option, long page, long base, MemorySegment offsets) {
    static RingPlace fill(MemorySegment offsets) {
        return new RingPlace(
                "fill",
                XdpConstants.XDP_UMEM_FILL_RING,
                XdpConstants.XDP_UMEM_PGOFF_FILL_RING,
                XdpMmapOffsets.FR_OFFSET,
                offsets);
    }

    static RingPlace completion(MemorySegment offsets) {
        return new RingPlace(
                "completion",
                XdpConstants.XDP_UMEM_COMPLETION_RING,
                XdpConstants.XDP_UMEM_PGOFF_COMPLETION_RING,
                XdpMmapOffsets.CR_OFFSET,
                offsets);
    }

    static RingPlace receive(MemorySegment offsets) {
        return new RingPlace(
                "RX",
                XdpConstants.XDP_RX_RING,
                XdpConstants.XDP_PGOFF_RX_RING,
                XdpMmapOffsets.RX_OFFSET,
                offsets);
    }

    static RingPlace transmit(MemorySegment offsets) {
        return new RingPlace(
                "TX",
                XdpConstants.XDP_TX_RING,
                XdpConstants.XDP_PGOFF_TX_RING,
                XdpMmapOffsets.TX_OFFSET,
                offsets);
    }

    /** Has the kernel make the ring, and maps it. */
    RingMapping open(int fd, int size, int slotLength) {
        LinuxException.check(
                "create the " + name + " ring of an AF_XDP socket, with " + size + " slots",
                Sockets.setsockoptInt(new CallState(), fd, SocketConstants.SOL_XDP, option, size));
        return RingMapping.map(name, fd, page, offsets, base, size, slotLength);
    }
}
