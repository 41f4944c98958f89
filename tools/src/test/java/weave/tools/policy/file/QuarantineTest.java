package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.Direction;
import weave.core.policy.Policies;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.Texts;

/** What the daemon enforces and reports for policies with mistakes. */
class QuarantineTest {
    private static final List<Workload> CONTAINERS =
            List.of(
                    Texts.workload("default", "db"),
                    Texts.workload("default", "web"),
                    new Workload("default", "plain", Map.of(), List.of(), List.of()),
                    Texts.workload("shop", "db"),
                    Texts.workload("ops", "db"));

    private static String isolated(LoadedPolicies loaded) {
        Policies policies =
                new Policies(
                        List.of(),
                        Quarantine.expand(loaded.policies(), List.of("default", "shop", "ops")),
                        List.of(),
                        Map.of());
        return CONTAINERS.stream()
                .filter(one -> !policies.side(one, Direction.INGRESS).isOpen())
                .map(one -> one.fullName().replace("default/", ""))
                .collect(Collectors.joining(" "));
    }

    private static List<String> reasons(LoadedPolicies loaded) {
        return loaded.findings().stream().map(Finding::reason).toList();
    }

    private static void assertQuarantined(String expected, String file) {
        LoadedPolicies loaded = Texts.load(file);
        assertEquals(List.of("PolicyInvalid"), reasons(loaded));
        assertEquals(expected, isolated(loaded));
        assertTrue(loaded.policies().stream().allMatch(policy -> policy.rules().isEmpty()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{matchLabels: {app: “db”}}                 | db web",
                "{matchLabels: {app: 'db '}}                | db web",
                "{matchLabels: {app: 'db*'}, names: [d*]}   | db",
                "{matchLabels: {“app”: db}}                 | db web plain",
                "{matchLabels: {app=db: ''}}                | db web plain",
                "{matchExpressions: [{key: app, operator: In, values: ['db,x']}]}  | db web",
                "{matchExpressions: [{key: app, operator: NotIn, values: [web, ‘x’]}]} | db web"
                        + " plain",
                "{matchExpressions: [{key: 'app ', operator: Exists}]} | db web plain",
                "{names: []}                                | db web plain",
                "{names: null}                              | db web plain",
                "{names: ['']}                              | db web plain",
                "{names: [“db”], matchLabels: {app: db}}    | db",
                "{subnets: [], names: [db]}                 | db"
            })
    void shouldIsolateAllThatMayBeMeantWhenTheSelectorIsFaulty(String selector, String expected) {
        String spec = "{podSelector: " + selector + ", ingress: [{}]}";
        assertQuarantined(expected, Texts.file("default", "a", spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "namespace: Shop          | shop/db",
                "namespace: “shop”        | shop/db",
                "namespace: $NS           | db shop/db ops/db",
                "namespace: shop ops      | db shop/db ops/db",
                "namspace: shop           | db shop/db",
                "nameSpace: shop          | db shop/db",
                "ns: shop                 | db shop/db",
                "namespaces: [shop]       | db shop/db ops/db",
                "podSelector: {}          | db web plain"
            })
    void shouldIsolateInAllNamespacesThatMayBeMeant(String field, String expected) {
        String file = Texts.file("x", "a", "{podSelector: {names: [db]}, ingress: [{}]}");
        assertQuarantined(expected, file.replace("namespace: x", field));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{from: [{podSelector: {names: []}}]}",
                "{from: [{podSelector: {subnets: []}}]}",
                "{from: [{namespaceSelector: {matchLabels: {a: “b”}}}]}",
                "{ports: [{port: 8000-8100}]}",
                "{ports: [{port: 53/udp}]}"
            })
    void shouldAllowNothingWhenARuleIsFaulty(String rule) {
        String spec = "{podSelector: {names: [db]}, ingress: [{}, " + rule + "]}";
        assertQuarantined("db", Texts.file("default", "a", spec));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "My_Policy  | podSelector: {}                             | PolicyNonconforming",
                "a, owner: b | podSelector: {}                            | PolicyNonconforming",
                "a | podSelector: {matchLabels: {dir: /srv/app}}          | PolicyNonconforming",
                "a | egress: [{to: [{ipBlock: {cidr: 10.0.0.1}}]}]        | PolicyNonconforming",
                "a | policyTypes: [Ingress], egress: [{}]                 | PolicyIneffective",
                "a | policyTypes: [Egress]                                | PolicyIneffective",
                "a | egress: []                                           | PolicyIneffective",
                "a | egress: [{to: [], ports: [{port: http}]}]            | ''"
            })
    void shouldEnforceAsWrittenWhenTheMeaningIsClear(String name, String fields, String reason) {
        LoadedPolicies loaded =
                Texts.load(Texts.file("default", name, "{ingress: [{}], " + fields + "}"));
        assertEquals(reason, String.join(" ", reasons(loaded)));
        assertEquals(1, loaded.policies().getFirst().rules().get(Direction.INGRESS).size());
    }

    @Test
    void shouldCountTheRestWhenManyPoliciesAreFaulty() {
        LoadedPolicies loaded =
                Texts.load(
                        IntStream.range(0, 50)
                                .mapToObj(
                                        i -> Texts.file("a", "p" + i, "{podSelector: {names: []}}"))
                                .collect(Collectors.joining()));
        assertEquals(50, loaded.policies().size());
        assertEquals(11, loaded.findings().size());
        assertTrue(loaded.findings().getLast().message().startsWith("f: 40 more policies"));
    }
}
