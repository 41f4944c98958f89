package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Direction;
import weave.core.policy.DomainPattern;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy.Tier;
import weave.tools.policy.Texts;
import weave.tools.policy.file.TieredPolicyParser.Parsed;

/** Objects of a cluster, whose CRD may be newer than the daemon. */
class TieredPolicyParserTest {
    private static final PolicyRule EVERYTHING = new PolicyRule(List.of(), List.of());
    private static final String HEAD =
            "tier: Baseline, priority: 7, subject: {namespaces: {matchLabels: {a: b}}}";

    private static Parsed parse(String spec) throws IOException {
        return TieredPolicyParser.policy("p", new YAMLMapper().readTree("{" + spec + "}"));
    }

    /** The rule with each action in turn. */
    private static Parsed withEachAction(String head, String rule) throws IOException {
        return parse(
                "%s, egress: [{action: Accept, %2$s}, {action: Deny, %2$s}, {action: Pass, %2$s}]"
                        .formatted(head, rule));
    }

    private static void assertOnlyDenies(Parsed parsed) {
        assertFalse(parsed.problems().isEmpty());
        assertEquals(
                List.of(Action.DENY, Action.DENY),
                parsed.policy().rules().stream().map(ClusterRule::action).toList());
    }

    @Test
    void shouldReadEveryKindOfPeerAndProtocolWhenThePolicyIsValid() throws IOException {
        String rules =
                """
                ingress: [{name: in, action: Pass, from: [{pods: {podSelector: {}}}],
                  protocols: [{destinationNamedPort: web}]}],
                egress: [{action: Accept,
                  to: [{nodes: {}}, {networks: [10.0.0.1/8]}, {domainNames: ['*.A.io.']}],
                  protocols: [{udp: {destinationPort: {range: {start: 5, end: 9}}}}]}]
                """;
        Parsed parsed = parse(HEAD + ", " + rules);

        assertEquals(List.of(), parsed.problems());
        assertEquals(Tier.BASELINE, parsed.policy().tier());
        assertEquals(7, parsed.policy().priority());
        ClusterRule in = parsed.policy().rules().getFirst();
        assertEquals("in", in.name());
        assertEquals(Action.PASS, in.action());
        assertTrue(((Peer.Workloads) in.connections().peers().getFirst()).isOfCluster());
        assertEquals(3, in.connections().ports().size());
        assertTrue(in.connections().ports().contains(new PolicyPort.Name("web", Protocol.SCTP)));
        ClusterRule out = parsed.policy().rules().getLast();
        assertEquals("egress[0]", out.name());
        assertEquals(
                List.of(
                        new Peer.Nodes(Selector.ALL),
                        new Peer.Block(Texts.addresses("10.0.0.0/8").getFirst(), List.of()),
                        new Peer.Domain(new DomainPattern("a.io", true))),
                out.connections().peers());
        assertEquals(
                List.of(new PolicyPort.Numbers(PortSet.of(Protocol.UDP, 5, 9))),
                out.connections().ports());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "to: [{}]",
                "to: []",
                "to: [{nodes: {}}, {serviceAccounts: {}}]",
                "to: [{nodes: {}, namespaces: {}}]",
                "to: [{networks: []}]",
                "to: [{networks: [nonsense]}]",
                "to: [{pods: {podSelector: {}, accounts: {}}}]",
                "to: [{nodes: {matchExpressions: [{key: a, operator: Gt, values: ['1']}]}}]",
                "to: [{nodes: {}}], notTo: [{namespaces: {}}]"
            })
    void shouldAcceptNothingAndDenyAllWhenAPeerIsUnknown(String peers) throws IOException {
        Parsed parsed =
                withEachAction(
                        HEAD, peers + ", protocols: [{tcp: {destinationPort: {number: 1}}}]");

        assertOnlyDenies(parsed);
        assertEquals(
                Set.of(EVERYTHING),
                Set.copyOf(
                        parsed.policy().rules().stream().map(ClusterRule::connections).toList()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "{icmp: {}}", "{tcp: {flags: S}}", "{udp: {destinationPort: {}}}"})
    void shouldDenyEveryPortOfThePeersWhenAProtocolIsUnknown(String protocol) throws IOException {
        Parsed parsed = withEachAction(HEAD, "to: [{nodes: {}}], protocols: [" + protocol + "]");

        assertOnlyDenies(parsed);
        assertEquals(
                Set.of(new PolicyRule(List.of(new Peer.Nodes(Selector.ALL)), List.of())),
                Set.copyOf(
                        parsed.policy().rules().stream().map(ClusterRule::connections).toList()));
    }

    @Test
    void shouldDenyAllWhenDomainNamesAreNotInAnAcceptRule() throws IOException {
        Parsed parsed = withEachAction(HEAD, "to: [{domainNames: [a.io]}]");

        assertTrue(
                parsed.problems()
                        .contains(
                                "spec.egress[1].to[0].domainNames is supported only with Accept"));
        assertTrue(
                parsed.policy().rules().subList(1, 3).stream()
                        .allMatch(rule -> rule.action() == Action.DENY));
        assertTrue(
                parsed.policy().rules().subList(1, 3).stream()
                        .allMatch(rule -> rule.connections().equals(EVERYTHING)));
    }

    @Test
    void shouldDenyWhenTheActionIsUnknown() throws IOException {
        Parsed parsed = parse(HEAD + ", egress: [{action: Log, to: [{nodes: {}}]}]");

        assertEquals(
                List.of("spec.egress[0].action is \"Log\": expected Accept, Deny or Pass"),
                parsed.problems());
        assertEquals(Action.DENY, parsed.policy().rules().getFirst().action());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{nodes: {}}", "{pods: {accounts: {}}}", "null"})
    void shouldDenyForEveryPodWhenTheSubjectIsUnknown(String subject) throws IOException {
        Parsed parsed =
                withEachAction(
                        "tier: Admin, priority: 1, subject: " + subject, "to: [{nodes: {}}]");

        assertOnlyDenies(parsed);
        assertTrue(
                parsed.policy().rules().stream()
                        .allMatch(rule -> rule.selector().equals(Selector.ALL)));
        assertTrue(parsed.policy().rules().stream().allMatch(rule -> rule.namespaces().isEmpty()));
    }

    @Test
    void shouldDenyBeforeAllOtherPoliciesWhenTheTierIsUnknown() throws IOException {
        Parsed parsed = withEachAction(HEAD.replace("Baseline", "Platform"), "to: [{nodes: {}}]");

        assertOnlyDenies(parsed);
        assertEquals(Tier.ADMIN, parsed.policy().tier());
        assertTrue(parsed.policy().priority() < 0);
    }

    @Test
    void shouldDenyBothDirectionsWhenThereIsNoSpec() {
        Parsed parsed = TieredPolicyParser.policy("p", MissingNode.getInstance());

        assertOnlyDenies(parsed);
        assertEquals(
                List.of(Direction.values()),
                parsed.policy().rules().stream().map(ClusterRule::direction).toList());
    }
}
