package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.Policies;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.Workload;
import weave.testkit.Seed;
import weave.tools.policy.Texts;

/** The warnings of {@code weave policy check} about tiered rules. */
class TierAnalysisTest {
    private static final String ALL = "{networks: [0.0.0.0/0, '::/0']}";
    private static final String PODS = "{namespaces: {}}";
    private static final String SITE = "{domainNames: [a.example.com]}";
    private static final String DNS = "Accept {nodes: {}} @53";

    private final List<String> output = new ArrayList<>();
    @TempDir private Path folder;

    private static String admin(String name, int priority, String subject, String... rules) {
        return Texts.tiered(name, "Admin", priority, subject, "egress", rules);
    }

    private static String baseline(String... rules) {
        return Texts.tiered("base", "Baseline", 0, "{}", "egress", rules);
    }

    private static String between(String name, String subject, String key, String rules) {
        return """
        ---
        apiVersion: policy.networking.k8s.io/v1alpha2
        kind: ClusterNetworkPolicy
        metadata: {name: %s}
        spec: {tier: Admin, priority: 1, subject: %s, %s: [%s]}
        """
                .formatted(name, subject, key, rules);
    }

    private List<String> warnings(String... policies) throws IOException {
        List<String> messages = new ArrayList<>();
        Path file = Files.writeString(folder.resolve("p.yaml"), String.join("", policies));
        assertTrue(new PolicyCheck(output::add, messages::add).run(file, false), "" + messages);
        return messages.stream().map(line -> line.replaceFirst(".*?: warning: ", "")).toList();
    }

