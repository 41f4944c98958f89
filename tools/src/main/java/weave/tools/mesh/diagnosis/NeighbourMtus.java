package weave.tools.mesh.diagnosis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import weave.core.overlay.Overlay;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayListener;
import weave.core.overlay.OverlayRequest;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peers;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.ForwardingOverlay;

/**
 * Announces this host's {@code --mtu} in the handshake, and reports the neighbours that have
 * another. Used on the control loop.
 */
public final class NeighbourMtus {
    private static final String FEATURE = "WeavedMtu";

    private final OverlayMtu overlayMtu;
    private final int own;

    /** As of each peer's latest connection, the least recent first. */
    private final LinkedHashMap<PeerName, Integer> announced = new LinkedHashMap<>();

    public NeighbourMtus(OverlayMtu overlayMtu) {
        this.overlayMtu = overlayMtu;
        this.own = overlayMtu.bytes();
    }

    OverlayMtu own() {
        return overlayMtu;
    }

    /** The same overlay, with the announcement. */
    public Overlay announcing(Overlay overlay) {
        return new ForwardingOverlay(overlay) {
            @Override
            public Map<String, String> features() {
                Map<String, String> features = new HashMap<>(super.features());
                features.put(FEATURE, Integer.toString(own));
                return features;
            }

            @Override
            public OverlayConnection prepare(OverlayRequest request, OverlayListener listener)
                    throws OverlayException {
                connected(request.remotePeer(), request.features().getOrDefault(FEATURE, ""));
                return super.prepare(request, listener);
            }
        };
    }

    private void connected(PeerName peer, String mtu) {
        announced.remove(peer);
        if (mtu.matches("[0-9]{1,5}")) {
            announced.put(peer, Integer.parseInt(mtu));
        }
        if (announced.size() > Peers.COUNT_MAX) {
            announced.pollFirstEntry();
        }
    }

    /**
     * One finding for each other MTU.
     *
     * @param neighbours the connected peers, with their nicknames
     */
    List<FindingReport> mismatches(Map<PeerName, String> neighbours) {
        List<FindingReport> findings = new ArrayList<>();
        Set<Integer> seen = new TreeSet<>(Set.of(own));
        neighbours.forEach((peer, nickname) -> {
            int mtu = announced.getOrDefault(peer, own);
            if (seen.add(mtu)) {
                Finding finding =
                        Finding.warn(
                                Reasons.MTU_MISMATCH,
                                peer.toString(),
                                "%s(%s) has the MTU %d, and this host has %d"
                                        .formatted(peer, nickname, mtu, own),
                                "set the same --mtu on every host, and reattach the containers");
                findings.add(
                        FindingReport.of(FindingReport.HOST, finding, peer.toString(), List.of()));
            }
        });
        return findings;
    }
}
