package weave.tools.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.kubernetes.ApiObjectFixture.namespace;
import static weave.tools.kubernetes.ApiObjectFixture.pod;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.NAMESPACES;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.PODS;
import static weave.tools.kubernetes.node.NodeWatchTest.until;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.flows.directory.ClusterMetadata.Owner;
import weave.tools.host.monitor.HostState;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.cluster.ClusterPods;
import weave.tools.kubernetes.cluster.ClusterPolicies;
import weave.tools.kubernetes.cluster.ClusterServices;
import weave.tools.kubernetes.cluster.Interner;
import weave.tools.kubernetes.cluster.PodParser;
import weave.tools.support.task.TestScheduler;
import weave.tools.workload.registry.WorkloadRegistry;

class ClusterMetadataServiceTest {
    private final ApiObjectFixture web = pod("web-1", "10.32.0.1");
    private final FakePolicyObjects objects =
            new FakePolicyObjects().with(NAMESPACES, namespace("shop")).with(PODS, web);
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.empty());

    private ClusterMetadataService begin(ClusterPods pods, boolean enforcesPolicy) {
        var service = new ClusterMetadataService(pods, Optional.empty(), registry, enforcesPolicy);
        service.begin(TestScheduler.SHARED);
        return service;
    }

    @ParameterizedTest
    @CsvSource({
        "ReplicaSet, my-web-5d9c, true, Deployment, my-web",
        "ReplicaSet, my-web, true, ReplicaSet, my-web",
        "Job, backup-29453760, true, CronJob, backup",
        "Job, backup-20260101, true, Job, backup-20260101",
        "StatefulSet, db, true, StatefulSet, db",
        "DaemonSet, agent, true, DaemonSet, agent",
        "Node, node1, true, Pod, one",
        "ConfigMap, settings, false, Pod, one"
    })
    void shouldFindTheTopLevelOwnerWhenAPodIsParsed(
            String kind, String name, boolean isController, String ownerKind, String owner)
            throws IOException {
        String json =
                """
                {"metadata": {"name": "one", "creationTimestamp": "2026-01-01T00:00:01Z",
                 "ownerReferences": [{"kind": "%s", "name": "%s", "controller": %s}],
                 "labels": {"pod-template-hash": "5d9c"}}}
                """
                        .formatted(kind, name, isController);
        try (JsonParser in = new JsonFactory().createParser(json)) {
            in.nextToken();
            assertEquals(
                    new Owner(ownerKind, owner),
                    PodParser.read(in, new Interner()).object().orElseThrow().owner());
        }
    }

    @Test
    void shouldSupplyTheRegistryAndRememberEndedPodsWhenPolicyIsOff() throws Exception {
        try (FakeApiServer api = FakeApiServer.start(objects);
                var service = begin(new ClusterPods(new ApiClient(api.access())), false)) {
            until(() -> registry.snapshot().byAddress(Cidr.literal("10.32.0.1")).isPresent());
            until(() -> service.namespaces().containsKey("shop"));

            objects.remove(PODS, web);
            until(() -> registry.snapshot().all().isEmpty());
            assertEquals(
                    "web",
                    service.pod("shop", "web-1").orElseThrow().workload().labels().get("app"));
        }
    }

    @Test
    void shouldKeepTheSharedWatchWhenOnlyPolicyRemains() throws Exception {
        try (FakeApiServer api = FakeApiServer.start(objects)) {
            ApiClient client = new ApiClient(api.access());
            ClusterPods pods = new ClusterPods(client);
            try (var policies = new ClusterPolicies(client, new ClusterServices(client), pods)) {
                policies.begin(TestScheduler.SHARED, () -> {});
                begin(pods, true).close();
                until(() -> policies.snapshot().workloads().size() == 1);
                objects.with(PODS, pod("web-2", "10.32.0.2"));
                until(() -> policies.snapshot().workloads().size() == 2);
            }
        }
    }

    @Test
    void shouldStayHealthyWhenAccessIsForbidden() throws Exception {
        try (FakeApiServer api = FakeApiServer.start((_, response) -> response.whole(403, "{}"))) {
            ClusterPods pods = new ClusterPods(new ApiClient(api.access()));
            Optional<String> initial = pods.trouble();
            try (var service = begin(pods, false)) {
                until(() -> !pods.trouble().equals(initial));
                assertEquals(Optional.empty(), service.pod("shop", "web-1"));
                assertEquals(Optional.empty(), service.trouble());
            }
        }
    }
}
