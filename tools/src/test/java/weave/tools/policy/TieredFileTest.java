package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.testkit.Seed;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyCheck;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFileTest;
import weave.tools.policy.file.TieredPolicyParser;
import weave.tools.policy.source.FileSource;

/** ClusterNetworkPolicy objects in files. */
class TieredFileTest {
    private static final Workload DB = Texts.workload("shop", "db", "10.32.0.1");
    private static final Workload WEB = Texts.workload("shop", "web", "10.32.0.2");
    private static final String EXPORTED =
            """
            apiVersion: v1
            items:
            - apiVersion: policy.networking.k8s.io/v1beta1
              kind: ClusterNetworkPolicy
              metadata:
                creationTimestamp: "2026-01-05T09:05:00Z"
                generation: 1
                managedFields:
                - {apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {'f:spec': {.: {}}}}
                name: last
                resourceVersion: "7"
              spec:
                ingress:
                - action: Deny
                  from: [{namespaces: {}}]
                priority: 0
                subject: {namespaces: {}}
                tier: Baseline
              status:
                conditions: [{type: Ready, status: "True"}]
            - apiVersion: networking.k8s.io/v1
              kind: NetworkPolicy
              metadata: {name: last}
              spec: {podSelector: {}}
            - apiVersion: policy.networking.k8s.io/v1alpha2
              kind: ClusterNetworkPolicy
              metadata: {name: first}
              spec:
                egress:
                - action: Accept
                  name: dns
                  to: [{nodes: {matchLabels: {role: dns}}}, {domainNames: ['*.Example.com.']}]
                  protocols:
                  - udp: {destinationPort: {number: 53}}
                  - tcp: {destinationPort: {range: {start: 53, end: 54}}}
                - action: Deny
                  to: [{networks: [0.0.0.0/0, '::/0']}]
                priority: 9
                subject:
                  pods:
                    namespaceSelector: {matchExpressions: [{key: a, operator: In, values: [b]}]}
                    podSelector: {names: [db-*], subnets: [10.32.0.0/24]}
                tier: Admin
            kind: List
            metadata: {resourceVersion: ""}
            """;

    private final List<String> output = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    @TempDir private Path folder;

    private boolean passes(String text) throws IOException {
        output.clear();
        messages.clear();
        Path file = Files.writeString(folder.resolve("p.yaml"), text);
        return new PolicyCheck(output::add, messages::add).run(file, false);
    }

    private static PortSet allowedToDb(String text) {
        LoadedPolicies loaded = Texts.load(text);
        return Policies.of(loaded.tiered(), loaded.policies(), Map.of())
                .side(DB, Direction.INGRESS)
                .allowed(new Remote(WEB.addresses().getFirst(), Optional.of(WEB)));
    }

    private static List<String> reasons(String text) {
        return Texts.load(text).findings().stream().map(Finding::reason).toList();
    }

    @Test
    void shouldDescribeInTheOrderOfEvaluationWhenKindsAreMixed() throws IOException {
        assertTrue(passes(EXPORTED));

        assertEquals(List.of(), messages);
        assertEquals(
                """
                default/last: for all containers in namespace default
                  they take connections from nobody
                Admin tier, before all NetworkPolicies; the first matching rule decides:
                first, priority 9: for containers with a name like db-* and an address in \
                10.32.0.0/24 in namespaces with a in (b)
                  dns: accept connections to nodes with role=dns, or *.example.com, on \
                TCP/53-54, UDP/53
                  egress[1]: deny connections to 0.0.0.0/0, or ::/0
                Baseline tier, where no NetworkPolicy isolates; the first matching rule decides:
                last, priority 0: for all containers in any namespace
                  ingress[0]: deny connections from all containers in any namespace
                p.yaml: no mistake; policies: 3\
                """,
                String.join("\n", output).replace(folder + "/", ""));
    }

    @Test
    void shouldSupplyTheTiersWhenTheFileIsAJsonList() throws IOException {
        String json =
                new YAMLMapper()
                        .readTree(EXPORTED.replace("kind: List", "kind: ClusterNetworkPolicyList"))
                        .toPrettyString();
        try (FileSource source = new FileSource(Files.writeString(folder.resolve("p"), json))) {
            assertEquals(
                    List.of("last", "first"),
                    source.snapshot().tiered().stream().map(TieredPolicy::name).toList());
            assertEquals(List.of(), source.findings());
        }
    }

    @Test
    void shouldGiveTheVerdictsOfTheApiServerWhenItHasTheUpstreamCrd() throws IOException {
        List<String> different = new ArrayList<>();
        for (String line : Texts.verdicts("tier-verdicts.txt")) {
            if (passes(line.substring(line.indexOf(' '))) != line.startsWith("accepted")) {
                different.add(line + " " + messages);
            }
        }
        assertEquals("", String.join("\n", different));
    }

