package weave.tools.kubernetes.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.kubernetes.ApiObjectFixture.namespace;
import static weave.tools.kubernetes.ApiObjectFixture.pod;
import static weave.tools.kubernetes.ApiObjectFixture.policy;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.NAMESPACES;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.PODS;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.POLICIES;
import static weave.tools.kubernetes.node.NodeWatchTest.until;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.Workload;
import weave.tools.kubernetes.ApiObjectFixture;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.FakePolicyObjects;
import weave.tools.kubernetes.ManifestPermissions;
import weave.tools.kubernetes.ServiceObjects;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ApiClientTest;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.task.TestScheduler;

class ClusterPoliciesTest {
    private static final ObjectWatch.Timeouts TIMES =
            new ObjectWatch.Timeouts(
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(20),
                    Duration.ofMillis(10),
                    Duration.ofMillis(50));

    private static final String CLOSED = "{\"podSelector\":{},\"policyTypes\":[\"Ingress\"]}";

    private final FakePolicyObjects stage =
            new FakePolicyObjects().with(NAMESPACES, namespace("shop"));

    /** The times of the change notifications. */
    private final Queue<Long> changes = new ConcurrentLinkedQueue<>();

    private ClusterPolicies follow(FakeApiServer api) throws IOException {
        ClusterPolicies policies = new ClusterPolicies(new ApiClient(api.access()), TIMES);
        policies.begin(TestScheduler.SHARED, () -> changes.add(System.nanoTime()));
        return policies;
    }

    private void untilTold() throws InterruptedException {
        until(() -> !changes.isEmpty());
        changes.clear();
    }

    private static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Map<String, Workload> pods(PolicySource source) {
        return source.snapshot().workloads().stream()
                .collect(Collectors.toMap(Workload::name, pod -> pod));
    }

    private static Map<String, NamespacePolicy> policies(PolicySource source) {
        return source.snapshot().policies().stream()
                .collect(Collectors.toMap(NamespacePolicy::name, policy -> policy));
    }

    private static LocalEndpoint endpoint(String who) {
        return new LocalEndpoint(7, "container", who, List.of(address("10.32.0.77")));
    }

