package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.PolicyPort;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.tools.policy.Texts;

class PolicyParserTest {
    private static NamespacePolicy policy(String spec) {
        String text = "{kind: NetworkPolicy, metadata: {name: a}, spec: " + spec + "}";
        return Texts.policies(text).getFirst();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                                     | INGRESS",
                "{egress: []}                           | INGRESS",
                "{egress: [{}]}                         | INGRESS EGRESS",
                "{policyTypes: [Egress], ingress: [{}]} | EGRESS",
                "{policyTypes: [Ingress], egress: [{}]} | INGRESS",
                "{policyTypes: []}                      | INGRESS",
                "{policyTypes: [Egress, Ingress]}       | INGRESS EGRESS"
            })
    void shouldKnowInWhichDirectionsAPolicyIsolates(String spec, String directions) {
        assertEquals(
                directions,
                String.join(
                        " ", policy(spec).directions().stream().sorted().map(Enum::name).toList()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                               | TCP",
                "{protocol: SCTP}                 | SCTP",
                "{port: 80}                       | TCP/80",
                "{port: 1, endPort: 65535}        | TCP/1-65535",
                "{port: 53, endPort: 53, protocol: UDP} | UDP/53"
            })
    void shouldReadPorts(String port, String expected) {
        PolicyPort one =
                policy("{ingress: [{ports: [" + port + "]}]}")
                        .rules()
                        .get(Direction.INGRESS)
                        .getFirst()
                        .ports()
                        .getFirst();
        assertEquals(expected, PolicyFormatter.ports(one.at(List.of())));
        assertEquals(
                new PolicyPort.Name("web", Protocol.UDP),
                policy("{ingress: [{ports: [{port: web, protocol: UDP}]}]}")
                        .rules()
                        .get(Direction.INGRESS)
                        .getFirst()
                        .ports()
                        .getFirst());
        assertFalse(one.at(List.of()).equals(PortSet.NONE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[]                          | spec is []: expected an object with podSelector,"
                        + " policyTypes, ingress, egress",
                "{podSelektor: {}}           | spec: unknown field podSelektor: expected one of"
                        + " podSelector, policyTypes, ingress, egress",
                "{policyTypes: Ingress}      | spec.policyTypes is \"Ingress\": expected a list",
                "{policyTypes: [ingress]}    | spec.policyTypes[0] is \"ingress\": expected Ingress"
                        + " or Egress",
                "{ingress: [{}, {to: []}]}   | spec.ingress[1]: unknown field to: expected one of"
                        + " from, ports",
                "{egress: [{from: []}]}      | spec.egress[0]: unknown field from: expected one of"
                        + " to, ports",
                "{ingress: [null]}           | spec.ingress[0] is null: expected an object with"
                        + " from, ports",
                "{ingress: [{from: [{}]}]}   | spec.ingress[0].from[0] is {}: expected podSelector,"
                        + " namespaceSelector or ipBlock",
                "{ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}, podSelector: {}}]}]} |"
                    + " spec.ingress[0].from[0] is"
                    + " {\"ipBlock\":{\"cidr\":\"10.0.0.0/8\"},\"podSelector\":{}}: expected either"
                    + " ipBlock or selectors",
                "{ingress: [{from: [{ipBlock: {}}]}]} | spec.ingress[0].from[0].ipBlock is {}:"
                        + " expected a cidr",
                "{ingress: [{from: [{ipBlock: {cidr: db}}]}]} |"
                        + " spec.ingress[0].from[0].ipBlock.cidr is \"db\": expected a range like"
                        + " 10.0.0.0/8 or fd00::/8",
                "{ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/8]}}]}]} |"
                        + " spec.ingress[0].from[0].ipBlock.except[0] is \"11.0.0.0/8\": expected a"
                        + " range within 10.0.0.0/8",
                "{ingress: [{ports: [{protocol: tcp}]}]} | spec.ingress[0].ports[0].protocol is"
                        + " \"tcp\": expected TCP, UDP or SCTP",
                "{ingress: [{ports: [{port: 0}]}]} | spec.ingress[0].ports[0].port is 0: expected a"
                        + " port, 1 to 65535, or its name",
                "{ingress: [{ports: [{port: 65536}]}]} | spec.ingress[0].ports[0].port is 65536:"
                        + " expected a port, 1 to 65535, or its name",
                "{ingress: [{ports: [{port: 4294967376}]}]} | spec.ingress[0].ports[0].port is"
                        + " 4294967376: expected a port, 1 to 65535, or its name",
                "{ingress: [{ports: [{port: 80.5}]}]} | spec.ingress[0].ports[0].port is 80.5:"
                        + " expected a port, 1 to 65535, or its name",
                "{ingress: [{ports: [{port: \"80\"}]}]} | spec.ingress[0].ports[0].port is \"80\":"
                        + " expected a port as a number without quotes, or its name",
                "{ingress: [{ports: [{endPort: 9}]}]} | spec.ingress[0].ports[0] is"
                        + " {\"endPort\":9}: expected a port together with endPort",
                "{ingress: [{ports: [{port: web, endPort: 9}]}]} | spec.ingress[0].ports[0] is"
                        + " {\"port\":\"web\",\"endPort\":9}: expected a numeric port together with"
                        + " endPort",
                "{ingress: [{ports: [{port: 9, endPort: 8}]}]} | spec.ingress[0].ports[0] is"
                    + " {\"port\":9,\"endPort\":8}: expected an endPort that is not less than the"
                    + " port",
                "{podSelector: {matchLabels: [a]}} | spec.podSelector.matchLabels is [\"a\"]:"
                        + " expected labels with their values",
                "{podSelector: {matchLabels: {a: true}}} | spec.podSelector.matchLabels.a is true:"
                        + " expected a string; quote numbers and booleans",
                "{podSelector: {matchLabels: {a: null}}} | spec.podSelector.matchLabels: a is"
                        + " missing",
                "{podSelector: {matchExpressions: [{key: a, operator: in}]}} |"
                        + " spec.podSelector.matchExpressions[0] is"
                        + " {\"key\":\"a\",\"operator\":\"in\"}: expected In, NotIn, Exists or"
                        + " DoesNotExist as operator",
                "{podSelector: {matchExpressions: [{key: a, operator: NotIn}]}} |"
                    + " spec.podSelector.matchExpressions[0] is"
                    + " {\"key\":\"a\",\"operator\":\"NotIn\"}: expected values for its operator",
                "{podSelector: {matchExpressions: [{key: a, operator: Exists, values: [b]}]}} |"
                        + " spec.podSelector.matchExpressions[0] is"
                        + " {\"key\":\"a\",\"operator\":\"Exists\",\"values\":[\"b\"]}: expected no"
                        + " values for its operator",
                "{podSelector: {matchExpressions: [{operator: Exists}]}} |"
                        + " spec.podSelector.matchExpressions[0]: key is missing",
                "{podSelector: {subnets: [10.0.0.0/33]}} | spec.podSelector.subnets[0] is"
                        + " \"10.0.0.0/33\": expected a range like 10.0.0.0/8 or fd00::/8",
                "{ingress: [{from: [{namespaceSelector: {names: [a]}}]}]} |"
                    + " spec.ingress[0].from[0].namespaceSelector: unknown field names: expected"
                    + " one of matchLabels, matchExpressions"
            })
    void shouldSayWhereItIsWrongAndWhatIsAccepted(String spec, String said) {
        assertEquals(
                "f, line 1: default/a: " + said,
                assertThrows(PolicyException.class, () -> policy(spec)).getMessage());
    }

    @Test
    void shouldReportOneLineWhenTheInputHasLineBreaks() {
        String line =
                assertThrows(PolicyException.class, () -> policy("{\"a\\nb\": 1}")).getMessage();
        assertTrue(line.contains("unknown field a?b:"), line);
        line =
                assertThrows(
                                PolicyException.class,
                                () -> policy("{ingress: " + "x".repeat(99) + "}"))
                        .getMessage();
        assertTrue(line.endsWith("xxx…: expected a list"), line);
    }

    @Test
    void shouldUseTheDefaultNamespaceWhenNoneIsGiven() {
        String text = "{kind: NetworkPolicy, metadata: {name: a, namespace: ''}}";
        assertEquals("default/a", Texts.policies(text).getFirst().fullName());
    }

    @ParameterizedTest
    @CsvSource({
        "db-*, db-1, true",
        "db-*, db-, true",
        "db-*, xdb-1, false",
        "*-db, a-db, true",
        "a*b*c, a1b2c, true",
        "a*b*c, a1c2b, false",
        "a.c, abc, false",
        "a.c, a.c, true",
        "$1, $1, true",
        "*, '', true"
    })
    void shouldUnderstandAStarInNames(String glob, String name, boolean fits) {
        assertEquals(fits, PolicyParser.glob(glob).matcher(name).matches());
        assertEquals(glob, PolicyParser.globText(PolicyParser.glob(glob)));
        assertEquals(Set.of(Direction.INGRESS), policy("{}").directions());
    }
}
