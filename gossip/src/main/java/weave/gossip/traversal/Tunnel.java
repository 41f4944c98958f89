package weave.gossip.traversal;

import java.net.InetSocketAddress;
import weave.core.overlay.OverlayException;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.PathKind;
import weave.gossip.mesh.Wire;

/**
 * One TCP connection for frames, from its offer to its end. The dialler of the mesh connection
 * dials this one too, at the same address. If that was punched, both ends punch again from new
 * ports, which works where the NATs keep port numbers.
 */
final class Tunnel {
    private static final String LABEL = "tunnel";
    private static final long TIMEOUT_NANOS = 2 * HolePunch.ROUND_NANOS + Proofs.TIMEOUT_NANOS;

    /** Above Linux's ephemeral range, so the port is very likely free. */
    private static final int PUNCH_PORT_MIN = 61_000;

    private static final int PORT_COUNT = 1 << 16;

    private final TraversalParts parts;
    private final LiveConnection connection;
    private final Proofs proofs;
    private final long id;
    private final int ttl;
    private final int port;
    private final Runnable onChange;
    private final Cancellable timeout;
    private Cancellable invitation = () -> {};
    private HolePunch punch;
    private boolean isAnswered;
    private boolean isOpen;
    private boolean isPeerReady;
    private boolean isOver;

    /**
     * @param onChange runs when the tunnel opens, and when it fails
     */
    Tunnel(
            TraversalParts parts,
            LiveConnection connection,
            Secret secret,
            int ttl,
            Runnable onChange) {
        this.parts = parts;
        this.connection = connection;
        this.proofs = parts.proofs(secret, connection.remoteName());
        this.id = secret.id();
        this.ttl = ttl;
        this.port = parts.random().nextInt(PUNCH_PORT_MIN, PORT_COUNT);
        this.onChange = onChange;
        this.timeout = parts.loop().schedule(TIMEOUT_NANOS, () -> fail("connection timed out"));
    }

    boolean isOpen() {
        return isOpen && !isOver;
    }

    boolean hasOpened() {
        return isOpen;
    }

    boolean isOver() {
        return isOver;
    }

    void offer() {
        send(new Message.TunnelOffer(connection.uid(), proofs.secret(), ttl, port));
    }

    void answer(int remotePort) {
        isAnswered = true;
        send(new Message.TunnelAnswer(id, port));
        if (connection.path() == PathKind.PUNCHED) {
            punch(remotePort);
        } else {
            invitation = proofs.invite(parts.invitations(), LABEL, _ -> true, this::proved);
        }
    }

    /** Ignores messages of other tunnels. */
    void receive(Message message) {
        if (isOver) {
            return;
        }
        switch (message) {
            case Message.TunnelAnswer answer when answer.id() == id && !isAnswered ->
                    answered(answer.port());
            case Message.Primed primed when primed.id() == id && punch != null -> punch.primed();
            case Message.TunnelReady ready when ready.id() == id -> {
                isPeerReady = true;
                useIfReady();
            }
            case Message.TunnelClose close when close.id() == id -> {
                release();
                onChange.run();
            }
            default -> {}
        }
    }

    void close() {
        if (!isOver) {
            send(new Message.TunnelClose(id));
            release();
        }
    }

    private void answered(int remotePort) {
        isAnswered = true;
        if (connection.path() == PathKind.PUNCHED) {
            punch(remotePort);
        } else {
            parts.dial(connection.remoteAddress(), wire -> proofs.call(wire, LABEL, this::proved));
        }
    }

    private void punch(int remotePort) {
        punch =
                new HolePunch(
                        parts,
                        proofs,
                        new InetSocketAddress(connection.localAddress().getAddress(), port),
                        new InetSocketAddress(connection.remoteAddress().getAddress(), remotePort),
                        (wire, isPrimer) ->
                                proofs.exchange(wire, LABEL, isPrimer, () -> {}, this::proved));
        punch.start(0, ttl);
    }

    private void proved(Wire wire) {
        if (isOver || isOpen) {
            wire.close();
            return;
        }
        try {
            connection.openTunnel(wire, this::fail);
        } catch (OverlayException refused) {
            fail(refused.getMessage());
            return;
        }
        isOpen = true;
        // The mesh learns that the link uses TCP before it learns that it is established.
        onChange.run();
        if (!isOver) {
            send(new Message.TunnelReady(id));
            useIfReady();
        }
    }

    /** Until the peer is ready, its control thread could read frames along with our proof. */
    private void useIfReady() {
        if (isOpen && isPeerReady) {
            timeout.cancel();
            connection.useTunnel();
        }
    }

    private void fail(String reason) {
        if (!isOver) {
            if (isAnswered) {
                parts.log(connection.remoteName(), "TCP tunnel failed: " + reason);
            }
            close();
            onChange.run();
        }
    }

    private void release() {
        isOver = true;
        timeout.cancel();
        invitation.cancel();
        if (punch != null) {
            punch.cancel();
        }
        if (isOpen) {
            connection.closeTunnel();
        }
    }

    private void send(Message message) {
        parts.send(connection.remoteName(), message);
    }
}
