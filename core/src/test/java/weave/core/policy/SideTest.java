package weave.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.ClusterRule.Action;
import weave.testkit.Seed;

class SideTest {
    private static final Workload WEB =
            new Workload("default", "web", Map.of(), List.of(), List.of());
    private static final Remote OUTSIDE = new Remote(AddressPrefix.ofIpv4(1), Optional.empty());
    private static final PortSet PORT = PortSet.of(Protocol.TCP, 80, 80);
    private static final PortSet ANOTHER = PortSet.of(Protocol.TCP, 81, 81);
    private static final PolicyRule ON_PORT =
            new PolicyRule(List.of(), List.of(new PolicyPort.Numbers(PORT)));

    private static List<ClusterRule> rules(String name, String actions) {
        List<ClusterRule> rules = new ArrayList<>();
        if (actions != null) {
            for (String action : actions.split(" ")) {
                rules.add(
                        new ClusterRule(
                                name + rules.size(),
                                "rule",
                                Selector.ALL,
                                Optional.empty(),
                                Direction.INGRESS,
                                Action.valueOf(action),
                                ON_PORT));
            }
        }
        return rules;
    }

    /** The namespace's policy allows the port (+), or nothing (-). */
    private static List<NamespacePolicy> policies(String sign) {
        return sign == null
                ? List.of()
                : List.of(
                        new NamespacePolicy(
                                "default",
                                "own",
                                Selector.ALL,
                                Set.of(Direction.INGRESS),
                                Map.of(
                                        Direction.INGRESS,
                                        sign.equals("+") ? List.of(ON_PORT) : List.of())));
    }

    @ParameterizedTest
    @CsvSource({
        // admin, the namespace's, baseline: for the port, who says so, for another port
        ", , , true, '', true",
        "ACCEPT, -, DENY, true, admin0, false",
        "DENY, +, ACCEPT, false, admin0, false",
        "PASS, +, DENY, true, default/own, false",
        "PASS, -, ACCEPT, false, default/own, false",
        "PASS DENY, , , true, '', true",
        "PASS, , DENY, false, baseline0, true",
        "ACCEPT DENY, , , true, admin0, true",
        "DENY ACCEPT, , , false, admin0, true",
        ", +, DENY, true, default/own, false",
        ", -, ACCEPT, false, default/own, false",
        ", , DENY, false, baseline0, true",
        ", , ACCEPT DENY, true, baseline0, true",
        ", , PASS DENY, true, '', true"
    })
    void shouldAskTheThreeListsInOrder(
            String admin,
            String own,
            String baseline,
            boolean isAllowed,
            String decides,
            boolean isOtherAllowed) {
        Side side =
                new Policies(
                                rules("admin", admin),
                                policies(own),
                                rules("baseline", baseline),
                                Map.of())
                        .side(WEB, Direction.INGRESS);
        Judgement judgement = side.judge(OUTSIDE, PORT);
        assertEquals(isAllowed, judgement.isAllowed());
        assertEquals(decides.isEmpty() ? List.of() : List.of(decides), judgement.policies());
        assertEquals(isOtherAllowed, side.judge(OUTSIDE, ANOTHER).isAllowed());
        assertEquals(isAllowed, side.allowed(OUTSIDE).contains(Protocol.TCP, 80));
        assertEquals(isOtherAllowed, side.allowed(OUTSIDE).contains(Protocol.TCP, 81));
        assertTrue(
                new Policies(rules("admin", admin), policies(own), List.of(), Map.of())
                        .side(WEB, Direction.EGRESS)
                        .isOpen());
    }

    @Test
    void shouldAllowWhatItJudgesToPass() {
        RandomRules hat = new RandomRules(new Random(Seed.next(SideTest.class)));
        int allowed = 0;
        int denied = 0;
        for (int i = 0; i < Seed.rounds(3_000); i++) {
            Policies policies = hat.policies();
            List<Workload> all = hat.workloads(4);
            for (Direction direction : Direction.values()) {
                Side side = policies.side(all.getFirst(), direction);
                Remote remote = hat.remote(all);
                PortSet ports = side.allowed(remote);
                for (Protocol protocol : Protocol.values()) {
                    int port = hat.port();
                    boolean passes =
                            side.judge(remote, PortSet.of(protocol, port, port)).isAllowed();
                    assertEquals(ports.contains(protocol, port), passes);
                    allowed += passes ? 1 : 0;
                    denied += passes ? 0 : 1;
                }
                assertEquals(
                        ports.containsOthers(),
                        side.judge(remote, PortSet.WITHOUT_PORTS).isAllowed());
            }
        }
        assertTrue(
                Math.min(allowed, denied) > Seed.rounds(2_000),
                allowed + " allowed, " + denied + " not");
    }
}
