package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.equivalence.Server;
import weave.tools.equivalence.Session;
import weave.tools.equivalence.Session.Transport;
import weave.tools.equivalence.Site;
import weave.tools.equivalence.Site.Filter;
import weave.tools.equivalence.Workload;

/** Applications see the same network on weaved as on Linux's bridge, VXLAN and netfilter. */
@Privileged
class EquivalenceIT {
    private static final String SMALL_TABLE = "--connection-table-size=" + Workload.SMALL_TABLE;
    private static final String EVICTED =
            "weave_connection_table_evictions_total{state=\"finished\"}";

    /** A crowd leaves its connections' ports to netfilter for some minutes. */
    private static final int ROUNDS_PER_CROWD = 20;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldGiveTheOutcomesOfLinuxWhenTheWorkloadIsRandom() throws Exception {
        compare(Duration.ZERO);
    }

    @Soak
    @Test
    @Tag("equivalence")
    @Timeout(2700)
    void shouldGiveTheOutcomesOfLinuxWhenTheWorkloadRunsForHalfAnHour() throws Exception {
        compare(Duration.ofMinutes(30));
    }

    private void compare(Duration atLeast) throws Exception {
        long seed = Seed.next(EquivalenceIT.class);
        try (WeavedSite site = new WeavedSite(lab, Host.WEAVED, SMALL_TABLE, BigTcpHosts.FLAG);
                Workload weaved = new Workload(site, seed);
                Workload linux = new Workload(new LinuxSite(lab, site), seed)) {
            BigTcpHosts.proveBigPackets(
                    site.one,
                    site.namespace("near"),
                    site.namespace("remote"),
                    site.address("remote"));
            long end = System.nanoTime() + atLeast.toNanos();
            boolean isLast = false;
            for (int round = 1; !isLast; round++) {
                assertIterableEquals(linux.round(), weaved.round(), "round " + round);
                isLast = System.nanoTime() - end > 0;
                if (isLast || round % ROUNDS_PER_CROWD == 0) {
                    site.awaitTranslation();
                    assertIterableEquals(linux.crowd(), weaved.crowd(), "crowd " + round);
                    System.out.println(round + " rounds agree with Linux");
                }
            }
            assertTrue(site.one.metric("weave_service_translated_bytes_total") > 0);
            Await.until(
                    () -> "evictions and a finding in " + site.one.get("/status"),
                    Host.SOON,
                    () ->
                            site.one.metric(EVICTED) > 0
                                    && site.one.get("/status").contains("ConnectionTableFull"));
        }
    }

    @Test
    void shouldTreatOpenConnectionsAsLinuxDoesWhenTheirSurroundingsChange() throws Exception {
        try (WeavedSite site = new WeavedSite(lab, Host.WEAVED);
                Server _ = new Server("remote", site.namespace("remote"), Site.PORT);
                Server _ = new Server("remote", site.namespace("remote"), Site.FILTERED_PORT);
                Session translated = connectDirectly(site, site.service("plain"));
                Session filtered = connectDirectly(site, remote(site, Site.FILTERED_PORT))) {
            verifyResizing(site, List.of(translated, filtered));
            verifyRulesWithoutDaemon(site, filtered);
            verifyNewOwnerOfTheAddress(site, translated);
        }
    }

