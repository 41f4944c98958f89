package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.cluster.Endpoint.NO_RESPONSE;
import static weave.tools.cluster.Endpoint.TCP_PORT;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Policies from a real API server, enforced by the DaemonSet with its own RBAC rules. */
@InCluster
@Tag("oldest")
class NetworkPolicyIT {
    @Test
    void shouldAdmitOnlyTheSelectedPodWhenAPolicyIsolatesTheServer(Cluster cluster)
            throws IOException {
        try (Workspace space = new Workspace(cluster, "policy")) {
            space.createPod("db", 1, "");
            space.createPod("web", 2, "");
            space.createPod("other", 3, "");
            Endpoint db = space.pod("db");
            Endpoint web = space.pod("web");
            Endpoint other = space.pod("other");
            other.awaitTcp(db.address(), TCP_PORT, "db .*");

            space.apply(
                    """
                    apiVersion: networking.k8s.io/v1
                    kind: NetworkPolicy
                    metadata: {name: db}
                    spec:
                      podSelector: {matchLabels: {app: db}}
                      ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]
                    """);
            other.awaitTcp(db.address(), TCP_PORT, NO_RESPONSE);
            web.awaitTcp(db.address(), TCP_PORT, "db .*");
            assertEquals(NO_RESPONSE, other.udp(db.address(), 1));

            space.kubectl("delete networkpolicy db");
            other.awaitTcp(db.address(), TCP_PORT, "db .*");
        }
    }

    @Test
    void shouldBlockExactlyTheExpectedConnectionsWhenTiersApply(Cluster cluster) throws Exception {
        try (TierStage stage = new TierStage(cluster);
                TieredPolicies _ = new TieredPolicies(cluster)) {
            for (TierCase tested : stage.cases()) {
                assertEquals(List.of(), stage.mismatches(tested), tested::toString);
            }
        }
    }
}
