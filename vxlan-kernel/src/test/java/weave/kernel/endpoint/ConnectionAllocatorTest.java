package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.RST;
import static weave.kernel.endpoint.Packets.SYN;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.tcp;
import static weave.kernel.endpoint.Packets.udp;

import java.util.Arrays;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.TablePressure;
import weave.kernel.link.Links;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** What a full connection table evicts and refuses, and a change of its size. */
@Privileged
class ConnectionAllocatorTest {
    private static final int SIZE = 1024;
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix SERVER = TestPort.address("10.32.0.2");
    private static final AddressPrefix SERVICE = TestPort.address("10.96.0.10");
    private static final AddressPrefix HOG = TestPort.address("10.32.0.3");
    private static final int OPEN = PolicyTables.OPEN;
    private static final int CLOSED = PolicyTables.CLOSED;

    private final TestPort port = open(SIZE);

    @AfterEach
    void close() {
        port.close();
    }

    private static TestPort open(int size) {
        TestPort opened = new TestPort(TestRuns.open(size));
        opened.enforce(OPEN, OPEN);
        List<Frontend.Backend> backends = List.of(new Frontend.Backend(SERVER, 80, 2));
        opened.enforcer.services(
                Stream.of(Protocol.TCP, Protocol.UDP)
                        .map(protocol -> new Frontend(SERVICE, protocol, 80, backends, true))
                        .toList());
        return opened;
    }

    private static boolean connect(TestPort at, int from) {
        return at.send(ip(OWN, SERVICE, TCP, tcp(from, 80, SYN))).mayBypass()
                && at.receive(ip(SERVER, OWN, TCP, tcp(80, from, SYN | ACK))).passed()
                && at.send(ip(OWN, SERVICE, TCP, tcp(from, 80, ACK))).mayBypass();
    }

    /** Whether the server's packet is translated back, and the client's bypasses the bridge. */
    private static boolean isTranslated(TestPort at, int protocol, int from) {
        byte[] reply = ip(SERVER, OWN, protocol, header(protocol, 80, from));
        return !Arrays.equals(reply, at.receive(reply).frame())
                && at.send(ip(OWN, SERVICE, protocol, header(protocol, from, 80))).mayBypass();
    }

    private static byte[] header(int protocol, int from, int to) {
        return protocol == TCP ? tcp(from, to, ACK) : udp(from, to);
    }

    private boolean lookUp(int from) {
        byte[] reply = ip(SERVER, OWN, UDP, udp(80, from));
        return port.send(ip(OWN, SERVICE, UDP, udp(from, 80))).mayBypass()
                && !Arrays.equals(reply, port.receive(reply).frame());
    }

    /** With the container's egress closed, only a connection with an entry gets through. */
    private static boolean accept(TestPort at, AddressPrefix client, int from) {
        return at.receive(ip(client, OWN, TCP, tcp(from, 80, SYN))).passed()
                && at.send(ip(OWN, client, TCP, tcp(80, from, SYN | ACK))).passed()
                && at.receive(ip(client, OWN, TCP, tcp(from, 80, ACK))).passed();
    }

    private boolean canReply(AddressPrefix client, int from) {
        return port.send(ip(OWN, client, TCP, tcp(80, from, ACK))).passed();
    }

    @Test
    void shouldKeepConnectionsAndAnswerEveryLookupWhenLookupsFillTheTable() {
        IntStream.range(0, 50).forEach(i -> assertTrue(connect(port, 1000 + i)));
        assertTrue(lookUp(999));
        port.age(3);
        assertTrue(lookUp(999), "now a stream");
        port.receive(ip(HOG, OWN, UDP, udp(7, 7)));
        port.send(ip(OWN, HOG, UDP, udp(7, 7)));

        for (int i = 0; i < 5 * SIZE; i++) {
            assertTrue(lookUp(2000 + i), "lookup " + i);
            if (i % 500 == 0) {
                port.age(2);
            }
        }

        IntStream.range(0, 50).forEach(i -> assertTrue(isTranslated(port, TCP, 1000 + i)));
        assertTrue(isTranslated(port, UDP, 999));
        assertFalse(port.send(ip(OWN, HOG, UDP, udp(7, 7))).mayBypass(), "the bridged exchange");
        TablePressure pressure = port.enforcer.pressure();
        assertTrue(pressure.evictedFinished() > SIZE, pressure.toString());
        assertEquals(new TablePressure(pressure.evictedFinished(), 0, 0, 0, 0, 0), pressure);
    }

