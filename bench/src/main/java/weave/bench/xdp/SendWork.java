package weave.bench.xdp;

import org.agrona.concurrent.UnsafeBuffer;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.TxRing;
import weave.xdp.socket.Umem;

/** Does {@link XdpTask#TXONLY}, and drops what the socket receives meanwhile. */
final class SendWork implements QueueWork {
    private final QueueSocket socket;
    private final TxRing tx;
    private final DropWork receiver;

    /** The chunks that hold the frame. They never enter the fill ring, which would overwrite it. */
    private final FramePool pool;

    private final int length;

    /** The number of pieces that a frame is sent in. */
    private final int pieces;

    SendWork(QueueSocket socket, byte[] frame) {
        this.socket = socket;
        length = frame.length;
        tx = socket.socket().tx();
        receiver = new DropWork(socket);
        pool = socket.umem().pool(0);
        pieces = (length + QueueGroup.PIECE_MAX - 1) / QueueGroup.PIECE_MAX;
        UnsafeBuffer buffer = socket.buffer();
        for (int i = 0; i < QueueSocket.SENDING_MAX; i++) {
            int chunk = socket.pool().take();
            buffer.putBytes(
                    chunk + Umem.HEADROOM, frame, 0, Math.min(length, QueueGroup.PIECE_MAX));
            pool.give(chunk);
        }
    }

    @Override
    public int turn() {
        receiver.turn();
        socket.complete(pool);
        int count = socket.sendRoom() / pieces;
        for (int i = 0; i < count; i++) {
            int left = length;
            for (; left > QueueGroup.PIECE_MAX; left -= QueueGroup.PIECE_MAX) {
                tx.appendContinued(pool.take() + Umem.HEADROOM, QueueGroup.PIECE_MAX);
            }
            tx.append(pool.take() + Umem.HEADROOM, left);
        }
        socket.send(count * pieces);
        return count;
    }
}
