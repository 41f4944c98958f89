package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.core.policy.PolicyTables.CLOSED;
import static weave.core.policy.PolicyTables.OPEN;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Direction;
import weave.core.policy.Peer;
import weave.core.policy.PolicyRule;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Selector;
import weave.core.policy.TableLookup;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.gossip.store.StateStore;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.policy.source.HostBehaviour;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.Takeover;
import weave.tools.support.task.Scheduler;

final class PolicyPlanTest {
    private static final int PORT = 7;
    private static final List<AddressPrefix> OWN = Texts.addresses("10.32.0.1");
    private static final Workload WEB = new Workload("shop", "web", Map.of(), OWN, List.of());

    private boolean isInCluster;
    private Map<String, Map<String, String>> namespaces = Map.of();
    private Takeover takeover;

    @BeforeEach
    void openStore(@TempDir Path folder) throws IOException {
        takeover = new Takeover(StateStore.look(folder.resolve("weave").toString()));
    }

    private record Source(Snapshot snapshot, Optional<HostBehaviour> hostBehaviour)
            implements PolicySource {
        @Override
        public void begin(Scheduler scheduler, Runnable changed) {}
    }

    private static ClusterRule egress(Map<String, String> namespace, Action action, List<Peer> to) {
        return new ClusterRule(
                "tier",
                "rule",
                Selector.ALL,
                Optional.of(new Selector(namespace, List.of(), List.of(), List.of())),
                Direction.EGRESS,
                action,
                new PolicyRule(to, List.of()));
    }

    private static ClusterRule denyIn(String key, String value) {
        return egress(Map.of(key, value), Action.DENY, List.of());
    }

    private PolicyPlan plan(ClusterRule rule, String name, Optional<Workload> identified) {
        var policy = new TieredPolicy("tier", TieredPolicy.Tier.ADMIN, 1, List.of(rule));
        var source =
                new Source(
                        new PolicySource.Snapshot(
                                List.of(),
                                namespaces,
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of(policy)),
                        Optional.of(
                                new HostBehaviour(
                                        Optional.empty(), takeover, false, false, isInCluster)));
        var occupant = new PortOccupant(new LocalEndpoint(PORT, "c1", name, OWN), identified);
        return new PolicyPlan(List.of(source), Map.of(PORT, occupant));
    }

    private Sides ofUnknown(ClusterRule rule, String name) {
        return plan(rule, name, Optional.empty()).subjects().get(PORT);
    }

    private Sides ofWeb(ClusterRule rule) {
        return plan(rule, "shop/web", Optional.of(WEB)).subjects().get(PORT);
    }

    @Test
    void shouldBlockAnUnidentifiedContainerOnlyWhenATierMaySelectIt() {
        ClusterRule rule = denyIn(PolicyNamespaces.NAME_LABEL, "shop");

        assertEquals(new Sides(OPEN, CLOSED), ofUnknown(rule, "shop/web"));
        assertEquals(Sides.BOTH_OPEN, ofUnknown(rule, "blog/web"));
        assertEquals(Sides.BOTH_OPEN, ofUnknown(rule, "web"));
        assertEquals(new Sides(CLOSED, CLOSED), ofUnknown(rule, "?/veth1"));
    }

    @Test
    void shouldSelectANamespaceByItsNameWhenThereIsNoCluster() {
        assertNotEquals(Sides.BOTH_OPEN, ofWeb(denyIn(PolicyNamespaces.NAME_LABEL, "shop")));
        assertEquals(Sides.BOTH_OPEN, ofWeb(denyIn("team", "red")));
    }

    @Test
    void shouldBlockAPodWhenItsNamespaceIsNotKnownYet() {
        isInCluster = true;
        assertEquals(new Sides(OPEN, CLOSED), ofWeb(denyIn("team", "red")));
        assertEquals(new Sides(OPEN, CLOSED), ofUnknown(denyIn("team", "red"), "shop/web"));

        namespaces = Map.of("shop", Map.of("team", "blue"));
        assertEquals(Sides.BOTH_OPEN, ofWeb(denyIn("team", "red")));
    }

    @Test
    void shouldBlockTheSubjectsOfTiersWhenTheyHaveTooManyPeers() {
        List<Peer> peers =
                IntStream.rangeClosed(0, PeerLimit.PEERS_MAX)
                        .<Peer>mapToObj(n -> new Peer.Block(AddressPrefix.ofIpv4(n), List.of()))
                        .toList();

        PolicyPlan plan =
                plan(egress(Map.of(), Action.ACCEPT, peers), "shop/web", Optional.of(WEB));

        assertEquals(Optional.of(PeerLimit.EXCEEDED), plan.enforced(Optional.empty(), 0).trouble());
        Sides sides = plan.subjects().get(PORT);
        assertEquals(OPEN, sides.ingress());
        assertTrue(
                new TableLookup(plan.tables())
                        .allowedFinal(sides.egress(), AddressPrefix.ofIpv4(1))
                        .isEmpty());
    }
}
