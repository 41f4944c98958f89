package weave.tools.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ApiClientTest;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.kubernetes.cluster.ClusterNode;
import weave.tools.kubernetes.cluster.NodeStore;

public class NodeWatchTest {
    private static final ObjectWatch.Timeouts TIMES =
            new ObjectWatch.Timeouts(
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(2),
                    Duration.ofMillis(10),
                    Duration.ofMillis(50));

    private final BlockingQueue<Map<String, ClusterNode>> heard = new LinkedBlockingQueue<>();

    public static String node(String name, int version, String address) {
        return """
        {"metadata":{"name":"%s","resourceVersion":"%d","labels":{"name":"no"}},
         "spec":{"podCIDR":"10.0.0.0/24"},
         "status":{"addresses":[{"type":"Hostname","address":"h"},
          {"type":"ExternalIP","address":"192.0.2.1"},
          {"type":"InternalIP","address":"fd00::1"},{"address":"%s","type":"InternalIP"}],
          "conditions":[{"type":"Ready","status":"True"}],"images":[{"names":["a"]}]}}\
        """
                .formatted(name, version, address)
                .replaceAll("\\s*\n\\s*", "");
    }

    static String list(int version, String... nodes) {
        return "{\"kind\":\"NodeList\",\"metadata\":{\"resourceVersion\":\""
                + version
                + "\"},\"items\":["
                + String.join(",", nodes)
                + "]}";
    }

    private static String event(String type, String object) {
        return "{\"type\":\"" + type + "\",\"object\":" + object + "}\n";
    }

    private static String bookmark(int version) {
        return event(
                "BOOKMARK",
                "{\"kind\":\"Node\",\"metadata\":{\"resourceVersion\":\"" + version + "\"}}");
    }

    private Map<String, ClusterNode> next() throws InterruptedException {
        Map<String, ClusterNode> nodes = heard.poll(20, TimeUnit.SECONDS);
        assertTrue(nodes != null, "nothing heard");
        return nodes;
    }

    private ObjectWatch<ClusterNode> watch(FakeApiServer api) throws IOException {
        ObjectWatch<ClusterNode> watch =
                NodeStore.watch(new ApiClient(api.access()), TIMES, heard::add);
        watch.start();
        return watch;
    }

    private static void hold(FakeApiServer.Response answer) throws IOException {
        while (true) {
            ApiClientTest.sleep(Duration.ofMillis(100));
            answer.chunk(bookmark(99));
        }
    }

    @Test
    void shouldFollowNodesThatComeChangeAndGo() throws Exception {
        try (FakeApiServer api =
                        FakeApiServer.start((request, answer) -> {
                            if (!request.isWatch()) {
                                answer.whole(200, list(5, node("a", 1, "10.0.0.1")));
                                return;
                            }
                            answer.begin()
                                    .chunk(event("ADDED", node("b", 6, "10.0.0.2")))
                                    .chunk(event("MODIFIED", node("b", 7, "10.0.0.3")))
                                    .chunk(event("MODIFIED", node("b", 8, "10.0.0.3")))
                                    .chunk(event("DELETED", node("a", 9, "10.0.0.1")));
                            hold(answer);
                        });
                ObjectWatch<ClusterNode> watch = watch(api)) {
            assertEquals(Set.of("a"), next().keySet());
            assertEquals(List.of("10.0.0.2", "192.0.2.1", "fd00::1"), next().get("b").addresses());
            assertEquals(List.of("10.0.0.3", "192.0.2.1", "fd00::1"), next().get("b").addresses());
            assertEquals(Set.of("b"), next().keySet());
            assertTrue(watch.trouble().isEmpty());
        }
        assertTrue(heard.isEmpty(), "what did not change was told");
    }

