package weave.core.overlay;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;

/**
 * What an overlay needs to know of a mesh connection.
 *
 * @param remotePeer the neighbour
 * @param nickName its nickname, for logs
 * @param connectionUid the XOR of both ends' connection ids, 64 bits
 * @param outbound whether we dialled the TCP connection
 * @param local our end of the TCP connection
 * @param remote the neighbour's end of the TCP connection
 * @param sessionKey 32 bytes when frames must be encrypted, {@code null} when they go in clear;
 *     wiped when the overlays are prepared, so they copy it or what they derive from it
 * @param features what the neighbour announced; read-only
 * @param punchedUdp the neighbour's UDP address at its NAT, if a hole has been punched for it;
 *     otherwise {@code null}
 */
public record OverlayRequest(
        PeerName remotePeer,
        String nickName,
        long connectionUid,
        boolean outbound,
        InetSocketAddress local,
        InetSocketAddress remote,
        byte[] sessionKey,
        Map<String, String> features,
        InetSocketAddress punchedUdp) {
    public OverlayRequest {
        features = Map.copyOf(features);
    }

    /** Without a punched hole. */
    public OverlayRequest(
            PeerName remotePeer,
            String nickName,
            long connectionUid,
            boolean outbound,
            InetSocketAddress local,
            InetSocketAddress remote,
            byte[] sessionKey,
            Map<String, String> features) {
        this(
                remotePeer,
                nickName,
                connectionUid,
                outbound,
                local,
                remote,
                sessionKey,
                features,
                null);
    }

    /**
     * Where the neighbour receives sleeve; {@code null} until its heartbeat shows that. If it
     * dialled, its TCP port says nothing about where it listens.
     */
    public InetSocketAddress sleeveAddress() {
        if (punchedUdp != null) {
            return punchedUdp;
        }
        return outbound ? remote : null;
    }

    /** Whether the neighbour has announced this word in a feature's space-separated list. */
    public boolean offers(String feature, String word) {
        return List.of(features.getOrDefault(feature, "").split(" ")).contains(word);
    }

    /** Leaves the session key out, so that it never reaches a log. */
    @Override
    public String toString() {
        return "OverlayRequest["
                + remotePeer
                + (outbound ? " -> " : " <- ")
                + remote
                + (sessionKey == null ? "]" : " encrypted]");
    }
}
