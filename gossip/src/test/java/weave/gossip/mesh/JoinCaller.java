package weave.gossip.mesh;

import java.nio.ByteBuffer;
import weave.gossip.join.JoinHandshake;

/** Carries a {@link JoinHandshake} over a connection of the in-memory network. */
final class JoinCaller implements Transport.DialHandler, WireListener {
    private final JoinHandshake handshake;
    private Wire wire;

    JoinCaller(JoinHandshake handshake) {
        this.handshake = handshake;
    }

    @Override
    public void connected(Wire connected) {
        wire = connected;
        wire.start(this);
        wire.write(handshake.start());
    }

    @Override
    public void failed(String reason) {
        handshake.endOfStream();
    }

    @Override
    public void received(byte[] chunk) {
        byte[] answer = handshake.receive(ByteBuffer.wrap(chunk));
        if (handshake.outcome().isPresent()) {
            wire.close();
        } else if (answer.length > 0) {
            wire.write(answer);
        }
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
        handshake.endOfStream();
    }
}