    @Test
    void shouldResumeFromTheLastBookmarkWhenTheConnectionBreaks() throws Exception {
        try (FakeApiServer api =
                        FakeApiServer.start((request, answer) -> {
                            if (!request.isWatch()) {
                                boolean isComparison = request.path().endsWith("limit=1");
                                answer.whole(200, list(isComparison ? 43 : 5));
                            } else if (request.path().endsWith("resourceVersion=5")) {
                                answer.begin().chunk(bookmark(42)).raw("5\r\n{\"a");
                            } else {
                                answer.begin().chunk(event("ADDED", node("b", 43, "10.0.0.2")));
                                hold(answer);
                            }
                        });
                ObjectWatch<ClusterNode> _ = watch(api)) {
            assertEquals(Set.of(), next().keySet());
            assertEquals(Set.of("b"), next().keySet());
            assertTrue(api.requests().getLast().path().endsWith("resourceVersion=42"));
        }
    }

    @Test
    void shouldListAgainWhenTheServerNoLongerKnowsTheVersion() throws Exception {
        for (boolean inTheWatch : List.of(true, false)) {
            try (FakeApiServer api =
                            FakeApiServer.start((request, answer) -> {
                                if (!request.isWatch()) {
                                    answer.whole(200, nextList());
                                } else if (!request.path().endsWith("resourceVersion=5")) {
                                    hold(answer.begin());
                                } else if (inTheWatch) {
                                    answer.begin()
                                            .chunk(
                                                    event(
                                                            "ERROR",
                                                            "{\"kind\":\"Status\",\"code\":410}"))
                                            .end();
                                } else {
                                    answer.whole(410, "{\"message\":\"too old resource version\"}");
                                }
                            });
                    ObjectWatch<ClusterNode> _ = watch(api)) {
                assertEquals(Set.of("a"), next().keySet());
                assertEquals(Set.of("b"), next().keySet());
            }
            heard.clear();
            lists = 0;
        }
    }

    private int lists;

    private synchronized String nextList() {
        lists++;
        return lists == 1 ? list(5, node("a", 1, "10.0.0.1")) : list(50, node("b", 2, "10.0.0.2"));
    }

    @Test
    void shouldKeepTheLastListWhenTheServerIsUnreachable() throws Exception {
        FakeApiServer.Handler player =
                (request, answer) -> {
                    if (request.isWatch()) {
                        hold(answer.begin());
                    }
                    answer.whole(200, list(5, node("a", 1, "10.0.0.1")));
                };
        FakeApiServer first = FakeApiServer.start(player);
        try (ObjectWatch<ClusterNode> watch = watch(first)) {
            assertEquals(Set.of("a"), next().keySet());
            first.close();
            until(() ->
                    watch.trouble()
                            .orElse("")
                            .startsWith("cannot connect to the API server at 127.0.0.1:"));
            try (FakeApiServer _ = FakeApiServer.start(first.port(), player)) {
                until(() -> watch.trouble().isEmpty());
            }
        }
        heard.forEach(nodes -> assertEquals(Set.of("a"), nodes.keySet()));
    }

    @Test
    void shouldReconnectWhenTheServerFallsSilent() throws Exception {
        try (FakeApiServer api =
                        FakeApiServer.start((request, answer) -> {
                            if (!request.isWatch()) {
                                answer.whole(200, list(5));
                            } else {
                                answer.begin();
                                ApiClientTest.sleep(Duration.ofSeconds(10));
                            }
                        });
                ObjectWatch<ClusterNode> _ = watch(api)) {
            until(() -> api.requests().stream().filter(FakeApiServer.Request::isWatch).count() > 1);
        }
    }

    public static void until(BooleanSupplier condition) throws InterruptedException {
        for (int looks = 0; !condition.getAsBoolean(); looks++) {
            assertTrue(looks < 2000, "waited in vain");
            Thread.sleep(10);
        }
    }

    @Test
    void shouldChooseASharedFamilyWhenNodesDiffer() {
        var dual =
                new ClusterNode(
                        "dual", List.of("10.0.0.1", "fd00::1"), Optional.empty(), true, Map.of());
        var six = new ClusterNode("six", List.of("fd00::2"), Optional.empty(), true, Map.of());

        assertEquals(Optional.of("10.0.0.1"), dual.addressFor(Optional.of(dual)));
        assertEquals(Optional.of("fd00::1"), dual.addressFor(Optional.of(six)));
        assertEquals(Optional.of("fd00::2"), six.addressFor(Optional.empty()));
    }
}
