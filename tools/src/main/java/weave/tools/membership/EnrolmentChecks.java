package weave.tools.membership;

import java.util.List;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.membership.MeshMembership;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Response;

/** The refusals that founding a network and joining one share. */
public final class EnrolmentChecks {
    private EnrolmentChecks() {}

    public static RefusalException conflict(String reason) {
        return new RefusalException(Response.CONFLICT, reason);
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
