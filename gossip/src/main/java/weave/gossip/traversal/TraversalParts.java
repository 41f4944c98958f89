package weave.gossip.traversal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipSender;
import weave.gossip.mesh.Connector;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.Transport;
import weave.gossip.mesh.Wire;
import weave.gossip.topology.Peer;

/** What the classes of this package share. */
record TraversalParts(
        MeshRouter mesh,
        ControlLoop loop,
        HostNetwork host,
        InetAddress source,
        int port,
        Invitations invitations,
        GossipSender sender,
        SecureRandom random) {
    private static final Logger LOG = System.getLogger("weaved.mesh");

    Connector connector() {
        return mesh.connector();
    }

    void send(PeerName peer, Message message) {
        sender.unicast(peer, MessageCodec.encode(message));
    }

    Proofs proofs(Secret secret, PeerName peer) {
        return new Proofs(loop, secret, mesh.name(), peer);
    }

    /** Whether this host goes first where both ends could. */
    boolean precedes(PeerName peer) {
        return mesh.name().compareTo(peer) < 0;
    }

    /** Dials an address. A failure is only logged, since every attempt has a timeout. */
    void dial(InetSocketAddress address, Consumer<Wire> onConnected) {
        connector().transport().connect(source, address, handler(address, onConnected));
    }

    Transport.DialHandler handler(InetSocketAddress address, Consumer<Wire> onConnected) {
        return new Transport.DialHandler() {
            @Override
            public void connected(Wire wire) {
                onConnected.accept(wire);
            }

            @Override
            public void failed(String reason) {
                LOG.log(Level.DEBUG, () -> "cannot connect to " + address + ": " + reason);
            }
        };
    }

    void log(PeerName peer, String text) {
        String name = mesh.peers().find(peer).map(Peer::toString).orElse(peer.toString());
        LOG.log(Level.INFO, "->[" + name + "]: " + text);
    }
}