    @Test
    void shouldRefuseTheHeaviestClientAndServeOthersWhenConnectionsFillTheTable() {
        port.enforce(OPEN, CLOSED);
        List<Integer> accepted =
                IntStream.range(0, 2 * SIZE).filter(i -> accept(port, HOG, i)).boxed().toList();

        assertTrue(
                accepted.size() > SIZE / 2 && accepted.size() < SIZE * 9 / 10,
                "" + accepted.size());
        assertEquals(2L * SIZE - accepted.size(), port.enforcer.pressure().refused());
        assertEquals(accepted.size(), port.connections().establishedEntries());
        IntStream.range(0, 30).forEach(i -> assertTrue(accept(port, SERVER, i), "connection " + i));
        accepted.forEach(i -> assertTrue(canReply(HOG, i), "connection " + i));
        assertEquals(List.of(), port.enforcer.drops(), "no policy is to blame");
    }

    @Test
    void shouldGiveAClientItsShareWhenItsOwnLookupsHoldTheRestOfTheTable() {
        int size = 8 * SIZE;
        try (TestPort large = open(size)) {
            large.enforce(OPEN, CLOSED);
            long hog = IntStream.range(0, 6 * size).filter(i -> accept(large, HOG, i)).count();
            for (int from = 0; from < size; from++) {
                large.receive(ip(SERVER, OWN, UDP, udp(from, 53)));
                large.send(ip(OWN, SERVER, UDP, udp(53, from)));
            }

            long accepted =
                    IntStream.range(0, size).takeWhile(i -> accept(large, SERVER, i)).count();

            assertTrue(accepted > (size - hog) / 3, accepted + " beside " + hog);
        }
    }

    @Test
    void shouldLetTheCallerRenewTheLeaseWhenItCountsTheTable() {
        port.enforce(OPEN, CLOSED);
        IntStream.range(0, SIZE / 2).forEach(i -> accept(port, HOG, i));
        AtomicInteger renewals = new AtomicInteger();

        assertEquals(SIZE / 2, port.connections(renewals::incrementAndGet).entries());
        assertEquals(16, renewals.get(), "after each 32nd of the table's size");
    }

    @Test
    void shouldLeaveConnectionsToNetfilterWhenTheTableIsFullAndNoPolicyNeedsThem() {
        int from = 1000;
        while (connect(port, from)) {
            from++;
        }

        for (int i = from; i < from + SIZE; i++) {
            byte[] syn = ip(OWN, SERVICE, TCP, tcp(i, 80, SYN));
            TestPort.Result sent = port.send(syn);
            assertTrue(sent.passed());
            assertFalse(sent.mayBypass());
            assertArrayEquals(syn, sent.frame());
        }
        assertFalse(port.deliversDirectly(ip(SERVER, OWN, UDP, udp(80, 7))), "may need NAT");
        IntStream.range(1000, from).forEach(i -> assertTrue(isTranslated(port, TCP, i)));
        assertTrue(port.enforcer.pressure().untracked() > 0);
    }

    @Test
    void shouldKeepAClientsShareWhenItsServerSpeaksOnConnectionsWithoutAnEntry() {
        for (int from = 40_000; from < 40_000 + 4 * SIZE; from++) {
            port.send(ip(OWN, SERVER, TCP, tcp(from, 80, SYN)));
            port.receive(ip(SERVER, OWN, TCP, tcp(80, from, SYN | ACK)));
            port.send(ip(OWN, SERVER, TCP, tcp(from, 80, ACK)));
        }

        int entries = port.connections().entries();
        assertTrue(entries < SIZE * 9 / 10, entries + " entries");
    }

    @Test
    void shouldExpireSoonWhenAnEntryHasSeenOnlyTheEndOfAConnection() {
        port.receive(ip(SERVER, OWN, TCP, tcp(80, 40_000, Packets.FIN | ACK)));
        port.send(ip(OWN, SERVER, TCP, tcp(40_000, 80, ACK)));

        assertTrue(secondsLeft(TCP) < 130, secondsLeft(TCP) + " s");
    }

    @Test
    void shouldTrackEveryLookupWhenKubeProxyServesThemFasterThanTheyAge() {
        port.enforce(CLOSED, OPEN);
        port.enforcer.renewLease(-3);

        for (int from = 1000; from < 1000 + 5 * SIZE; from++) {
            assertTrue(port.send(ip(OWN, SERVICE, UDP, udp(from, 80))).passed(), "port " + from);
            assertTrue(port.receive(ip(SERVICE, OWN, UDP, udp(80, from))).passed());
        }
    }

