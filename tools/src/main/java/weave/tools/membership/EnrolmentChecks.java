package weave.tools.membership;

import java.util.List;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Response;

/** The refusals that the commands of members share. */
public final class EnrolmentChecks {
    private EnrolmentChecks() {}

    public static RefusalException conflict(String reason) {
        return new RefusalException(Response.CONFLICT, reason);
    }

    /** This host's membership. On the control loop. */
    public static Membership membership(MeshRouter mesh) {
        return mesh.membership()
                .current()
                .orElseThrow(() ->
                        conflict(
                                "this host is not a member of a network; found one with `weave"
                                        + " invite`, or join one with `weave join`"));
    }

    /** Refuses a feature while a member's version would ignore it. On the control loop. */
    public static void requireUpgraded(MeshRouter mesh, String feature) {
        List<String> old =
                mesh.membership().outdated().stream()
                        .map(it -> membership(mesh).renamed(it).nickName())
                        .toList();
        if (!old.isEmpty()) {
            throw conflict(
                    "%s needs a newer weaved on %s; upgrade each and let it connect, or revoke it"
                            .formatted(feature, Listing.many(old)));
        }
    }

    public static void requireNoCluster(NodeConfig config) {
        if (config.isKubernetesNode()) {
            throw conflict("a Kubernetes cluster has no members; it uses --password-file");
        }
    }

    /**
     * Refuses to cut off unencrypted neighbours. On the control loop.
     *
     * @param isMember selects the neighbours that will connect again, encrypted
     * @throws RefusalException with the remedy
     */
    public static void requireNoneCutOff(
            MeshRouter mesh, NodeConfig config, Predicate<PeerName> isMember) {
        List<String> open =
                mesh.membership().neighbours().stream()
                        .filter(it -> !it.isEncrypted() && !isMember.test(it.name()))
                        .map(MeshMembership.Neighbour::nickName)
                        .toList();
        if (!open.isEmpty() && !config.passwords().isTransition()) {
            throw conflict(
                    "this would cut off the unencrypted peers ("
                            + Listing.some(open)
                            + "); first restart weaved on every host with --encryption-transition,"
                            + " and remove that flag when all have joined");
        }
    }
}
