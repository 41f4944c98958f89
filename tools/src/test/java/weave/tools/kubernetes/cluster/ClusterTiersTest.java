package weave.tools.kubernetes.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.ALPHA_TIERS;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.BETA_TIERS;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.DEFINITIONS;
import static weave.tools.kubernetes.TierDefinition.ALPHA;
import static weave.tools.kubernetes.TierDefinition.BETA;
import static weave.tools.kubernetes.node.NodeWatchTest.until;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.ClusterRule;
import weave.core.policy.TieredPolicy;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakePolicyObjects;
import weave.tools.kubernetes.ManifestPermissions;
import weave.tools.kubernetes.TierDefinition;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.support.log.CapturedLog;
import weave.tools.support.task.TestScheduler;

class ClusterTiersTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String GROUP = "/apis/" + TierDefinition.GROUP;
    private static final String READY = "/readyz";
    private static final ObjectWatch.Timeouts TIMES =
            new ObjectWatch.Timeouts(
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(20),
                    Duration.ofMillis(10),
                    Duration.ofMillis(50));

    private final FakePolicyObjects objects = new FakePolicyObjects();

    /** The error status of a path. */
    private final Map<String, Integer> refusals = new ConcurrentHashMap<>();

    /** The names of the policies at each notification. */
    private final List<List<String>> published = new CopyOnWriteArrayList<>();

    private volatile List<String> served = List.of();
    @TempDir private Path folder;
    private FakeApiServer server;
    private volatile ClusterTiers tiers;

    @BeforeEach
    void startServer() throws IOException {
        objects.put(ALPHA_TIERS, policy("alpha", "{\"namespaces\": {}}"));
        objects.put(BETA_TIERS, policy("beta", "{\"namespaces\": {}}"));
        server = FakeApiServer.start(this::handle);
    }

    @AfterEach
    void stop() throws IOException {
        tiers.close();
        server.close();
    }

    private void handle(FakeApiServer.Request request, FakeApiServer.Response response)
            throws IOException {
        String path = request.place();
        List<String> versions = served;
        Integer refusal = refusals.get(path);
        if (refusal != null) {
            response.whole(refusal, "{\"message\": \"refused\"}");
        } else if (path.equals(READY)) {
            response.whole(200, "ok");
        } else if (path.equals(GROUP) && !versions.isEmpty()) {
            Object list = versions.stream().map(one -> Map.of("version", one)).toList();
            response.whole(200, JSON.writeValueAsString(Map.of("versions", list)));
        } else if (versions.stream().anyMatch(one -> path.equals(GROUP + "/" + one))) {
            response.whole(200, "{\"resources\": [{\"name\": \"clusternetworkpolicies\"}]}");
        } else {
            objects.handle(request, response);
        }
    }

    private static JsonNode policy(String name, String peer) throws IOException {
        return JSON.readTree(
                """
                {"metadata": {"name": "%s"}, "spec": {"tier": "Admin", "priority": 1,
                  "subject": {"namespaces": {}}, "egress": [{"action": "Pass", "to": [%s]}]}}
                """
                        .formatted(name, peer));
    }

    private void install(String... versions) throws IOException {
        ObjectNode definition = (ObjectNode) JSON.readTree(TierDefinition.serving(versions));
        definition
                .withArray("/status/conditions")
                .addObject()
                .put("type", "Established")
                .put("status", "True");
        served = List.of(versions);
        objects.put(DEFINITIONS, definition);
    }

    private void uninstall() {
        served = List.of();
        objects.replace(DEFINITIONS, List.of());
    }

    /** Also ends the watches, which would otherwise outlive their permission. */
    private void refuse(int status, String... paths) throws IOException {
        List.of(paths).forEach(path -> refusals.put(path, status));
        server.reset();
    }

    private void startDaemon() throws IOException {
        if (tiers != null) {
            tiers.close();
        }
        published.clear();
        tiers =
                new ClusterTiers(
                        new ApiClient(server.access()),
                        TIMES,
                        new Interner(),
                        () -> published.add(names()));
        tiers.saveIn(store());
        tiers.start(TestScheduler.SHARED);
    }

    private StateStore store() throws IOException {
        return StateStore.open(folder + "/");
    }

    private List<TieredPolicy> policies() {
        return tiers.all().map(TieredObject::policy).toList();
    }

    private List<String> names() {
        return tiers.all().map(TieredObject::policy).map(TieredPolicy::name).toList();
    }

    private void awaitPolicies(String... names) throws InterruptedException {
        until(() -> !published.isEmpty() && published.getLast().equals(List.of(names)));
    }

    private void awaitFinding(String text) throws InterruptedException {
        until(() -> tiers.findings().toString().contains(text));
    }

    private long requests(String path) {
        return server.requests().stream().filter(one -> one.place().equals(path)).count();
    }

    private void awaitRetries(String path) throws InterruptedException {
        long before = requests(path);
        until(() -> requests(path) > before + 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFollowTheDefinitionWithoutAGapWhenItChanges(boolean mayWatchIt) throws Exception {
        if (!mayWatchIt) {
            refuse(403, DEFINITIONS.path());
        }
        startDaemon();
        awaitPolicies();
        assertEquals(List.of(), tiers.findings());
        assertEquals(Optional.empty(), tiers.trouble());
        assertEquals(Set.of(), store().keys());

        install(ALPHA);
        awaitPolicies("alpha");
        published.clear();
        install(ALPHA, BETA);
        awaitPolicies("beta");
        install(ALPHA);
        awaitPolicies("alpha");
        install(BETA);
        awaitPolicies("beta");
        assertFalse(published.contains(List.<String>of()), published::toString);

        uninstall();
        awaitPolicies();
        assertEquals(Set.of(), store().keys());
        ManifestPermissions permissions =
                ManifestPermissions.in(Path.of("src/main/dist/share/kubernetes/weave.yaml"));
        server.requests().forEach(one -> assertTrue(permissions.allow(one), one::toString));
    }

    @Test
    void shouldOnlyWatchWhenTheDefinitionIsAbsent() throws Exception {
        startDaemon();
        awaitPolicies();
        until(() -> server.requests().stream().anyMatch(FakeApiServer.Request::isWatch));

        assertEquals(2, server.requests().size(), server.requests()::toString);
    }

    @ParameterizedTest
    @CsvSource({"403, ClusterRole", "500, webhook", "404, API server"})
    void shouldKeepTheRulesAcrossARestartWhenTheyCannotBeRead(int status, String remedy)
            throws Exception {
        install(ALPHA);
        startDaemon();
        awaitPolicies("alpha");
        List<TieredPolicy> before = policies();

        refuse(status, ALPHA_TIERS.path());
        awaitFinding("returned " + status);
        Finding finding = tiers.findings().getFirst();
        assertEquals("ClusterPoliciesUnreadable", finding.reason());
        assertTrue(finding.remedy().contains(remedy), finding::toString);
        assertEquals(before, policies());

        startDaemon();
        awaitFinding("returned " + status);
        assertEquals(List.of(List.of("alpha")), published);
        assertEquals(before, policies());

        objects.put(ALPHA_TIERS, policy("later", "{\"namespaces\": {}}"));
        refusals.clear();
        awaitPolicies("alpha", "later");
        until(() -> tiers.findings().isEmpty());
    }

    @Test
    void shouldBeReadyWhenTheRoleIsOldAndNoTiersWereEnforced() throws Exception {
        refuse(403, DEFINITIONS.path(), ALPHA_TIERS.path());
        try (CapturedLog log = new CapturedLog()) {
            startDaemon();
            awaitPolicies();
            awaitRetries(GROUP);
            assertFalse(log.text().contains("refused"), log::text);
        }
        assertEquals(Optional.empty(), tiers.trouble());

        install(ALPHA);
        startDaemon();
        awaitFinding("ClusterRole");
        assertTrue(tiers.isReady());
    }

    @ParameterizedTest
    @CsvSource({"403, true", "500, true", "500, false"})
    void shouldWaitWhenANewNodeCannotReadTheRules(int status, boolean mayWatchDefinition)
            throws Exception {
        install(ALPHA);
        refuse(status, ALPHA_TIERS.path());
        if (!mayWatchDefinition) {
            refuse(403, DEFINITIONS.path());
        }
        startDaemon();
        awaitFinding("returned " + status);
        assertFalse(tiers.isReady());

        refusals.clear();
        awaitPolicies("alpha");
    }

    @Test
    void shouldWaitWhenAStartingServerForbidsEverything() throws Exception {
        install(ALPHA);
        String policies = FakePolicyObjects.Kind.POLICIES.path();
        refuse(403, DEFINITIONS.path(), GROUP, ALPHA_TIERS.path(), policies);
        startDaemon();
        awaitRetries(DEFINITIONS.path());
        assertEquals(List.of(), published);

        refusals.keySet().removeAll(List.of(GROUP, ALPHA_TIERS.path()));
        refusals.clear();
        awaitPolicies("alpha");
        assertEquals(List.of(List.of("alpha")), published);
    }

    @Test
    void shouldWaitWhenTheRulesWereTooLargeToSave() throws Exception {
        String noise =
                new Random(1)
                        .longs(150_000)
                        .mapToObj(Long::toHexString)
                        .collect(Collectors.joining());
        objects.put(ALPHA_TIERS, policy("large", "{\"future\": \"" + noise + "\"}"));
        install(ALPHA);
        startDaemon();
        awaitPolicies("alpha", "large");

        refuse(403, DEFINITIONS.path(), ALPHA_TIERS.path());
        startDaemon();
        awaitFinding("returned 403");
        assertFalse(tiers.isReady());
    }

    @Test
    void shouldKeepTheRulesWhenAStartingServerReturns404() throws Exception {
        install(ALPHA);
        startDaemon();
        awaitPolicies("alpha");

        refuse(500, READY);
        refuse(404, DEFINITIONS.path(), ALPHA_TIERS.path(), GROUP);
        awaitRetries(READY);
        assertEquals(List.of(List.of("alpha")), published);

        startDaemon();
        awaitPolicies("alpha");
        awaitRetries(READY);
        assertEquals(List.of(List.of("alpha")), published);
    }

    @Test
    void shouldKeepTheRulesWhenNoKnownVersionIsServed() throws Exception {
        install(ALPHA);
        startDaemon();
        awaitPolicies("alpha");

        install("v1");
        awaitFinding("serves neither");
        assertEquals(List.of(List.of("alpha")), published);
    }

    @Test
    void shouldDenyAndReportWhenAPeerIsUnknown() throws Exception {
        objects.put(ALPHA_TIERS, policy("alpha", "{\"serviceAccounts\": {}}"));
        install(ALPHA);
        startDaemon();
        awaitPolicies("alpha");

        ClusterRule rule = policies().getFirst().rules().getFirst();
        assertEquals(ClusterRule.Action.DENY, rule.action());
        assertEquals(List.of(), rule.connections().peers());
        assertTrue(tiers.trouble().orElseThrow().contains("alpha"), tiers.trouble()::toString);
    }

    @Test
    void shouldStillOnlyAuditAPolicyWhenItIsRestoredWithoutTheServer() throws Exception {
        ObjectNode audited = (ObjectNode) policy("alpha", "{\"namespaces\": {}}");
        audited.withObject("/metadata/annotations").put("weaved.org/mode", "audit");
        objects.put(ALPHA_TIERS, audited);
        install(TierDefinition.ALPHA);
        startDaemon();
        awaitPolicies("alpha");

        refuse(500, ALPHA_TIERS.path());
        startDaemon();

        awaitPolicies("alpha");
        assertEquals(List.of(true), tiers.all().map(one -> one.meta().isAudited()).toList());
    }
}