    @Test
    void shouldAnswerEveryLookupWhenABusyClientReusesItsPorts() {
        port.enforce(OPEN, CLOSED);

        for (int round = 0; round < 6; round++) {
            for (int from = 1000; from < 1000 + SIZE / 3 * round; from++) {
                assertTrue(port.receive(ip(HOG, OWN, UDP, udp(from, 53))).passed());
                assertTrue(port.send(ip(OWN, HOG, UDP, udp(53, from))).passed());
            }
            port.age(3);
        }
    }

    @Test
    void shouldBreakNoEstablishedConnectionWhenRandomTrafficOverflowsTheTable() {
        port.enforce(OPEN, CLOSED);
        Random random = new Random(1);
        Map<Integer, AddressPrefix> established = new HashMap<>();
        for (int from = 1; from < 20 * SIZE; from++) {
            AddressPrefix client =
                    AddressPrefix.ofIpv4(0x0A21_0000 + (random.nextInt(200) >> random.nextInt(8)));
            switch (random.nextInt(6)) {
                case 0 -> established.put(accept(port, client, from) ? from : 0, client);
                case 1 -> port.receive(ip(client, OWN, TCP, tcp(from, 80, SYN)));
                case 2 -> port.receive(ip(client, OWN, UDP, udp(from, 53)));
                case 3 ->
                        port.receive(
                                Packets.fragment(client, OWN, UDP, from, 0x2000, udp(from, 53)));
                default -> {
                    int closed = random.nextInt(from);
                    Optional.ofNullable(established.remove(closed))
                            .ifPresent(
                                    one -> port.receive(ip(one, OWN, TCP, tcp(closed, 80, RST))));
                }
            }
            if (from % SIZE == 0) {
                port.age(random.nextInt(20));
            }
        }

        established.remove(0);
        assertTrue(established.size() > SIZE / 2, established.size() + " connections");
        established.forEach((from, client) -> assertTrue(canReply(client, from), "port " + from));
        assertTrue(port.enforcer.pressure().evictedPending() > 0);
    }

    @Test
    void shouldKeepTranslatedTcpWhenItIsIdleForADay() {
        connect(port, 1000);
        port.send(ip(OWN, SERVICE, UDP, udp(1001, 80)));
        lookUp(1001);
        int left = secondsLeft(TCP);
        assertTrue(left >= 86_390, left + " s");
        assertTrue(secondsLeft(UDP) > 30 && secondsLeft(UDP) < 60, secondsLeft(UDP) + " s");
    }

    /** Of the entry of a protocol that expires first. */
    private int secondsLeft(int protocol) {
        IntSummaryStatistics expiries = new IntSummaryStatistics();
        port.enforcer
                .maps()
                .of(Table.CONNECTIONS)
                .forEach((key, entry) -> {
                    if (ConnectionKey.PROTOCOL.get(key) == protocol) {
                        expiries.accept((int) Connection.EXPIRES.get(entry));
                    }
                });
        long ticks = (long) expiries.getMin() - Clock.now();
        return (int) TimeUnit.NANOSECONDS.toSeconds(ticks << Clock.SHIFT);
    }

    @Test
    void shouldKeepConnectionsWhenTheTableIsResized() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("resize")) {
            host.call(() -> {
                try (Links links = new Links();
                        TestPort first = open(2 * SIZE)) {
                    first.enforcer.guard(links.byName("lo").orElseThrow());
                    IntStream.range(0, 300).forEach(i -> connect(first, 1000 + i));
                }
                assertKeptWith(4 * SIZE, 4 * SIZE);
                assertKeptWith(SIZE, 4 * SIZE);
                assertKeptWith(2 * SIZE, 2 * SIZE);
                return null;
            });
        }
    }

    private static void assertKeptWith(int wanted, int size) {
        try (TestPort next = open(wanted)) {
            next.enforcer.takeOverConnections();
            assertEquals(size, next.enforcer.tableSize());
            IntStream.range(0, 300).forEach(i -> assertTrue(isTranslated(next, TCP, 1000 + i)));
            IntStream.range(0, 2 * size)
                    .forEach(i -> next.send(ip(OWN, SERVER, TCP, tcp(2000 + i, 80, RST))));
            assertEquals(600, next.connections().establishedEntries());
        }
    }
}
