package weave.tools.mesh.diagnosis;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.mesh.AddressText;
import weave.gossip.mesh.MeshStatus;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;

/** Merges the findings of all sources into one list, in which each problem appears once. */
public final class FindingList {
    private static final Comparator<FindingReport> BY_URGENCY =
            Comparator.comparing((FindingReport finding) -> !finding.fails())
                    .thenComparing(FindingReport::advises);

    /** Not that of lost hosts, which make the page rate the mesh as failing. */
    private static final String REVOKED_AREA = "members";

    private FindingList() {}

    /**
     * Builds the list: failures, warnings, advisories; each in the order services, hosts,
     * connections.
     *
     * @param ofServices what the daemon's services report
     * @param mesh needs no peers and routes
     * @param unattended the hosts that forward without their daemon
     * @param peerAt the peer that was last connected at an address
     */
    public static List<FindingReport> of(
            boolean isReady,
            List<FindingReport> ofServices,
            MeshStatus mesh,
            OverlayMtu mtu,
            List<AbsentHosts.Host> absent,
            Set<PeerName> unattended,
            Function<String, Optional<PeerName>> peerAt) {
        List<FindingReport> all = new ArrayList<>();
        if (!isReady && ofServices.stream().noneMatch(FindingReport::fails)) {
            String daemon = FindingReport.DAEMON;
            Finding starting = Finding.warn(Reasons.NOT_READY, daemon, "is not ready yet", "");
            all.add(FindingReport.of(daemon, starting));
        }
        all.addAll(ofServices);
        if (ofServices.stream()
                .anyMatch(one -> one.fails() && one.reason().equals(Reasons.DUPLICATE_PEER_NAME))) {
            // A clone reaches no host, and none of them is to blame.
            all.sort(BY_URGENCY);
            return List.copyOf(all);
        }
        boolean isUplinkLossy =
                ofServices.stream().anyMatch(one -> one.reason().equals(Reasons.UPLINK_LOSS));
        ConnectionFindings connections = new ConnectionFindings(mesh, isUplinkLossy, mtu);

        // That an absent host accepts no connection is the same problem.
        Map<PeerName, List<String>> targets = new HashMap<>();
        absent.forEach(host -> targets.put(host.name(), new ArrayList<>()));
        for (MeshStatus.Connection target : mesh.connections()) {
            if (target.overlay() == null) {
                peerAt.apply(target.address())
                        .map(targets::get)
                        .ifPresent(addresses -> addresses.add(target.address()));
            }
        }
        Map<PeerName, String> refused = refusalRemedies(mesh, peerAt);
        for (AbsentHosts.Host host : absent) {
            List<String> addresses = targets.get(host.name());
            if (host.isRevoked()) {
                revoked(host, addresses, connections).ifPresent(all::add);
            } else {
                String start = remedy(unattended.contains(host.name()));
                all.add(unreachable(host, addresses, refused.getOrDefault(host.name(), start)));
            }
        }
        for (FindingReport finding : connections.list()) {
            boolean isExplained =
                    finding.reason().equals(Reasons.CONNECTION_FAILED)
                            && peerAt.apply(finding.subject()).map(targets::get).isPresent();
            if (!isExplained) {
                all.add(finding);
            }
        }
        all.sort(BY_URGENCY);
        return List.copyOf(all);
    }

    private static Map<PeerName, String> refusalRemedies(
            MeshStatus mesh, Function<String, Optional<PeerName>> peerAt) {
        Map<PeerName, String> remedies = new HashMap<>();
        for (MeshStatus.Trouble trouble : mesh.troubles()) {
            Optional<PeerName> peer = peerAt.apply(listeningAddress(trouble, mesh.port()));
            ConnectionFindings.admission(trouble)
                    .ifPresent(remedy -> peer.ifPresent(name -> remedies.put(name, remedy)));
        }
        return remedies;
    }

    /** A refused caller is known by its IP address alone. */
    private static String listeningAddress(MeshStatus.Trouble trouble, int meshPort) {
        InetAddress caller = trouble.outbound() ? null : AddressText.literal(trouble.address());
        return caller == null ? trouble.address() : AddressText.of(caller, meshPort);
    }

    private static String remedy(boolean isUnattended) {
        return isUnattended
                ? "start weaved there (its kernel still forwards, with frozen policies)"
                : "start weaved there";
    }

    /** Empty if the host has left neither address ranges nor a direct peer behind. */
    private static Optional<FindingReport> revoked(
            AbsentHosts.Host host, List<String> targets, ConnectionFindings connections) {
        String name = host.name().toString();
        List<String> steps = new ArrayList<>();
        targets.stream()
                .flatMap(target -> connections.given(target).stream())
                .forEach(given -> steps.add("weave forget " + given));
        if (host.ownsAddresses()) {
            steps.add("to reclaim its addresses: weave rmpeer " + name);
        }
        if (steps.isEmpty()) {
            return Optional.empty();
        }
        Finding finding =
                Finding.warn(
                        Reasons.HOST_REVOKED,
                        name,
                        label(host) + " is revoked",
                        String.join("; ", steps));
        return Optional.of(FindingReport.of(REVOKED_AREA, finding, name, targets));
    }

    private static String label(AbsentHosts.Host host) {
        return host.nickName().isBlank() ? host.name().toString() : host.nickName();
    }

    /** A warning: this host works, and {@code weave check} is to succeed on it. */
    private static FindingReport unreachable(
            AbsentHosts.Host host, List<String> targets, String remedy) {
        String name = host.name().toString();
        Finding finding =
                Finding.warn(
                        Reasons.HOST_UNREACHABLE,
                        name,
                        label(host) + " is not reachable",
                        host.ownsAddresses()
                                ? remedy
                                        + "; if the host was removed permanently: weave rmpeer "
                                        + name
                                : remedy + ", unless the host was removed permanently");
        return FindingReport.of(FindingReport.HOST, finding, name, targets);
    }
}
