package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;
import static weave.tools.domains.DomainClient.assertEchoes;
import static weave.tools.hosts.DomainLab.allowing;
import static weave.tools.hosts.DomainLab.assertBlocked;
import static weave.tools.hosts.DomainLab.unrelated;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.domains.DomainClient;
import weave.tools.domains.MockResolver;

/** Rules with domain names while time passes, policies change and daemons come and go. */
@Privileged
class DomainLifecycleIT {
    private static final int HOUR = 3600;
    private static final String NAME = "a.wild.test";
    private static final String ADDRESS = "203.0.113.10";
    private static final String POLICY = allowing("*.wild.test");

    @RegisterExtension final Lab lab = new Lab();

    private DomainLab site;

    @BeforeEach
    void create() throws Exception {
        site = new DomainLab(lab, lab.host("one"));
        site.upstream.set(NAME, HOUR, ADDRESS).set("other.test", HOUR, "203.0.113.11");
        site.upstream.changeEveryQuery("new.wild.test").changeEverySecond("now.wild.test");
    }

    @AfterEach
    void close() throws IOException {
        site.close();
    }

    /** Runs an action while a client keeps resolving a changing name and connecting to it. */
    private static void whileConnecting(DomainClient client, String name, Runnable action)
            throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<DomainClient.Outcome> loop =
                new FutureTask<>(() ->
                        client.resolveAndConnect(
                                name,
                                count -> {
                                    LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
                                    return count < 50 || !isOver.get();
                                }));
        Thread.ofPlatform().start(loop);
        try {
            action.run();
        } finally {
            isOver.set(true);
        }
        System.out.println(loop.get());
        assertEquals(0, loop.get().retransmissions());
    }

    private void assertAllowsNothingElse(DomainClient client) throws Exception {
        assertEquals(1, client.resolve("other.test", A).size());
        assertBlocked(client, "203.0.113.11");
        assertEquals(1, client.using(DomainLab.UNTRUSTED).resolve(NAME, A).size());
        assertBlocked(client, "203.0.113.12");
    }

    @Test
    void shouldKeepLearningWhenTheDaemonIsKilledAndTheResolverIsAnother() throws Exception {
        site.untrusted.set(NAME, HOUR, "203.0.113.12");
        site.start(POLICY, "--policy-resolvers=" + DomainLab.UPSTREAM);
        DomainClient client = site.client().using(DomainLab.UPSTREAM);
        DomainClient other = site.client();
        var early = client.resolve(NAME, A);

        site.host.kill();
        assertEquals(0, client.resolveAndConnect("new.wild.test", n -> n < 50).retransmissions());
        assertAllowsNothingElse(client);
        assertBlocked(other, ADDRESS);

        whileConnecting(client, "now.wild.test", () -> site.host.start(site.flags()));
        client.assertAllowedAtOnce(early);
        assertAllowsNothingElse(client);
    }

    @Soak
    @Test
    void shouldKeepLearningWhenTheDaemonHandsOver() throws Exception {
        site.untrusted.set(NAME, HOUR, "203.0.113.12");
        site.start(POLICY);
        DomainClient client = site.client();
        DomainClient other = site.client();
        var early = other.resolve(NAME, A);

        whileConnecting(
                client,
                "new.wild.test",
                () -> IntStream.range(0, 3).forEach(_ -> site.host.handOver(site.flags())));

        other.assertAllowedAtOnce(early);
        assertBlocked(client, ADDRESS);
        assertAllowsNothingElse(client);
    }

    @Soak
    @Test
    void shouldEndAConnectionOnlyWithItsRuleWhenItsAddressHasExpired() throws Exception {
        site.upstream.set(NAME, 2, ADDRESS).set("long.wild.test", HOUR, "203.0.113.13");
        site.start(POLICY, "--policy-dns-grace=3s");
        DomainClient client = site.client();
        var lasting = client.resolve("long.wild.test", A);
        long began = System.nanoTime();
        client.assertAllowedAtOnce(client.resolve(NAME, A));
        try (Socket established = client.connect(ADDRESS)) {
            while (!client.isBlocked(ADDRESS, DomainLab.CONTROL)) {
                assertTrue(System.nanoTime() - began < Host.SOON.toNanos(), "it never expires");
                Thread.sleep(100);
            }
            long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
            assertTrue(millis > 4_000 && millis < 9_000, "expired after " + millis + " ms");
            client.assertAllowedAtOnce(lasting);
            assertEchoes(established);

            site.replace(allowing("z.test", "*.wild.test") + unrelated("a"), 2);
            assertEchoes(established);
            site.host.handOver(site.flags());
            assertEchoes(established);
            assertBlocked(client, ADDRESS);

            site.replace(allowing("z.test"), 1);
            established.setSoTimeout(3_000);
            assertThrows(SocketTimeoutException.class, () -> assertEchoes(established));
            assertBlocked(client, "203.0.113.13");
        }
    }

    @Soak
    @Test
    void shouldResetNoConnectionWhenTheFirstNameIsAddedAndTheLastRemoved() throws Exception {
        site.start(allowing());
        DomainClient client = site.client();
        try (Socket established = client.connect(DomainLab.CONTROL)) {
            site.upstream.set("control.test", HOUR, DomainLab.CONTROL);
            whileConnecting(
                    client,
                    "control.test",
                    () ->
                            assertDoesNotThrow(() -> {
                                site.replace(POLICY + unrelated("a"), 2);
                                assertEchoes(established);
                                assertEquals(1, client.resolve(NAME, A).size());
                                client.connect(ADDRESS).close();
                                site.replace(allowing(), 1);
                            }));
            assertEchoes(established);
            assertBlocked(client, ADDRESS);
        }
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve"})
    void shouldLearnWhenTheResolverIsAContainerOnAnotherHost(String datapath) throws Exception {
        Host two = lab.host("two");
        lab.cable(site.host, two);
        two.start("--datapath=" + datapath, "--ipv6-prefix=fd48::/64");
        Container server = lab.attached(two);
        site.start(
                POLICY,
                "--datapath=" + datapath,
                "--peers=" + two.address(),
                "--policy-resolvers=" + server.ip());
        site.host.awaitCarriedBy(datapath.equals("vxlan") ? "fastdp" : "sleeve", two);
        DomainClient client = site.client().using(server.ip());
        String[] many =
                IntStream.range(1, 201).mapToObj(n -> "198.19.0." + n).toArray(String[]::new);
        try (MockResolver resolver = new MockResolver(server.namespace(), server.ip())) {
            resolver.changeEveryQuery("new.wild.test").set("many.wild.test", HOUR, many);

            assertEquals(
                    new DomainClient.Outcome(1_000, 1_000, 0),
                    client.resolveAndConnect("new.wild.test", count -> count < 1_000));
            client.assertAllowedAtOnce(client.resolveOverTcp("many.wild.test", A));
        }
        assertFalse(client.using(DomainLab.GATEWAY).resolve(NAME, A).isEmpty());
        assertBlocked(client, ADDRESS);
    }

    @Soak
    @Test
    void shouldReportItWhenAnswersAreFragmentedOrTheTableIsFull() throws Exception {
        String[] many =
                IntStream.range(1, 201).mapToObj(n -> "198.19.0." + n).toArray(String[]::new);
        site.upstream.set("many.wild.test", HOUR, many);
        site.start(POLICY, "--policy-resolvers=" + DomainLab.UPSTREAM);
        DomainClient client = site.client().using(DomainLab.UPSTREAM);
        String subject = "default/" + client.namespace().name();

        assertEquals(many.length, client.resolve("many.wild.test", A).size());
        site.awaitFinding(subject, "DnsAnswerIncomplete");
        assertEquals(
                0, client.resolveAndConnect("new.wild.test", n -> n < 5_000).retransmissions());
        site.awaitFinding(subject, "DomainAddressesEvicted");

        site.replace(allowing() + unrelated("a"), 2);
        site.awaitNoFinding(subject);
    }
}
