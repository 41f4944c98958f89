package weave.tools.kubernetes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.kubernetes.TierDefinition.ALPHA;
import static weave.tools.kubernetes.TierDefinition.BETA;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import weave.core.policy.TieredPolicy;
import weave.gossip.store.StateStore;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.cluster.ClusterPolicies;
import weave.tools.support.task.TestScheduler;

/** The CRD of ClusterNetworkPolicy on a real kube-apiserver, read with the manifest's role. */
@Soak
@Privileged
@Tag("cluster")
class TierLifeCycleIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ROLES = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String ACCOUNTS = "/api/v1/namespaces/kube-system/serviceaccounts";
    private static final String DEFINITION =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + TierDefinition.NAME;

    /** The names of the policies at each notification. */
    private final List<List<String>> published = new CopyOnWriteArrayList<>();

    @TempDir private Path folder;
    private LocalApiServer server;
    private ApiClient asDaemon;
    private ClusterPolicies source;

    @AfterEach
    void stop() {
        Optional.ofNullable(source).ifPresent(ClusterPolicies::close);
        server.close();
    }

    @Test
    @Timeout(1200)
    void shouldNeverLoseTheRulesWhenTheDefinitionRoleOrServerChanges() throws Exception {
        server = new LocalApiServer(folder);
        server.start();
        createAccount();
        applyRole(false);
        startDaemon();
        awaitPolicies();
        awaitFinding("");

        apply(DEFINITION, TierDefinition.serving(ALPHA));
        createPolicy(ALPHA, "first");
        awaitFinding("returned 403");
        startDaemon();
        awaitPolicies();
        applyRole(true);
        awaitPolicies("first");
        awaitFinding("");

        published.clear();
        apply(DEFINITION, TierDefinition.serving(BETA));
        createPolicy(BETA, "second");
        awaitPolicies("first", "second");
        server.close();
        server.start();
        createPolicy(BETA, "third");
        awaitPolicies("first", "second", "third");
        assertFalse(published.contains(List.<String>of()), published::toString);

        applyRole(false);
        restartUntil("returned 403");
        applyRole(true);
        apply(DEFINITION, withBrokenConversion(TierDefinition.serving(BETA)));
        restartUntil("webhook");
        apply(DEFINITION, TierDefinition.serving(ALPHA));
        awaitFinding("");

        server.admin().send("DELETE", DEFINITION, "application/json", "{}", _ -> null);
        awaitPolicies();
        Await.until("the saved policies are gone", TIMEOUT, () -> store().keys().isEmpty());
        awaitFinding("");
        apply(DEFINITION, TierDefinition.serving(ALPHA, BETA));
        createPolicy(BETA, "again");
        awaitPolicies("again");
    }

    private void restartUntil(String finding) {
        startDaemon();
        awaitFinding(finding);
        awaitPolicies("first", "second", "third");
        assertFalse(published.contains(List.<String>of()), published::toString);
    }

    private static String withBrokenConversion(String definition) throws IOException {
        ObjectNode object = (ObjectNode) JSON.readTree(definition);
        String conversion =
                """
                {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
                  "clientConfig": {"service": {"namespace": "default", "name": "missing"}}}}
                """;
        object.withObject("/spec").set("conversion", JSON.readTree(conversion));
        return object.toString();
    }

    private void apply(String path, String object) throws IOException {
        String target = path + "?fieldManager=test&force=true";
        server.admin().send("PATCH", target, "application/apply-patch+yaml", object, _ -> null);
    }

    private static JsonNode inManifest(String kind) throws IOException {
        Path manifest = Path.of("src/main/dist/share/kubernetes/weave.yaml");
        try (var all =
                new YAMLMapper()
                        .readerFor(JsonNode.class)
                        .<JsonNode>readValues(manifest.toFile())) {
            return all.readAll().stream()
                    .filter(one -> one.path("kind").asText().equals(kind))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void createAccount() throws IOException {
        server.create(ACCOUNTS, "weave-net");
        apply(ROLES + "clusterrolebindings/weave-net", inManifest("ClusterRoleBinding").toString());
        JsonNode token =
                server.admin()
                        .send(
                                "POST",
                                ACCOUNTS + "/weave-net/token",
                                "application/json",
                                "{}",
                                JSON::readTree);
        asDaemon =
                server.client(
                        "server: '" + server.url() + "'",
                        "token: " + token.at("/status/token").asText());
    }

    private void applyRole(boolean hasTiers) throws IOException {
        JsonNode role = inManifest("ClusterRole");
        role.<ArrayNode>withArray("rules")
                .removeIf(rule -> !hasTiers && rule.toString().contains(TierDefinition.GROUP));
        apply(ROLES + "clusterroles/weave-net", role.toString());
    }

    /** Retries until the server serves the version. */
    private void createPolicy(String version, String name) {
        String api = TierDefinition.GROUP + "/" + version;
        String object =
                """
                {"apiVersion": "%s", "kind": "ClusterNetworkPolicy", "metadata": {"name": "%s"},
                 "spec": {"tier": "Admin", "priority": 1, "subject": {"namespaces": {}}}}
                """
                        .formatted(api, name);
        Await.until(
                name + " is created",
                TIMEOUT,
                () -> {
                    try {
                        apply("/apis/" + api + "/clusternetworkpolicies/" + name, object);
                        return true;
                    } catch (IOException _) {
                        return false;
                    }
                });
    }

    private StateStore store() {
        try {
            return StateStore.open(folder + "/");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void startDaemon() {
        Optional.ofNullable(source).ifPresent(ClusterPolicies::close);
        published.clear();
        ClusterPolicies started = new ClusterPolicies(asDaemon).savingTiersIn(store());
        source = started;
        started.begin(
                TestScheduler.SHARED,
                () ->
                        published.add(
                                started.snapshot().tiered().stream()
                                        .map(TieredPolicy::name)
                                        .toList()));
    }

    private void awaitPolicies(String... names) {
        Await.until(
                () -> List.of(names) + " after " + published + ": " + source.trouble(),
                TIMEOUT,
                () -> !published.isEmpty() && published.getLast().equals(List.of(names)));
    }

    /** With an empty text, waits until there is neither a finding nor an error. */
    private void awaitFinding(String text) {
        Await.until(
                () -> "'" + text + "' in " + source.findings() + ", " + source.trouble(),
                TIMEOUT,
                () ->
                        text.isEmpty()
                                ? source.findings().isEmpty() && source.trouble().isEmpty()
                                : source.findings().toString().contains(text));
    }
}
