package weave.xdp.port;

import weave.xdp.socket.CopyMode;
import weave.xdp.socket.Umem;

/**
 * Divides one {@link UplinkShare}'s part of the memory budget, in frames. The rings shrink so that
 * more of the NICs' queues get a socket; the UDP sockets serve the others. Cold.
 *
 * @param ringSize of each socket's RX and TX ring
 * @param socketsMax for which there is memory, at least one for each NIC
 * @param receiveFramesMax for the fill rings of all sockets
 * @param blockFrames for datagrams that do not fit into one frame
 */
record ShareMemory(
        int ringSize, int socketsMax, int sendFrames, int receiveFramesMax, int blockFrames) {
    private static final int RING_SIZE_MIN = 512;

    /** For a driver that does not report the size of its RX ring. */
    private static final int NIC_RING_ASSUMED = 1024;

    /** Drivers refill their rings in batches, and the kernel keeps freed buffers in a list. */
    private static final int DRIVER_SLACK = 64;

    /** Address space for fill rings that are so many times larger, after {@code ethtool -G}. */
    private static final int GROWTH = 4;

    /** Offsets are ints, so the memory stays well below 2 GiB. */
    private static final long BYTES_MAX = 3L << 29;

    /**
     * @param present the NIC queues that the share is to serve
     * @param possible those that it may get later, including the present ones
     * @param joinFrames what each socket needs to join the pieces of long packets
     */
    static ShareMemory plan(
            XdpUplinkConfig config, int frameSize, int present, int possible, int joinFrames) {
        long bytes = Math.min(BYTES_MAX, config.megabytesMax() * 1_000_000L / config.shares());
        int sendBlock = XdpTarget.blockFrames(config.blockLength(), frameSize);
        for (int ring = FrameSender.WAITING_MAX; ; ring /= 2) {
            // Each NIC that loses its link may keep a TX ring of frames.
            int send = (1 + config.nics().size()) * ring;
            int left = (int) (bytes / frameSize) - send - sendBlock;
            int each = framesPerSocket(config, ring);
            int affordable = left / (each + joinFrames);
            int fitting = Math.clamp(affordable, config.nics().size(), Umem.SOCKETS_MAX);
            if (affordable >= Math.min(present, Umem.SOCKETS_MAX) || ring == RING_SIZE_MIN) {
                // Huge pages are taken at once, so nothing is reserved in them.
                int sockets = Math.min(fitting, config.hugePages() ? present : possible);
                int needed = sockets * each;
                int receive =
                        Math.clamp(
                                left - sockets * joinFrames,
                                needed,
                                config.hugePages() ? needed : GROWTH * needed);
                return new ShareMemory(
                        ring, sockets, send, receive, sendBlock + sockets * joinFrames);
            }
        }
    }

    /**
     * With zero copy the host's own traffic arrives in these frames too. A stopped daemon holds its
     * RX ring and one batch, so the NIC's ring stays filled only if there are more than all three.
     */
    private static int framesPerSocket(XdpUplinkConfig config, int ringSize) {
        int nicRing = 0;
        for (XdpNic nic : config.nics()) {
            nicRing = Math.max(nicRing, nic.ringSize() > 0 ? nic.ringSize() : NIC_RING_ASSUMED);
        }
        int inDriver = config.copyMode() == CopyMode.COPY ? 0 : nicRing + DRIVER_SLACK;
        return ringSize + config.batch() + inDriver;
    }

    /** For the NICs and the mode of this moment. */
    int framesPerSocket(XdpUplinkConfig now) {
        return framesPerSocket(now, ringSize);
    }

    /** How many of the wanted sockets can be opened. */
    int sockets(XdpUplinkConfig now, int wanted) {
        return Math.min(Math.min(wanted, socketsMax), receiveFramesMax / framesPerSocket(now));
    }

    int frames() {
        return sendFrames + receiveFramesMax + blockFrames;
    }
}