    @Test
    void shouldKnowPodsNamespacesAndPoliciesWhenAllAreListed() throws Exception {
        ApiObjectFixture first = pod("web-1", "10.32.0.1");
        stage.with(
                PODS,
                first.with("/status/podIPs", "[{\"ip\":\"10.32.0.1\"},{\"ip\":\"fd00::1\"}]"),
                pod("web-2", "10.32.0.2"),
                pod("host", "192.0.2.11").with("/spec/hostNetwork", "true"),
                pod("done", "10.32.0.1").with("/status/phase", "\"Succeeded\""),
                pod("next", "10.32.0.3").with("/status", "{\"phase\":\"Pending\"}"));
        stage.with(POLICIES, policy("closed", CLOSED));
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            until(() -> source.trouble().isEmpty());
            assertEquals(Set.of("web-1", "web-2"), pods(source).keySet());
            Workload web = pods(source).get("web-1");
            assertEquals("shop/web-1", web.fullName());
            assertEquals("web", web.labels().get("app"));
            assertEquals(List.of(address("10.32.0.1"), address("fd00::1")), web.addresses());
            assertEquals(
                    List.of(
                            new Workload.NamedPort("mesh", Protocol.TCP, 15_001),
                            new Workload.NamedPort("http", Protocol.TCP, 8080),
                            new Workload.NamedPort("dns", Protocol.UDP, 53)),
                    web.ports());
            assertSame(web.labels(), pods(source).get("web-2").labels());
            assertEquals(
                    Map.of("shop", Map.of("kubernetes.io/metadata.name", "shop")),
                    source.snapshot().namespaces());
            assertEquals(Set.of(Direction.INGRESS), policies(source).get("closed").directions());
        }
    }

    @Test
    void shouldIgnorePortsOfInitContainers() throws Exception {
        ApiObjectFixture pod = pod("web-1", "10.32.0.1");
        String once = pod.json().at("/spec/initContainers").toString().replace("Always", "Never");
        stage.with(PODS, pod.with("/spec/initContainers", once));
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            assertEquals(
                    List.of("http", "dns"),
                    pods(source).get("web-1").ports().stream()
                            .map(Workload.NamedPort::name)
                            .toList());
        }
    }

    @Test
    void shouldFollowChangesOfEachKind() throws Exception {
        stage.with(PODS, pod("web-1", "10.32.0.1")).with(POLICIES, policy("closed", CLOSED));
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            PolicySource.Snapshot before = source.snapshot();
            stage.with(PODS, pod("web-1", "10.32.0.5"));
            until(() -> pods(source).get("web-1").addresses().contains(address("10.32.0.5")));
            // A terminated pod may be modified once more before it leaves the field selector.
            stage.with(PODS, pod("web-1", "10.32.0.5").with("/status/phase", "\"Failed\""));
            until(() -> pods(source).isEmpty());
            stage.with(NAMESPACES, namespace("shop").with("/metadata/labels", "{\"team\":\"a\"}"));
            until(() -> "a".equals(source.snapshot().namespaces().get("shop").get("team")));
            assertEquals(
                    "shop",
                    source.snapshot().namespaces().get("shop").get("kubernetes.io/metadata.name"));
            stage.remove(POLICIES, policy("closed", CLOSED));
            until(() -> policies(source).isEmpty());
            assertEquals(1, before.workloads().size());
            assertEquals(1, before.policies().size());
        }
    }

    @Test
    void shouldCoalesceChanges() throws Exception {
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            for (int i = 0; i < 300; i++) {
                stage.with(PODS, pod("web-" + i, "10.32.1." + i % 250));
            }
            until(() -> source.snapshot().workloads().size() == 300);
            until(() -> !changes.isEmpty());
            List<Long> told = List.copyOf(changes);
            for (int i = 1; i < told.size(); i++) {
                assertTrue(told.get(i) - told.get(i - 1) >= 20_000_000, told.toString());
            }
        }
    }

    @Test
    void shouldIsolateSelectedPodsWhenAPolicyCannotBeParsed() throws Exception {
        String strange =
                """
                {"podSelector":{"matchLabels":{"app":"web"}},"policyTypes":["Ingress"],
                 "ingress":[{"from":[{"serviceSelector":{}}]}]}
                """;
        stage.with(
                POLICIES,
                policy("closed", CLOSED),
                policy("strange", strange),
                policy("who", strange.replace("matchLabels", "matchAnnotations")),
                policy("way", strange.replace("Ingress\"]", "Ingress\",\"Transit\"]")));
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            assertEquals(Set.of("closed", "strange", "who", "way"), policies(source).keySet());
            NamespacePolicy closed = policies(source).get("strange");
            assertEquals(Map.of("app", "web"), closed.selector().labels());
            assertEquals(Set.of(Direction.INGRESS), closed.directions());
            assertTrue(closed.rules().isEmpty());
            assertEquals(Selector.ALL, policies(source).get("who").selector());
            assertEquals(Set.of(Direction.values()), policies(source).get("way").directions());
            until(() -> source.trouble().orElse("").contains("shop/strange"));
            assertTrue(source.trouble().get().endsWith("(and 2 more)"), source.trouble().get());
            stage.with(POLICIES, policy("strange", CLOSED));
            until(() -> !source.trouble().orElse("").contains("shop/strange"));
        }
    }

    @Test
    void shouldKnowAPodByItsNameWhenItStarts() throws Exception {
        stage.with(PODS, pod("web-1", "10.32.0.3").with("/status", "{\"phase\":\"Pending\"}"));
        // Watches start and restart at any time, so only the lookups are counted.
        Queue<String> lookups = new ConcurrentLinkedQueue<>();
        FakeApiServer.Handler player =
                (request, answer) -> {
                    if (request.path()
                            .matches("/api/v1/namespaces/(?!kube-system/configmaps/).*")) {
                        lookups.add(request.path());
                    }
                    if (request.path().equals("/api/v1/namespaces/shop/pods/web-2")) {
                        answer.whole(200, pod("web-2", "10.32.0.4").toString());
                    } else if (request.path().endsWith("/slow")) {
                        ApiClientTest.sleep(Duration.ofSeconds(30));
                    } else {
                        stage.handle(request, answer);
                    }
                };
        try (FakeApiServer api = FakeApiServer.start(player);
                ClusterPolicies source = follow(api)) {
            untilTold();

            Workload web = source.identify(endpoint("shop/web-1")).orElseThrow();
            assertEquals("web", web.labels().get("app"));
            assertEquals(List.of(address("10.32.0.77")), web.addresses());
            assertEquals(Optional.empty(), source.identify(endpoint("")));
            assertEquals(Optional.empty(), source.identify(endpoint("shop/../nodes/n1")));
            assertEquals(List.of(), List.copyOf(lookups), "a cached pod needs no request");
            web = source.identify(endpoint("shop/web-2")).orElseThrow();
            assertEquals("shop/web-2", web.fullName());
            assertEquals(List.of(address("10.32.0.77")), web.addresses());
            assertEquals(Optional.empty(), source.identify(endpoint("shop/nobody")));
            long began = System.nanoTime();
            assertEquals(Optional.empty(), source.identify(endpoint("shop/slow")));
            assertTrue(System.nanoTime() - began < 10_000_000_000L, "waited for ever");

            assertEquals(Optional.empty(), source.identify(endpoint("shop/web-2")));
            assertEquals(
                    1,
                    lookups.stream().filter(path -> path.endsWith("/web-2")).count(),
                    "lookups pause after a timeout");
        }
    }

    @Test
    void shouldListUnpagedWhenTheContinueTokenExpires() throws Exception {
        for (int i = 0; i < 1200; i++) {
            stage.with(PODS, pod("web-" + i, "10.32." + i / 250 + "." + i % 250));
        }
        for (boolean isForgotten : List.of(false, true)) {
            FakeApiServer.Handler player =
                    (request, answer) -> {
                        if (isForgotten && request.path().contains("continue=%3D1000")) {
                            answer.whole(
                                    410, "{\"message\":\"the continue parameter is too old\"}");
                        } else {
                            stage.handle(request, answer);
                        }
                    };
            changes.clear();
            try (FakeApiServer api = FakeApiServer.start(player);
                    ClusterPolicies source = follow(api)) {
                untilTold();
                assertEquals(1200, source.snapshot().workloads().size());
                long pages =
                        api.requests().stream()
                                .filter(request -> request.place().equals(PODS.path()))
                                .filter(request -> request.path().contains("limit=500"))
                                .count();
                assertEquals(3, pages);
            }
        }
    }

    @Test
    void shouldSayWhyNothingIsKnownWhenAListIsRefused() throws Exception {
        FakeApiServer.Handler player =
                (request, answer) -> {
                    if (request.place().equals(POLICIES.path())) {
                        answer.whole(403, "{\"message\":\"networkpolicies is forbidden\"}");
                    } else {
                        stage.handle(request, answer);
                    }
                };
        try (FakeApiServer api = FakeApiServer.start(player);
                ClusterPolicies source = follow(api)) {
            until(() -> source.trouble().orElse("").contains("networkpolicies is forbidden"));
            assertSame(PolicySource.Snapshot.EMPTY, source.snapshot());
            assertTrue(changes.isEmpty());
        }
    }

    @Test
    void shouldSupplyServiceRangesWhenKubeadmOrAnotherProxyHasThem() throws Exception {
        FakeCluster others = new FakeCluster();
        others.put(
                "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
                """
                {"metadata": {},
                 "data": {"ClusterConfiguration": "networking: {serviceSubnet: 10.96.0.0/16}"}}
                """);
        FakePolicyObjects objects = new FakePolicyObjects(others);
        ObjectNode ignored = ServiceObjects.service("ignored", "10.97.0.1");
        ignored.withObject("/metadata/labels").put("service.kubernetes.io/service-proxy-name", "x");
        objects.put(FakePolicyObjects.Kind.SERVICES, ignored);
        objects.put(FakePolicyObjects.Kind.SERVICES, ServiceObjects.service("web", "10.97.0.2"));
        List<AddressPrefix> expected = List.of(address("10.96.0.0/16"), address("10.97.0.1"));
        try (FakeApiServer api = FakeApiServer.start(objects);
                ClusterPolicies source = follow(api)) {
            until(() -> source.ranges().services().equals(expected));
        }
    }

    @Test
    void shouldRequestOnlyWhatTheManifestPermits() throws Exception {
        ManifestPermissions rights =
                ManifestPermissions.in(Path.of("src/main/dist/share/kubernetes/weave.yaml"));
        try (FakeApiServer api = FakeApiServer.start(stage);
                ClusterPolicies source = follow(api)) {
            untilTold();
            source.identify(endpoint("shop/nobody"));
            until(() ->
                    api.requests().stream().filter(FakeApiServer.Request::isWatch).count() == 6);
            for (FakeApiServer.Request request : api.requests()) {
                assertTrue(rights.allow(request), request.path());
            }
            assertFalse(api.requests().isEmpty());
        }
    }
}
