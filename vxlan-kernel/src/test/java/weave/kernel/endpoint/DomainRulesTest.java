package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.ResolvingPort.RESOLVER;
import static weave.kernel.endpoint.TestPort.address;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.program.ContainerRing;
import weave.testkit.Privileged;

/** Rules with domain names, in the real programs. */
@Privileged
@Tag("bpf-loop")
class DomainRulesTest {
    private static final AddressPrefix ONE = address("198.51.100.1");
    private static final AddressPrefix TWO = address("198.51.100.2");
    private static final String API = "api.example.com";

    private final ResolvingPort client = new ResolvingPort();

    @BeforeEach
    void allowNames() {
        client.allow(API + ":443", "*.example.org:80", "*.deep.example.org:81");
        assertEquals(Optional.empty(), client.port.enforcer.domainStatus().unsupported());
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static AddressPrefix numbered(int number) {
        return AddressPrefix.ofIpv4(0x6440_0000 + number);
    }

    @Test
    void shouldAllowThePortsOfAllMatchingRulesWhenANameIsResolved() {
        List<String> namesAndPorts =
                """
                api.example.com 443
                API.Example.COM 443
                x.api.example.com
                xapi.example.com
                api.example.com.evil.net
                api|example.com
                example.com
                example.org
                myexample.org
                my|example.org
                a.example.org 80
                deep.example.org 80
                a.b.deep.example.org 80 81
                """
                        .lines()
                        .toList();
        for (String line : namesAndPorts) {
            List<String> words = List.of(line.split(" ", -1));
            AddressPrefix server = numbered(namesAndPorts.indexOf(line));
            assertFalse(client.connects(server, 443));
            client.resolve(words.getFirst(), 30, server);
            for (int port : List.of(80, 81, 443)) {
                assertEquals(words.contains("" + port), client.connects(server, port), line);
                assertFalse(client.connects(TWO, port));
            }
        }
    }

    @Test
    void shouldMatchWhenTheNameHasTheGreatestLength() {
        String labels = ("a".repeat(63) + ".").repeat(3);
        String longest = labels + "b".repeat(49) + ".example.org";
        client.allow(longest + ":443", "*.example.org:80");
        client.resolve(longest, 30, ONE);
        client.resolve(labels + "b".repeat(50) + ".example.org", 30, TWO);

        assertTrue(client.connects(ONE, 443));
        assertEquals(
                longest, client.port.enforcer.learnedNames(TestPort.INDEX, ONE).getFirst().name());
        assertFalse(client.connects(TWO, 80));
    }

    @Test
    void shouldLearnOnlyTheAnswerSectionWhenItHasAChainAndBothFamilies() {
        AddressPrefix six = address("2001:db8::1");
        byte[] target = DnsMessages.name("edge.cdn.example.net");
        List<byte[]> records =
                List.of(
                        DnsMessages.record(
                                DnsMessages.toQuestion(), DnsMessages.TYPE_CNAME, 5, target),
                        DnsMessages.record(target, ONE, 5),
                        DnsMessages.record(
                                Packets.joined(new byte[] {1, 'x'}, DnsMessages.toQuestion()),
                                six,
                                5));
        int id = client.ask(ResolvingPort.RESOLVER_V6, API);
        byte[] message = DnsMessages.message(id, DnsMessages.ANSWER, API, records);
        message[11] = 1;
        client.receive(
                ResolvingPort.RESOLVER_V6,
                Packets.joined(message, DnsMessages.record(target, TWO, 5)));

        assertTrue(client.connects(ONE, 443));
        assertTrue(client.connects(six, 443));
        assertFalse(client.connects(TWO, 443));
    }

    @Test
    void shouldAllowNothingWhenTheAddressIsTheNetworksOwnOrDeniedEarlier() {
        for (String text :
                List.of(
                        "10.32.0.9",
                        "10.96.0.1",
                        "169.254.169.254",
                        "fe80::1",
                        "224.0.0.1",
                        "203.0.113.5")) {
            client.resolve(API, 30, address(text), ONE);

            assertFalse(client.connects(address(text), 443), text);
            assertTrue(client.connects(ONE, 443));
        }
    }

    @Test
    void shouldLearnNothingWhenTheAnswerIsNotThatOfATrustedResolverToAQuery() {
        AddressPrefix other = address("192.0.2.53");
        client.receive(other, DnsMessages.answer(client.ask(other, API), API, 30, List.of(ONE)));
        int id = client.ask(RESOLVER, API);
        client.receive(RESOLVER, DnsMessages.answer(id + 1, API, 30, List.of(ONE)));
        List<byte[]> records = List.of(DnsMessages.record(DnsMessages.toQuestion(), ONE, 30));
        // A query, an error, and the response to an update.
        for (int flags : List.of(DnsMessages.QUERY, DnsMessages.ANSWER | 1, 0xA800)) {
            client.receive(RESOLVER, DnsMessages.message(id, flags, API, records));
        }
        client.age(Table.DNS_QUERIES, 31);
        client.receive(RESOLVER, DnsMessages.answer(id, API, 30, List.of(ONE)));

        assertFalse(client.connects(ONE, 443));
        assertEquals(new DomainStatus.Counts(0, 1, Optional.of(other), 2, 0, 0), client.counts());
    }

    @Test
    void shouldLearnOnlyFromTheHostsSocketsWhenTheResolverHasTheBridgesAddress() {
        byte[] answer =
                DnsMessages.answer(client.ask(ResolvingPort.BRIDGE, API), API, 30, List.of(ONE));

        client.receive(ResolvingPort.BRIDGE, answer);
        assertFalse(client.connects(ONE, 443));

        client.port.receiveFromHost(ResolvingPort.reply(ResolvingPort.BRIDGE, answer));
        assertTrue(client.connects(ONE, 443));
    }

    @Test
    void shouldExpireEachAddressByItselfWhenTtlAndGraceAreOver() {
        client.resolve(API, 10, ONE);
        client.resolve(API, 3600, TWO);
        client.resolve(API, 1, TWO);
        int left = client.port.enforcer.learnedNames(TestPort.INDEX, ONE).getFirst().secondsLeft();
        assertTrue(left > 30 && left <= 10 + ResolvingPort.GRACE_SECONDS + 4, "" + left);
        client.ageAddresses(30);
        assertTrue(client.connects(ONE, 443));

        client.ageAddresses(45);

        assertFalse(client.connects(ONE, 443));
        assertTrue(client.connects(TWO, 443));
        assertEquals(
                List.of(true),
                client.port.enforcer.learnedNames(TestPort.INDEX, ONE).stream()
                        .map(LearnedName::isExpired)
                        .toList());
    }

    @Test
    void shouldKeepAConnectionUntilItsRuleGoesWhenItsAddressIsEvicted() {
        client.resolve(API, 1, ONE);
        assertTrue(client.sends(ONE, 50_000, 443, Packets.SYN));
        for (int i = 0; i < 3 * ContainerRing.ADDRESSES.slots; i++) {
            client.resolve("n" + i + ".example.org", 300, numbered(i));
            assertTrue(client.connects(numbered(i), 80));
        }
        assertFalse(client.connects(ONE, 443));
        assertEquals(ContainerRing.ADDRESSES.slots, client.entries(Table.DNS_LEARNED));
        assertEquals(ContainerRing.QUERIES.slots, client.entries(Table.DNS_QUERIES));
        assertTrue(client.counts().evicted() >= 2L * ContainerRing.ADDRESSES.slots);

        client.allow("other.example.com:443", API + ":443");
        assertTrue(client.sends(ONE, 50_000, 443, Packets.ACK));
        client.allow("other.example.com:443", API + ":444");
        assertFalse(client.sends(ONE, 50_000, 443, Packets.ACK));
    }

    @Test
    void shouldKeepAnAddressWhenItIsResolvedAgainAmongManyOthers() {
        for (int i = 0; i < 3 * ContainerRing.ADDRESSES.slots; i++) {
            if (i % 1000 == 0) {
                client.resolve(API, 30, ONE);
            }
            client.resolve("www.example.org", 30, numbered(i), TWO);
            assertTrue(client.connects(ONE, 443), "after " + i);
        }
    }

    @Test
    void shouldJudgeLearnedNamesAnewWhenAWildcardIsNarrowed() {
        client.resolve("kept.example.org", 1, ONE);
        client.resolve("gone.example.org", 1, TWO);
        assertTrue(client.sends(ONE, 50_000, 80, Packets.SYN));
        assertTrue(client.sends(TWO, 50_000, 80, Packets.SYN));
        client.ageAddresses(100);

        client.allow("kept.example.org:80");

        assertTrue(client.sends(ONE, 50_000, 80, Packets.ACK));
        assertFalse(client.sends(TWO, 50_000, 80, Packets.ACK));
        assertFalse(client.connects(ONE, 80));
    }

    @Test
    void shouldAddUpThePortsWhenManyNamesShareAnAddress() {
        client.resolve(API, 5, ONE);
        for (int i = 0; i < 50; i++) {
            client.resolve("n" + i + ".example.org", 300, ONE);
        }
        assertTrue(client.connects(ONE, 443));
        assertTrue(client.connects(ONE, 80));
        assertEquals(0, client.counts().evicted());

        client.allow(
                IntStream.range(0, 9)
                        .mapToObj(i -> "n" + i + ".net:" + (80 + i))
                        .toArray(String[]::new));
        IntStream.range(0, 9).forEach(i -> client.resolve("n" + i + ".net", i == 3 ? 1 : 300, TWO));
        IntStream.range(0, 9).forEach(i -> assertEquals(i != 3, client.connects(TWO, 80 + i)));
        assertEquals(1, client.counts().evicted());
    }

    @Test
    void shouldLearnWhenTheAnswerBypassesTheBridge() {
        byte[] answer = DnsMessages.answer(client.ask(RESOLVER, API), API, 30, List.of(ONE));

        assertTrue(client.port.deliversDirectly(ResolvingPort.reply(RESOLVER, answer)));

        assertTrue(client.connects(ONE, 443));
    }

    @Test
    void shouldReadEachDatagramWhenSeveralAreMerged() {
        byte[] first = DnsMessages.answer(client.ask(RESOLVER, API), API, 30, List.of(ONE));
        byte[] second = DnsMessages.answer(client.ask(RESOLVER, API), API, 30, List.of(TWO));

        client.port.receiveMerged(
                ResolvingPort.reply(RESOLVER, Packets.joined(first, second)), first.length);

        assertTrue(client.connects(ONE, 443));
        assertTrue(client.connects(TWO, 443));
    }

    @Test
    void shouldCountTheAnswerWhenItsRecordsContinueInAFragment() {
        byte[] answer = DnsMessages.answer(client.ask(RESOLVER, API), API, 30, List.of(ONE, TWO));
        byte[] udp = ResolvingPort.datagram(53, ResolvingPort.DNS_CLIENT_PORT, answer);

        client.port.receive(
                Packets.fragment(
                        RESOLVER,
                        ResolvingPort.CLIENT,
                        Packets.UDP,
                        7,
                        0x2000,
                        Arrays.copyOf(udp, 64)));

        assertTrue(client.connects(ONE, 443));
        assertEquals(1, client.counts().incompleteAnswers());
    }

    @Test
    void shouldLearnNothingWhenASegmentBeginsWithRecordDataThatLooksLikeAnAnswer() {
        byte[] forged = DnsMessages.framed(DnsMessages.answer(1, API, 30, List.of(ONE)));
        byte[] text =
                DnsMessages.record(DnsMessages.toQuestion(), DnsMessages.TYPE_TXT, 30, forged);
        byte[] real =
                DnsMessages.framed(
                        DnsMessages.message(1, DnsMessages.ANSWER, "evil.net", List.of(text)));
        int split = real.length - forged.length;
        client.connectToResolver(1000);

        assertFalse(client.segment(Packets.ACK, 1000 + split, forged));
        assertTrue(client.segment(Packets.ACK, 1000, Arrays.copyOf(real, split)));
        assertTrue(client.segment(Packets.ACK, 1000 + split, forged));
        assertTrue(client.segment(Packets.ACK, 1000 + split, forged));
        assertFalse(client.connects(ONE, 443));

        assertTrue(client.segment(Packets.ACK, 1000 + real.length, forged));
        assertTrue(client.connects(ONE, 443));
    }

    @Test
    void shouldDeliverAnswersOverTcpWhenAPortIsUsedAgainWithoutRules() {
        client.connectToResolver(1000);
        client.port.enforcer.resolvers(Resolvers.NONE);

        client.connectToResolver(9000);

        assertTrue(client.segment(Packets.ACK, 9000, new byte[20]));
    }

    @Test
    void shouldCountTheAnswerWhenItsConnectionIsOlderThanTheRule() {
        client.allow();
        client.connectToResolver(1000);
        client.allow(API + ":443");

        byte[] answer = DnsMessages.framed(DnsMessages.answer(1, API, 30, List.of(ONE)));
        assertTrue(client.segment(Packets.ACK, 1000, answer));

        assertFalse(client.connects(ONE, 443));
        assertEquals(1, client.counts().incompleteAnswers());
    }

    @Test
    void shouldHaveNoStageOrMapForNamesWhenNoRuleHasOne() {
        int maps = client.port.enforcer.program(false).description().mapIds().size();
        client.allow();
        try (PolicyEnforcer plain = TestRuns.open()) {
            int without = plain.program(false).description().mapIds().size();
            assertEquals(
                    without, client.port.enforcer.program(false).description().mapIds().size());
            assertTrue(without < maps);
        }
        assertEquals(DomainStatus.UNUSED, client.port.enforcer.domainStatus());
    }

    @Test
    void shouldRemoveAPortsEntriesWhenItNoLongerExists() {
        client.resolve(API, 30, ONE);
        client.connectToResolver(1);
        PolicyTables tables = ResolvingPort.compile(API + ":443");
        // The loopback interface stays, so its entries do too.
        client.port.enforcer.enforce(tables, Map.of());
        assertEquals(1, client.entries(Table.DNS_LEARNED));

        new LearningTables(client.port.enforcer.maps()).remove(TestPort.INDEX);

        for (Table table : EnumSet.range(Table.DNS_PORTS, Table.DNS_STANDBY)) {
            assertEquals(0, client.entries(table), table.name());
        }
    }
}
