package weave.gossip.mesh;

import java.net.InetSocketAddress;
import weave.core.peer.PeerName;

/**
 * What two peers have agreed through the mesh about a connection between them.
 *
 * @param peer the only peer that the connection may lead to
 * @param isDialler this end's role in the handshake, which separates the two ends' nonces
 * @param udpAddress where the peer receives sleeve; {@code null} if the TCP connection implies it
 */
public record Arrangement(
        PeerName peer, PathKind kind, boolean isDialler, InetSocketAddress udpAddress) {}
