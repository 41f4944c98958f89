package weave.tools.mesh.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import weave.core.conductor.FixedMtus;
import weave.core.peer.PeerName;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;

/** Reports the neighbours that need this host's MTU to equal theirs. Used on the control loop. */
public final class NeighbourMtus {
    private final Supplier<OverlayMtu> overlayMtu;
    private final FixedMtus fixed;

    public NeighbourMtus(Supplier<OverlayMtu> overlayMtu, FixedMtus fixed) {
        this.overlayMtu = overlayMtu;
        this.fixed = fixed;
    }

    OverlayMtu own() {
        return overlayMtu.get();
    }

    /**
     * One finding for each other MTU.
     *
     * @param neighbours the connected peers, with their nicknames
     */
    List<FindingReport> mismatches(Map<PeerName, String> neighbours) {
        int own = own().bytes();
        Map<PeerName, Integer> announced = fixed.current();
        List<FindingReport> findings = new ArrayList<>();
        Set<Integer> seen = new TreeSet<>(Set.of(own, FixedMtus.UNKNOWN));
        neighbours.forEach((peer, nickname) -> {
            int mtu = announced.getOrDefault(peer, own);
            if (seen.add(mtu)) {
                Finding finding =
                        Finding.warn(
                                Reasons.MTU_MISMATCH,
                                peer.toString(),
                                "%s(%s) has the MTU %d, and this host has %d"
                                        .formatted(peer, nickname, mtu, own),
                                "set the same --mtu on both hosts, or upgrade that one");
                findings.add(
                        FindingReport.of(FindingReport.HOST, finding, peer.toString(), List.of()));
            }
        });
        return findings;
    }
}
