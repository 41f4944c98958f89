package weave.xdp.port;

import java.util.List;
import weave.xdp.program.VlanTag;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;

/**
 * How an interface is used by AF_XDP.
 *
 * @param nics the NICs whose receive queues are served, at least one
 * @param spareNics how many more NICs like the first may be added without new memory
 * @param vlan the tags of the VLAN that the overlay's addresses are in: none or one
 * @param chunkSize 0 for the size that is safe with every driver. With another size the driver is
 *     trusted to use all of a chunk
 * @param shares the number of the dataplane's queues that serve them, at most as many as each NIC
 *     has queues
 * @param mtu the interface's MTU in bytes; if it is raised afterwards, longer packets are dropped
 * @param port the UDP port of sleeve
 * @param withVxlan whether VXLAN is received as well, on the next port
 * @param mode where the program runs
 * @param copyMode whether the kernel may or must copy frames
 * @param metadata whether the kernel or the network card computes checksums; needs Linux 6.11
 * @param hugePages whether the frames are to lie in huge pages
 * @param pollsBusily whether the kernel is to work in the system calls of ingress, not in
 *     interrupts; for threads that never sleep
 * @param batch the number of frames that are received at a time
 * @param blockLength the length in bytes of the block for datagrams that do not fit into a frame,
 *     or for which no frame is free
 * @param megabytesMax the budget for the frames of all shares
 */
public record XdpUplinkConfig(
        List<XdpNic> nics,
        int spareNics,
        List<VlanTag> vlan,
        int chunkSize,
        int shares,
        int mtu,
        int port,
        boolean withVxlan,
        XdpMode mode,
        CopyMode copyMode,
        boolean metadata,
        boolean hugePages,
        boolean pollsBusily,
        int batch,
        int blockLength,
        int megabytesMax) {
    public static final int MEGABYTES_DEFAULT = 256;

    public XdpUplinkConfig {
        nics = List.copyOf(nics);
        vlan = List.copyOf(vlan);
    }

    /** For one NIC with a fixed number of queues, without a VLAN. */
    public XdpUplinkConfig(
            String device,
            int interfaceIndex,
            int queues,
            int shares,
            int mtu,
            int port,
            boolean withVxlan,
            XdpMode mode,
            CopyMode copyMode,
            boolean metadata,
            boolean hugePages,
            boolean pollsBusily,
            int batch,
            int blockLength) {
        this(
                List.of(new XdpNic(device, interfaceIndex, queues, queues, 0)),
                0,
                List.of(),
                0,
                shares,
                mtu,
                port,
                withVxlan,
                mode,
                copyMode,
                metadata,
                hugePages,
                pollsBusily,
                batch,
                blockLength,
                MEGABYTES_DEFAULT);
    }

    /** Tells whether packets may need several chunks of this size. */
    boolean needsMultiBuffer(int chunk) {
        return !ChunkSize.holds(chunkSize == 0 ? copyMode : CopyMode.COPY, chunk, mtu);
    }

    /** The length in bytes of the longest frame that may arrive. */
    int frameLengthMax() {
        return ChunkSize.frameLengthMax(mtu);
    }
}
