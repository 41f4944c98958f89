package weave.xdp.port;

import weave.xdp.program.XdpMode;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;

/**
 * How an interface is used by AF_XDP.
 *
 * @param device the interface's name, for messages
 * @param interfaceIndex the interface's index, in the network namespace of the thread that opens
 *     the uplink
 * @param queues the number of the interface's receive queues, all of which are served
 * @param shares the number of the dataplane's queues that serve them, at most as many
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
 */
public record XdpUplinkConfig(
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
    /** The length in bytes of the longest frame that may arrive. */
    int frameLengthMax() {
        return ChunkSize.frameLengthMax(mtu);
    }
}