    private void assertWarns(String part, String... policies) throws IOException {
        List<String> warnings = warnings(policies);
        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.getFirst().contains(part), warnings.toString());
    }

    private void assertSilent(String... policies) throws IOException {
        assertEquals(List.of(), warnings(policies));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                          | {matchLabels: {a: b}}",
                "{matchLabels: {a: b}}       | {matchLabels: {a: b, c: d}}",
                "{names: [db-*]}             | {names: [db-1, db-2]}",
                "{names: [db, web]}          | {names: [web]}",
                "{subnets: [10.0.0.0/8]}     | {subnets: [10.1.0.0/16]}",
                "{matchExpressions: [{key: a, operator: Exists}]} | {matchLabels: {a: b}}",
                "{matchExpressions: [{key: a, operator: In, values: [a, b]}]}|{matchLabels: {a:"
                        + " b}}",
                "{matchExpressions: [{key: a, operator: NotIn, values: [c]}]}|{matchLabels: {a: b}}"
            })
    void shouldWarnOnlyWhenTheEarlierSelectorIsTheWiderOne(String wide, String narrow)
            throws IOException {
        String widePods = "Deny {pods: {podSelector: " + wide + "}}";
        String narrowPods = "Accept {pods: {podSelector: " + narrow + "}}";
        assertWarns(
                "b: spec.egress[0] never matches: its connections are taken first by"
                        + " spec.egress[0] of a",
                admin("b", 2, narrow, narrowPods),
                admin("a", 1, wide, widePods));
        assertSilent(admin("a", 1, narrow, widePods), admin("b", 2, wide, narrowPods));
        assertSilent(admin("a", 1, wide, narrowPods, widePods));
    }

    @Test
    void shouldWarnWhenSeveralRulesTogetherTakeAllConnections() throws IOException {
        String wide = "Deny {networks: [10.0.0.0/8]} @1";
        String narrow = "Pass {networks: [10.1.0.0/16]} @2";
        assertWarns(
                "first by spec.egress[0], spec.egress[1]",
                admin("a", 1, "{}", wide, narrow, "Accept {networks: [10.1.1.0/24]} @1 @2"));
        assertSilent(admin("a", 1, "{}", wide, narrow, "Accept {networks: [10.2.1.0/24]} @1 @2"));
    }

    @Test
    void shouldShadowPodsOnlyWhenNetworksCoverBothFamilies() throws IOException {
        assertWarns("never matches", admin("a", 1, "{}", "Deny " + ALL, "Accept " + PODS));
        assertSilent(admin("a", 1, "{}", "Deny {networks: ['::/0']}", "Accept " + PODS));
        assertWarns(
                "never matches over IPv4",
                admin("a", 1, "{}", DNS, "Deny {networks: [0.0.0.0/0]}", "Accept " + SITE));
    }

    @Test
    void shouldShadowTheBaselineOnlyWhenNoPassLeadsThere() throws IOException {
        String base = baseline("Accept " + PODS);
        assertWarns("base: spec.egress[0] never", admin("a", 9, "{}", "Deny " + PODS), base);
        assertSilent(admin("a", 9, "{}", "Pass " + PODS), base);
        assertSilent(admin("a", 9, "{}", "Pass " + PODS + " @1", "Deny " + PODS), base);
    }

    @Test
    void shouldWarnOfEqualPrioritiesOnlyWhenTheOrderMatters() throws IOException {
        String deny = admin("a", 1, "{matchLabels: {a: b}}", "Deny " + PODS + " @1");
        assertWarns(
                "a: spec.egress[0] conflicts with spec.egress[0] of b",
                deny,
                admin("b", 1, "{}", "Accept {pods: {podSelector: {names: [db]}}}"));
        assertSilent(deny, admin("b", 1, "{}", "Deny " + PODS));
        assertSilent(deny, admin("b", 1, "{}", "Accept " + PODS + " @2"));
        assertSilent(deny, admin("b", 1, "{matchLabels: {a: c}}", "Accept " + PODS));
        assertSilent(
                admin("a", 1, "{}", DNS, "Deny " + ALL), admin("b", 1, "{}", DNS, "Deny " + ALL));
    }

    @Test
    void shouldWarnWhenNamesAreAcceptedAndNothingElseIsDenied() throws IOException {
        String names = admin("a", 1, "{names: [db]}", DNS, "Accept " + SITE);
        assertWarns("a: spec.egress[1] has domainNames, but no later rule denies", names);
        assertWarns("no later rule", names, admin("b", 2, "{names: [web]}", "Deny " + ALL));
        assertSilent(names, admin("b", 2, "{matchLabels: {a: b}}", "Deny " + ALL));
        assertSilent(names, baseline("Deny " + ALL));
        assertSilent(names, Texts.file("shop", "b", "{podSelector: {}, policyTypes: [Egress]}"));
    }

    @Test
    void shouldWarnWhenTheDenyAfterNamesBlocksTheLookups() throws IOException {
        String names = admin("a", 5, "{}", "Accept " + SITE, "Deny " + ALL);
        assertWarns("but spec.egress[1] also denies DNS", names);
        assertWarns("also denies DNS", admin("b", 1, "{}", "Accept " + PODS + " @80"), names);
        assertSilent(admin("b", 1, "{}", DNS), names);
        assertSilent(admin("b", 1, "{}", "Pass " + PODS), names);
        assertSilent(admin("a", 5, "{}", "Accept " + SITE, "Deny " + ALL + " @443"));
    }

    @Test
    void shouldWarnWhenAPartCanNeverMatch() throws IOException {
        String never =
                "{matchExpressions: [{key: a, operator: In, values: [b]},"
                        + " {key: a, operator: NotIn, values: [b, c]}]}";
        assertWarns("contradicts itself", admin("a", 1, never, "Deny " + ALL, "Deny " + ALL));
        assertWarns("contradicts itself", admin("a", 1, "{}", "Deny {nodes: " + never + "}"));
        Map<String, String> warningsByName =
                Map.of(
                        "a.".repeat(126) + "io",
                        "at most 253 characters",
                        "'*.svc.cluster.local'",
                        "use a pods peer",
                        "198.51.100.10",
                        "use networks",
                        "db.weave.local.",
                        "use a pods peer");
        for (Map.Entry<String, String> name : warningsByName.entrySet()) {
            String accept = "Accept {domainNames: [" + name.getKey() + "]}";
            assertWarns(name.getValue(), admin("a", 1, "{}", DNS, accept, "Deny " + ALL));
        }
    }

    @Test
    void shouldCompareAllRulesWhenThousandsOfTenantsShareAPriority() throws IOException {
        String tenants =
                IntStream.range(0, 5000)
                        .mapToObj(i ->
                                admin(
                                        "t" + i,
                                        1,
                                        "{matchLabels: {kind: tenant, tenant: t" + i + "}}",
                                        DNS,
                                        "Accept {domainNames: [t" + i + ".example.com]}",
                                        "Deny " + ALL))
                        .collect(Collectors.joining());
        String last = "{matchLabels: {kind: tenant, tenant: t4999}}";
        assertWarns("of t4999", tenants, admin("z", 2, last, "Deny " + PODS));
        assertFalse(output.stream().anyMatch(line -> line.contains("too many")));
    }

    @Test
    void shouldNeverCallARuleShadowedWhenAConnectionReachesIt() throws IOException {
        Random random = new Random(Seed.next(TierAnalysisTest.class));
        int shadowed = 0;
        for (int round = Seed.rounds(60); round > 0; round--) {
            String text =
                    IntStream.range(0, 4)
                            .mapToObj(i -> randomPolicy(random, "p" + i))
                            .collect(Collectors.joining());
            Set<String> reached = reachedRules(text);
            for (String warning : warnings(text)) {
                if (warning.contains(" never matches: ")) {
                    shadowed++;
                    assertFalse(reached.contains(warning.replaceFirst(" never.*", "")), text);
                }
            }
        }
        assertTrue(shadowed > 0);
    }

    private static String randomPolicy(Random random, String name) {
        String[] rules = new String[3];
        for (int i = 0; i < rules.length; i++) {
            rules[i] =
                    pick(random, "Accept ", "Deny ", "Pass ")
                            + pick(
                                    random,
                                    ALL,
                                    "{networks: [10.0.0.0/8]}",
                                    "{networks: [10.32.0.0/12, '::/0']}",
                                    "{pods: {podSelector: " + randomSelector(random) + "}}",
                                    "{pods: {podSelector: " + randomSelector(random) + "}}")
                            + pick(random, "", " @1", " @2", " @1 @2");
        }
        String tier = pick(random, "Admin", "Admin", "Baseline");
        return Texts.tiered(name, tier, random.nextInt(3), randomSelector(random), "egress", rules);
    }

    private static String randomSelector(Random random) {
        return Stream.generate(() ->
                        "{key: %s, operator: %s}"
                                .formatted(
                                        pick(random, "a", "a", "b"),
                                        pick(
                                                random,
                                                "Exists",
                                                "DoesNotExist",
                                                "In, values: [u]",
                                                "In, values: [u, v]",
                                                "NotIn, values: [u]",
                                                "NotIn, values: [u, v]")))
                .limit(random.nextInt(3))
                .collect(Collectors.joining(", ", "{matchExpressions: [", "]}"));
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Tries every connection that the random policies can tell apart. */
    private static Set<String> reachedRules(String text) {
        List<Workload> pods = new ArrayList<>();
        List<String> values = List.of("", "u", "v", "w");
        for (int i = 0; i < values.size() * values.size(); i++) {
            Map<String, String> labels =
                    new HashMap<>(Map.of("a", values.get(i / 4), "b", values.get(i % 4)));
            labels.values().removeIf(String::isEmpty);
            pods.add(new Workload("shop", "w" + i, labels, List.of(), List.of()));
        }
        List<Remote> remotes = new ArrayList<>();
        for (AddressPrefix at : Texts.addresses("10.32.0.1", "10.0.0.1", "192.0.2.1", "fd00::1")) {
            remotes.add(new Remote(at, Optional.empty()));
            pods.forEach(pod -> remotes.add(new Remote(at, Optional.of(pod))));
        }
        Policies policies = Policies.of(Texts.load(text).tiered(), List.of(), Map.of());
        Set<String> reached = new HashSet<>();
        for (Workload pod : pods) {
            Side side = policies.side(pod, Direction.EGRESS);
            for (int i = 0; i < 3 * remotes.size(); i++) {
                PortSet port = PortSet.of(Protocol.UDP, 1 + i % 3, 1 + i % 3);
                Judgement judgement = side.judge(remotes.get(i / 3), port);
                Stream.concat(judgement.passes().stream(), judgement.decision().stream())
                        .map(Judgement.Match::rule)
                        .forEach(rule -> reached.add(rule.policy() + ": spec." + rule.name()));
            }
        }
        return reached;
    }

    @Test
    void shouldWarnUntilItsRuleIsAddedWhenANodePortGetsPastADenyBetweenNamespaces()
            throws IOException {
        String red = "{namespaces: {matchLabels: {team: red}}}";
        String blue = "{namespaces: {matchLabels: {team: blue}}}";
        String ingress = between("in", blue, "ingress", "{action: Deny, from: [" + red + "]}");
        String toBlue = "{action: Deny, to: [" + blue + "]}";

        assertWarns("in: spec.ingress[0] does not stop pods that use a NodePort", ingress);
        String rule =
                warnings(between("out", red, "egress", toBlue)).getFirst().split(": add ", 2)[1];

        assertWarns(
                "a Deny to this policy's subject", ingress, between("out", red, "egress", rule));
        assertSilent(ingress, between("out", red, "egress", toBlue + ", " + rule));
        assertSilent(between("own", red, "ingress", "{action: Deny, from: [" + red + "]}"));
    }
}
