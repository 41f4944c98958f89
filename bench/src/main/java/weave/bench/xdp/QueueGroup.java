package weave.bench.xdp;

import java.util.ArrayList;
import java.util.List;
import weave.bench.lab.BenchException;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;
import weave.xdp.socket.XdpSocketConfig;

/** The sockets of an interface's queues, which share their memory. */
final class QueueGroup implements AutoCloseable {
    /**
     * Chunks per queue: a ring's worth each for sending, for a full RX ring and for the fill ring.
     */
    private static final int FRAMES = 3 * QueueSocket.SENDING_MAX;

    private static final int FRAME_SIZE = ChunkSize.LARGE;

    /** The greatest length of one piece of a frame in bytes. */
    static final int PIECE_MAX = ChunkSize.capacity(CopyMode.ANY, FRAME_SIZE);

    private final Umem umem;
    private final List<QueueSocket> sockets = new ArrayList<>();

    /**
     * Opens the sockets in the network namespace of the calling thread.
     *
     * @param configs the settings for each queue, from the first one on
     */
    QueueGroup(List<XdpSocketConfig> configs, boolean hugePages) {
        umem = new Umem(FRAMES * configs.size(), FRAME_SIZE, hugePages, false);
        try {
            for (XdpSocketConfig config : configs) {
                sockets.add(new QueueSocket(config, umem, FRAMES));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    QueueSocket socket(int queue) {
        return sockets.get(queue);
    }

    /**
     * Closes the sockets and checks that no frame got lost. To be called after all threads have
     * ended.
     */
    @Override
    public void close() {
        for (QueueSocket queue : sockets) {
            XdpSocket socket = queue.socket();
            socket.close();
            if (socket.lent() != socket.returned()) {
                throw new BenchException(
                        socket.lent() + " frames lent, but " + socket.returned() + " returned");
            }
        }
        umem.close();
    }
}