    private static InetSocketAddress remote(Site site, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(site.address("remote")), port);
    }

    /** The first connection between two containers may cross the bridge. */
    static Session connectDirectly(WeavedSite site, InetSocketAddress target) {
        AtomicReference<Session> last = new AtomicReference<>();
        Await.until(
                "a connection to " + target + " bypasses conntrack",
                Host.SOON,
                () -> {
                    Session session = Session.open(site.namespace("near"), Transport.TCP, target);
                    Optional.ofNullable(last.getAndSet(session)).ifPresent(Session::close);
                    return session.call().startsWith("remote") && tracked(site, session).isEmpty();
                });
        return last.get();
    }

    /** What conntrack lists of a session of {@code near}, on both hosts. */
    static String tracked(HostSite site, Session session) {
        String list =
                "conntrack -L -p tcp -s %s --sport %d"
                        .formatted(site.address("near"), session.sourcePort());
        return site.hosts().stream()
                .map(host -> host.namespace().run(list.split(" ")).orFail())
                .collect(Collectors.joining());
    }

    static void assertDirect(HostSite site, List<Session> sessions) {
        for (Session session : sessions) {
            String result = session.call();
            assertTrue(result.startsWith("remote"), result);
            assertEquals(
                    "",
                    tracked(site, session),
                    () -> site.one.weave("status", "dataplane").stdout());
        }
    }

    private static void verifyResizing(WeavedSite site, List<Session> open) {
        site.handOver(site.one, "--connection-table-size=524288");

        assertDirect(site, open);
        Await.until(
                () -> "the new size in " + site.one.weave("status", "dataplane"),
                Host.SOON,
                () -> site.one.weave("status", "dataplane").orFail().contains(" of 524288 "));
    }

    private static void verifyRulesWithoutDaemon(WeavedSite site, Session open) {
        site.two.kill();
        site.setFilter(Filter.BY_PORT);

        for (String client : List.of("near", "far")) {
            Await.until(
                    "the rule rejects " + client,
                    Host.SOON,
                    () -> {
                        try (Session next =
                                Session.open(
                                        site.namespace(client),
                                        Transport.TCP,
                                        remote(site, Site.FILTERED_PORT))) {
                            return next.call().equals(Session.REFUSED);
                        }
                    });
        }
        assertDirect(site, List.of(open));
        site.setFilter(Filter.NONE);
        site.two.start(site.flags(site.two));
        site.one.awaitCarriedBy("fastdp", site.two);
        assertDirect(site, List.of(open));
    }

    /** The backend vanishes without closing its connections, as when its node loses power. */
    private static void verifyNewOwnerOfTheAddress(WeavedSite site, Session open) {
        site.two
                .weave("detach", site.address("remote") + "/16", site.namespace("remote").name())
                .orFail();
        site.createPod("remote");

        assertEquals(Session.RESET, open.call());
    }

    /** No host has rules at first, and only the first has the endpoint programs. */
    @Test
    void shouldApplyANewRuleWhenNoDaemonRuns() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start("--no-dns");
        two.start("--no-dns", "--flows=false", "--peers=" + one.address());
        Container near = lab.attached(one);
        Container far = lab.attached(two);
        one.awaitCarriedBy("fastdp", two);
        near.awaitReaches(far, Host.SOON);
        try (ServerSocket listener = TcpPair.listen(far.namespace(), Site.PORT);
                TcpPair open = openPastTheBridge(one, near, far, listener)) {
            one.kill();
            two.kill();
            String rule =
                    "table bridge ops { chain c { type filter hook forward priority 0;"
                            + " ip protocol tcp drop; }; }";
            one.namespace().run("nft", rule).orFail();
            Await.until(
                    "the rule blocks new connections",
                    Host.SOON,
                    () -> !TcpPair.connects(near.namespace(), far.ip(), Site.PORT));
            assertTrue(open.clientSends() && open.serverSends(), "the open connection is blocked");
        }
        verifyRulesWithoutPrograms(two, near, far);
    }

    private static TcpPair openPastTheBridge(
            Host host, Container client, Container server, ServerSocket listener) throws Exception {
        String bridged = "weave_bypass_received_bytes_total{path=\"bridge\"}";
        Await.until(
                "a connection bypasses the bridge",
                Host.SOON,
                () -> {
                    double before = host.metric(bridged);
                    return before > 0
                            && TcpPair.connects(client.namespace(), server.ip(), Site.PORT)
                            && host.metric(bridged) == before;
                });
        return TcpPair.open(client.namespace(), server.ip(), Site.PORT, listener);
    }

    private static void verifyRulesWithoutPrograms(Host two, Container near, Container far) {
        for (String rule :
                List.of(
                        "bridge forward ip saddr " + near.ip(),
                        "bridge forward ip saddr " + far.ip(),
                        "ip output udp dport 6784")) {
            String[] parts = rule.split(" ", 3);
            String table =
                    "table %1$s ops { chain c { type filter hook %2$s priority 0; %3$s drop; }; }"
                            .formatted(parts[0], parts[1], parts[2]);
            two.namespace().run("nft", table).orFail();
            near.awaitCutOffFrom(far, Host.SOON);
            two.namespace().run("nft", "delete table " + parts[0] + " ops").orFail();
            near.awaitReaches(far, Host.SOON);
        }
    }
}
