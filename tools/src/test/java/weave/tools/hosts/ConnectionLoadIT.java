package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.equivalence.Server;
import weave.tools.equivalence.Session;
import weave.tools.equivalence.Site;

/** Connections on one node beside heavy DNS traffic, and beside a pod that fills the table. */
@Soak
@Privileged
@Tag("equivalence")
class ConnectionLoadIT {
    private static final int LOOKUPS_PER_SECOND = 5000;
    private static final int SECONDS = 600;
    private static final int SECONDS_PER_CHECK = 10;
    private static final int POOL = 1000;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    @Timeout(1800)
    void shouldBreakNoConnectionAndLoseNoLookupWhenThereAre5000LookupsASecond() throws Exception {
        try (WeavedSite site = new WeavedSite(lab, Host.WEAVED);
                Server _ = new Server("remote", site.namespace("remote"), Site.PORT);
                ExecutorService resolvers = Executors.newVirtualThreadPerTaskExecutor()) {
            InetSocketAddress service = site.service("plain");
            EquivalenceIT.connectDirectly(site, service).close();
            site.one.namespace().run("conntrack", "-F").orFail();
            List<Session> pool = Session.pool(site.namespace("near"), service, POOL);
            try {
                assertAllRespond(pool);
                List<String> clients = List.of("near", "hog", "router", "local");
                int rate = LOOKUPS_PER_SECOND / clients.size();
                long start = System.nanoTime();
                List<Future<List<String>>> lost =
                        clients.stream()
                                .map(site::namespace)
                                .map(pod ->
                                        resolvers.submit(() ->
                                                Session.lookUp(pod, service, rate * SECONDS, rate)))
                                .toList();
                while (!lost.stream().allMatch(Future::isDone)) {
                    assertAllRespond(pool.subList(0, POOL / 2));
                    assertUntracked(site);
                    Thread.sleep(Duration.ofSeconds(SECONDS_PER_CHECK));
                }
                long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
                System.out.println(
                        seconds + " s:\n" + site.one.weave("status", "dataplane").orFail());
                for (Future<List<String>> one : lost) {
                    assertEquals(List.of(), one.get(), "lookups lost");
                }
                assertTrue(seconds < SECONDS * 1.05, "too slow for this rate: " + seconds + " s");
                assertAllRespond(pool);
                String established = "weave_connection_table_entries{state=\"established\"}";
                assertEquals(2 * POOL, site.one.metric(established));
                try (Session next =
                        Session.open(site.namespace("near"), Session.Transport.TCP, service)) {
                    assertAllRespond(List.of(next));
                }
                assertUntracked(site);
            } finally {
                pool.forEach(Session::close);
            }
        }
    }

    @Test
    void shouldServeItsNeighboursPastTheBridgeWhenOnePodFillsTheTable() throws Exception {
        int size = 8192;
        try (WeavedSite site = new WeavedSite(lab, Host.WEAVED);
                Server _ = new Server("remote", site.namespace("remote"), Site.PORT)) {
            site.handOver(site.one, "--connection-table-size=" + size);
            InetSocketAddress service = site.service("plain");
            EquivalenceIT.connectDirectly(site, service).close();
            List<Session> hog = Session.pool(site.namespace("hog"), service, size);
            List<Session> neighbour = Session.pool(site.namespace("near"), service, 200);
            try {
                assertAllRespond(hog);
                Await.until(
                        "the table has overflowed",
                        Host.SOON,
                        () -> site.one.get("/status").contains("were left to netfilter"));

                assertEquals(
                        List.of(), Session.lookUp(site.namespace("near"), service, size, 2000));
                assertAllRespond(neighbour);
                EquivalenceIT.assertDirect(
                        site, List.of(neighbour.getFirst(), neighbour.getLast()));
                assertAllRespond(hog);
            } finally {
                hog.forEach(Session::close);
                neighbour.forEach(Session::close);
            }
        }
    }

    /** With a single backend, a connection that has lost its entry goes on through kube-proxy. */
    private static void assertUntracked(WeavedSite site) {
        String list = "conntrack -L -p tcp -s " + site.address("near");
        assertEquals(0, site.one.namespace().run(list.split(" ")).orFail().lines().count());
    }

    private static void assertAllRespond(List<Session> pool) {
        Map<String, Integer> results = Session.callAll(pool);
        assertTrue(
                results.keySet().stream().allMatch(one -> one.startsWith("remote")),
                results.toString());
    }
}
