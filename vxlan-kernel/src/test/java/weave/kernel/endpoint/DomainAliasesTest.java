package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.program.ContainerRing;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/** Allowed names behind aliases, and answers that come late, in the real programs. */
@Privileged
@Tag("bpf-loop")
class DomainAliasesTest {
    private static final AddressPrefix ONE = TestPort.address("198.51.100.1");
    private static final AddressPrefix TWO = TestPort.address("198.51.100.2");
    private static final String API = "api.example.com";
    private static final String ALIAS = "db.shop.svc.cluster.local";
    private static final String EDGE = "edge.cdn.example.net";

    private final ResolvingPort client = new ResolvingPort();
    private final Random random = new Random(Seed.next(DomainAliasesTest.class));

    @BeforeEach
    void allowNames() {
        client.allow(API + ":443", "*.example.org:80");
    }

    @AfterEach
    void close() {
        client.close();
    }

    private AnswerWriter answerTo(String question) {
        return new AnswerWriter(random, client.ask(ResolvingPort.RESOLVER, question), question);
    }

    private void receive(AnswerWriter answer) {
        client.receive(ResolvingPort.RESOLVER, answer.message());
    }

    private String latestName(AddressPrefix address) {
        return client.port.enforcer.latestName(TestPort.INDEX, address).orElseThrow().name();
    }

    @Test
    void shouldAllowOnlyTheFinalAddressesForTheShortestTtlWhenAnAliasLeadsToAnAllowedName() {
        receive(
                answerTo(ALIAS)
                        .alias(ALIAS, 10, API)
                        .alias(API, 3600, EDGE)
                        .address("other.net", 3600, TWO)
                        .address(EDGE, 3600, ONE));

        assertTrue(client.connects(ONE, 443));
        assertFalse(client.connects(ONE, 80));
        assertFalse(client.connects(TWO, 443));
        client.ageAddresses(10 + ResolvingPort.GRACE_SECONDS + 5);
        assertFalse(client.connects(ONE, 443));
    }

    @Test
    void shouldAllowNothingWhenTheChainDoesNotBeginAtTheQuestion() {
        receive(answerTo("evil.net").address(API, 30, ONE));
        receive(answerTo("evil.net").alias("other.net", 30, API).address(API, 30, ONE));
        receive(answerTo("evil.net").alias("evil.net", 30, API).address("evil.net", 30, ONE));

        assertFalse(client.connects(ONE, 443));
    }

    @Test
    void shouldAllowOnlyTheQuestionsPortsButKeepConnectionsWhenTheTargetIsAllowedToo() {
        client.allow(API + ":443", "*.example.org:443", "*.example.org:80");
        receive(answerTo(API).alias(API, 1, "a.example.org").address("a.example.org", 300, ONE));
        client.ageAddresses(100);

        assertFalse(client.connects(ONE, 80));
        assertTrue(client.sends(ONE, 50_000, 443, Packets.SYN));
        client.allow("*.example.org:443");
        assertTrue(client.sends(ONE, 50_000, 443, Packets.ACK));
    }

    @Test
    void shouldRecordTheFirstOutsideNameWhenNoRuleHasIt() {
        receive(
                answerTo(ALIAS)
                        .alias(ALIAS, 30, "Other.net")
                        .alias("other.net", 30, EDGE)
                        .address(EDGE, 30, ONE));

        assertEquals("other.net", latestName(ONE));
        assertFalse(client.connects(ONE, 443));
    }

    @Test
    void shouldLoseNoAnswerWhenThousandsOfQueriesOvertakeIt() {
        List<AnswerWriter> slow =
                IntStream.range(0, 2000)
                        .mapToObj(i ->
                                answerTo(API)
                                        .address(API, 30, AddressPrefix.ofIpv4(0x6440_0000 + i)))
                        .toList();
        for (int i = 0; i < 40_000; i++) {
            client.resolve("busy.example.net", 30);
        }

        for (int i = 0; i < slow.size(); i++) {
            receive(slow.get(i));
            assertTrue(client.connects(AddressPrefix.ofIpv4(0x6440_0000 + i), 443), "answer " + i);
        }
        assertEquals(0, client.counts().incompleteAnswers());
    }

    @Test
    void shouldCountTheAnswerWhenMoreQueriesArePendingThanTheHostKeeps() {
        AnswerWriter first = answerTo(API).address(API, 30, ONE);
        for (int i = 0; i < 3 * Table.DNS_OVERDUE.capacity() / 2; i++) {
            client.ask(ResolvingPort.RESOLVER, "unanswered.example.net");
        }

        receive(first);

        assertFalse(client.connects(ONE, 443));
        assertEquals(1, client.counts().incompleteAnswers());
    }

    @Test
    void shouldKeepReadingAStreamWhenManyOthersAreOpenedMeanwhile() {
        client.connectToResolver(1000);
        for (int port = 2000; port < 2000 + 4 * ContainerRing.STREAMS.slots; port++) {
            assertTrue(client.sends(ResolvingPort.RESOLVER, port, 53, Packets.SYN));
        }

        assertTrue(
                client.segment(
                        Packets.ACK,
                        1000,
                        DnsMessages.framed(DnsMessages.answer(1, API, 30, List.of(ONE)))));

        assertTrue(client.connects(ONE, 443));
    }

    @Test
    void shouldKeepTheEnforcedAddressesWhenWatchedNamesFillTheirTable() {
        client.watch("*.net");
        client.allow(API + ":443");
        client.resolve(API, 300, ONE);

        for (int i = 0; i < 2 * ContainerRing.STANDBY.slots; i++) {
            client.resolve("n" + i + ".net", 300, ONE, AddressPrefix.ofIpv4(0x6440_0000 + i));
        }

        assertTrue(client.connects(ONE, 443));
        assertEquals(0, client.counts().evicted());
        assertTrue(client.counts().evictedStandby() >= ContainerRing.STANDBY.slots);
    }
}