    @Test
    void shouldRejectHostBitsOnlyWhenTheVersionIsBeta() throws IOException {
        String alpha =
                Texts.tiered("a", "Admin", 1, "{}", "egress", "Deny {networks: [10.0.0.1/8]}");
        assertTrue(passes(alpha));
        assertFalse(passes(alpha.replace("v1alpha2", "v1beta1")));
        assertTrue(messages.getFirst().endsWith(": expected 10.0.0.0/8"), messages.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{serviceAccounts: {}}",
                "{networks: [192.0.2.0/24]}",
                "{pods: {podSelector: {matchLabels: {app: “web”}}}}",
                "{pods: {podSelector: {names: []}}}",
                "{pods: {namespaceSelector: {}}}",
                "{namespaces: {}, pods: {podSelector: {}}}"
            })
    void shouldAllowNothingWhenAPeerIsFaulty(String peer) {
        String isolation = Texts.file("shop", "isolation", "{podSelector: {}}");
        for (String action : List.of("Accept", "Deny", "Pass")) {
            String text = Texts.tiered("a", "Admin", 1, "{}", "ingress", action + " " + peer);
            assertEquals(List.of("PolicyInvalid"), reasons(text));
            assertEquals(
                    PortSet.NONE, allowedToDb(action.equals("Accept") ? text + isolation : text));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{matchLabels: {app: “db”}}", "{names: ['db, cache']}", "{names: []}"})
    void shouldWidenOnlyDenialsWhenTheSubjectIsFaulty(String subject) {
        String text =
                Texts.tiered(
                        "a",
                        "Admin",
                        1,
                        subject,
                        "ingress",
                        "Accept {namespaces: {}}",
                        "Pass {namespaces: {}}");
        assertEquals(List.of("PolicyInvalid"), reasons(text));
        assertEquals(PortSet.NONE, allowedToDb(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "priority: 1 | priority: 1001           | PolicyNonconforming",
                "{name: a}   | {name: a, namespace: b}  | PolicyIneffective",
                "{name: a}   | {name: a, namspace: b}   | PolicyNonconforming",
                "v1alpha2    | v1                       | PolicyNonconforming"
            })
    void shouldEnforceAsWrittenWhenTheMeaningIsClear(String right, String wrong, String reason) {
        String text = Texts.tiered("a", "Admin", 1, "{}", "ingress", "Pass {namespaces: {}}");
        assertEquals(List.of(reason), reasons(text.replace(right, wrong)));
        assertEquals(PortSet.ALL, allowedToDb(text.replace(right, wrong)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Deny      | Allow                   | expected Accept, Deny or Pass",
                "Admin     | admin                   | expected Admin or Baseline",
                "ingress   | ingres                  | unknown field ingres",
                "{name: a} | {name: a, egress: [{}]} | expected it in spec",
                "Cluster   | Admin                   | a ClusterNetworkPolicy with tier: Admin",
                "Cluster   | BaselineAdmin           | a ClusterNetworkPolicy with tier: Baseline"
            })
    void shouldRejectTheFileWhenAPolicyIsUnreadable(String right, String wrong, String reason) {
        String text = Texts.tiered("a", "Admin", 1, "{}", "ingress", "Deny {namespaces: {}}");
        String message =
                assertThrows(PolicyException.class, () -> Texts.load(text.replace(right, wrong)))
                        .getMessage();
        assertTrue(message.startsWith("f, line ") && message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Accept {domainNames: [*.example.org]} | needs quotes",
                "Deny {networks: [0.0.0.0]}            | 0.0.0.0/0 for all addresses"
            })
    void shouldSayWhatToWriteWhenAPeerHasACommonMistake(String rule, String advice) {
        String message;
        try {
            message =
                    Texts.load(Texts.tiered("a", "Admin", 1, "{}", "egress", rule))
                            .findings()
                            .toString();
        } catch (PolicyException rejected) {
            message = rejected.getMessage();
        }
        assertTrue(message.contains(advice), message);
    }

    @Test
    void shouldRejectTheFileWhenANameIsUsedInBothTiers() {
        String text = Texts.tiered("a", "Admin", 1, "{}", "ingress", "Deny {namespaces: {}}");
        String both = text + text.replace("Admin", "Baseline");
        assertEquals(
                "f, line 7: a is defined twice",
                assertThrows(PolicyException.class, () -> Texts.load(both)).getMessage());
    }

    @Test
    void shouldCountTieredPeersWhenTheySelectALocalContainer() {
        List<Peer> peers =
                IntStream.rangeClosed(0, PeerLimit.PEERS_MAX)
                        .<Peer>mapToObj(i -> new Peer.Block(AddressPrefix.ofIpv4(i), List.of()))
                        .toList();
        ClusterRule rule =
                new ClusterRule(
                        "a",
                        "many",
                        new Selector(DB.labels(), List.of(), List.of(), List.of()),
                        Optional.empty(),
                        Direction.EGRESS,
                        ClusterRule.Action.DENY,
                        new PolicyRule(peers, List.of()));
        List<TieredPolicy> tiered =
                List.of(new TieredPolicy("a", TieredPolicy.Tier.ADMIN, 1, List.of(rule)));

        assertTrue(PeerLimit.isExceeded(List.of(), tiered, Map.of(), List.of(DB)));
        assertFalse(PeerLimit.isExceeded(List.of(), tiered, Map.of(), List.of(WEB)));
    }

    @Test
    void shouldAnswerInLinesAndNeverThrowWhenTheInputIsMutated() throws IOException {
        Random random = new Random(Seed.next(TieredFileTest.class));
        List<String> words = List.of(EXPORTED.split("(?<=[^\\w ])|(?=[^\\w ])|(?<= )(?! )", -1));
        YAMLMapper yaml = new YAMLMapper();
        int passed = 0;
        for (int i = Seed.rounds(1500); i > 0; i--) {
            String text = PolicyFileTest.mutant(random, words);
            passed += passes(text) ? 1 : 0;
            messages.forEach(line -> assertEquals(1, line.lines().count(), text));
            JsonNode items;
            try {
                items = yaml.readTree(text).path("items");
            } catch (IOException | RuntimeException _) {
                continue;
            }
            items.forEach(item -> TieredPolicyParser.policy("a", item.path("spec")));
        }
        assertTrue(passed > 0);
    }
}
