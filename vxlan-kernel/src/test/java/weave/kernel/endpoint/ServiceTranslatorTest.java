package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.ICMP;
import static weave.kernel.endpoint.Packets.SYN;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.fragment;
import static weave.kernel.endpoint.Packets.icmp;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.packet;
import static weave.kernel.endpoint.Packets.tcp;
import static weave.kernel.endpoint.Packets.udp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.program.Stages;
import weave.testkit.Privileged;

/** Service translation at the port, compared byte by byte with packets built from scratch. */
@Privileged
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ServiceTranslatorTest {
    private static final int SERVICE_PORT = 8080;

    private final boolean isIpv6;
    private final AddressPrefix own;
    private final AddressPrefix service;
    private final AddressPrefix otherService;
    private final Frontend.Backend first;
    private final Frontend.Backend second;
    private final TestPort port = new TestPort(TestRuns.open());

    ServiceTranslatorTest(boolean isIpv6) {
        this.isIpv6 = isIpv6;
        own = address("10.32.0.1");
        service = address("10.96.0.10");
        otherService = address("10.96.0.11");
        first = backend("10.32.0.2", 80);
        second = backend("10.32.0.3", 53);
    }

    /** Any two of the IPv6 addresses differ in each of their four words. */
    private AddressPrefix address(String ipv4) {
        AddressPrefix address = TestPort.address(ipv4);
        long twice = (address.low() & 0xFFFF_FFFFL) * 0x1_0000_0001L;
        return isIpv6 ? new AddressPrefix(twice, twice, AddressPrefix.LENGTH_MAX) : address;
    }

    @BeforeEach
    void isolate() {
        port.enforce(PolicyTables.CLOSED, PolicyTables.OPEN);
    }

    @AfterEach
    void close() {
        port.close();
    }

    private Frontend.Backend backend(String text, int port) {
        AddressPrefix address = address(text);
        return new Frontend.Backend(address, port, 0x0200_0000_0000L | (address.low() & 0xFF));
    }

    private void serve(boolean isTranslated, Frontend.Backend... backends) {
        List<Frontend> frontends = new ArrayList<>();
        for (AddressPrefix address : List.of(service, otherService)) {
            for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
                frontends.add(
                        new Frontend(
                                address, protocol, SERVICE_PORT, List.of(backends), isTranslated));
            }
        }
        port.enforcer.services(frontends);
    }

    private static byte[] header(int protocol, int from, int to, int flags) {
        return protocol == TCP ? tcp(from, to, flags) : udp(from, to);
    }

    private byte[] request(int protocol, int from, AddressPrefix to, int toPort, int flags) {
        return Checksums.completed(ip(own, to, protocol, header(protocol, from, toPort, flags)));
    }

    private byte[] reply(int protocol, AddressPrefix from, int fromPort, int to) {
        return Checksums.completed(ip(from, own, protocol, header(protocol, fromPort, to, ACK)));
    }

    private static byte[] addressedTo(Frontend.Backend backend, byte[] frame) {
        ByteBuffer.wrap(frame).putShort((short) (backend.mac() >>> 32)).putInt((int) backend.mac());
        return frame;
    }

    private TestPort.Result call(int protocol, int from, int flags) {
        return port.send(request(protocol, from, service, SERVICE_PORT, flags));
    }

    private AddressPrefix destination(TestPort.Result result) {
        assertTrue(result.passed());
        int end = Checksums.transportOffset(result.frame());
        return AddressPrefix.of(Arrays.copyOfRange(result.frame(), end - (isIpv6 ? 16 : 4), end))
                .orElseThrow();
    }

    private static int sourcePort(TestPort.Result result) {
        return Short.toUnsignedInt(
                ByteBuffer.wrap(result.frame())
                        .getShort(Checksums.transportOffset(result.frame())));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldRewriteBothDirectionsWhenAServiceIsTranslated(int protocol) {
        serve(true, first);
        for (int flags : new int[] {SYN, ACK}) {
            TestPort.Result sent = call(protocol, 1000, flags);
            assertArrayEquals(
                    addressedTo(first, request(protocol, 1000, first.address(), 80, flags)),
                    sent.frame());
            assertTrue(sent.mayBypass());
            TestPort.Result received = port.receive(reply(protocol, first.address(), 80, 1000));
            assertTrue(received.passed());
            assertArrayEquals(reply(protocol, service, SERVICE_PORT, 1000), received.frame());
        }
        assertEquals(1, port.connections().open());
        assertEquals(1, port.connections().translated());
    }

    @Test
    void shouldKeepAZeroChecksumWhenUdpHasNone() {
        serve(true, first);
        byte[] sent = Checksums.withIpChecksum(ip(own, service, UDP, udp(1000, SERVICE_PORT)));
        byte[] wanted = Checksums.withIpChecksum(ip(own, first.address(), UDP, udp(1000, 80)));
        assertArrayEquals(addressedTo(first, wanted), port.send(sent).frame());
    }

    @Test
    void shouldUseAllBackendsAndKeepEachChoiceWhenSynsAreRetransmitted() {
        serve(true, first, second);
        int toFirst = 0;
        for (int from = 1000; from < 2000; from++) {
            AddressPrefix chosen = destination(call(TCP, from, SYN));
            assertEquals(chosen, destination(call(TCP, from, SYN)));
            assertEquals(chosen, destination(call(TCP, from, ACK)));
            toFirst += chosen.equals(first.address()) ? 1 : 0;
        }
        assertTrue(toFirst > 350 && toFirst < 650, toFirst + " of 1000");
    }

    @Test
    void shouldLeaveARetransmittedSynToKubeProxyWhenItHadTheFirst() {
        serve(false, first);
        call(TCP, 1000, SYN);
        serve(true, first);

        TestPort.Result again = call(TCP, 1000, SYN);

        assertEquals(service, destination(again));
        assertFalse(again.mayBypass());
        assertEquals(first.address(), destination(port.send(laterSyn(1000))));
    }

    @Test
    void shouldKeepTheSourcePortOfARetransmittedSynWhenABackendHasGotItSince() {
        serve(false, first);
        call(TCP, 1000, SYN);
        port.send(request(TCP, 1000, first.address(), 80, SYN));

        assertEquals(1000, sourcePort(call(TCP, 1000, SYN)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDropTheFormerBackendsAnswerWhenARetransmittedSynHasMoved(boolean isTranslated) {
        serve(true, first);
        call(TCP, 1000, SYN);
        serve(isTranslated, second);

        call(TCP, 1000, SYN);

        assertFalse(port.receive(reply(TCP, first.address(), 80, 1000)).passed());
    }

    @Test
    void shouldKeepATranslatedConnectionWhenConntrackDeliversAReplyToAnEarlierOne() {
        port.enforce(PolicyTables.OPEN, PolicyTables.OPEN);
        serve(false, second);
        call(TCP, 1000, SYN);
        serve(true, first);
        port.send(laterSyn(1000));

        assertFalse(port.receive(reply(TCP, service, SERVICE_PORT, 1000)).passed());

        assertEquals(first.address(), destination(call(TCP, 1000, ACK)));
    }

    /** The SYN of another connection from a port: it has another sequence number. */
    private byte[] laterSyn(int from) {
        byte[] header = ByteBuffer.wrap(tcp(from, SERVICE_PORT, SYN)).putInt(4, 1).array();
        return Checksums.completed(ip(own, service, TCP, header));
    }

    @Test
    void shouldMoveUdpButNotTcpWhenTheBackendIsRemoved() {
        serve(true, first);
        call(TCP, 1000, SYN);
        call(UDP, 1000, 0);
        serve(true, second);
        assertEquals(first.address(), destination(call(TCP, 1000, ACK)));
        assertEquals(second.address(), destination(call(UDP, 1000, 0)));
        assertEquals(second.address(), destination(call(TCP, 1000, SYN)));
    }

    @Test
    void shouldKeepUdpWithItsBackendWhenThatDrains() {
        serve(true, first);
        call(UDP, 1000, 0);

        port.enforcer.services(
                List.of(
                        new Frontend(
                                service,
                                Protocol.UDP,
                                SERVICE_PORT,
                                List.of(second),
                                List.of(first),
                                true)));

        assertEquals(first.address(), destination(call(UDP, 1000, 0)));
        assertEquals(second.address(), destination(call(UDP, 1001, 0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldFollowTheBackendsAddressWhenAnotherMacHasIt(int protocol) {
        serve(true, first);
        call(protocol, 1000, SYN);
        Frontend.Backend reborn = new Frontend.Backend(first.address(), 80, 0x0200_0000_7777L);

        port.enforcer.workloadMacs(Map.of(reborn.address(), reborn.mac()));
        port.age(1);

        assertArrayEquals(
                addressedTo(reborn, request(protocol, 1000, first.address(), 80, ACK)),
                call(protocol, 1000, ACK).frame());
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldChangeTheSourcePortWhenKubeProxyMayChooseABackendThatHasIt(int protocol) {
        serve(false, second, first);
        port.send(request(protocol, 1000, first.address(), 80, SYN));

        TestPort.Result sent = call(protocol, 1000, SYN);

        assertEquals(service, destination(sent));
        assertNotEquals(1000, sourcePort(sent));
        assertFalse(sent.mayBypass());
        assertArrayEquals(
                reply(protocol, service, SERVICE_PORT, 1000),
                port.receive(reply(protocol, service, SERVICE_PORT, sourcePort(sent))).frame());
        assertEquals(1001, sourcePort(call(protocol, 1001, SYN)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldAffectOnlyNewConnectionsWhenTranslationIsSwitched(int protocol) {
        serve(true, first);
        call(protocol, 1000, SYN);
        serve(false, new Frontend.Backend(first.address(), 80, 0));
        assertArrayEquals(
                addressedTo(first, request(protocol, 1000, first.address(), 80, ACK)),
                call(protocol, 1000, ACK).frame());
        TestPort.Result left = call(protocol, 1001, SYN);
        assertEquals(service, destination(left));
        assertFalse(left.mayBypass());
        serve(true, first);
        assertEquals(service, destination(call(protocol, 1001, ACK)));
    }

    @Test
    void shouldLeaveAConnectionToKubeProxyWhenItsStartIsUnknownOrTheClientIsABackend() {
        serve(true, first);
        assertEquals(service, destination(call(TCP, 1000, ACK)));
        assertEquals(first.address(), destination(call(TCP, 1000, SYN)), "the port is reused");
        assertEquals(first.address(), destination(call(TCP, 1000, ACK)));
        serve(true, first, backend("10.32.0.1", 80));
        assertEquals(service, destination(call(TCP, 1001, SYN)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldChangeTheSourcePortWhenConnectionsToOneBackendCollide(int protocol) {
        serve(true, first);
        Map<AddressPrefix, Integer> targets =
                Map.of(service, SERVICE_PORT, otherService, SERVICE_PORT, first.address(), 80);
        Map<Integer, AddressPrefix> bySourcePort = new HashMap<>();
        for (AddressPrefix to : List.of(service, otherService, first.address())) {
            int used = sourcePort(port.send(request(protocol, 1000, to, targets.get(to), SYN)));
            bySourcePort.put(used, to);
            assertEquals(
                    used, sourcePort(port.send(request(protocol, 1000, to, targets.get(to), ACK))));
        }
        assertEquals(3, bySourcePort.size());
        bySourcePort.forEach((used, to) ->
                assertArrayEquals(
                        reply(protocol, to, targets.get(to), 1000),
                        port.receive(reply(protocol, first.address(), 80, used)).frame()));
    }

    @Test
    void shouldEvaluateTheChosenBackendWhenEgressIsIsolated() {
        port.enforce(PolicyTables.CLOSED, TestPort.SOME);
        serve(true, first);
        assertTrue(call(TCP, 1000, SYN).passed());
        assertFalse(call(UDP, 1000, 0).passed());
        assertEquals(first.address(), port.enforcer.drops().getFirst().other());
        port.enforce(PolicyTables.CLOSED, PolicyTables.CLOSED);
        assertFalse(port.receive(reply(TCP, first.address(), 80, 1000)).passed());
    }

    private static byte[] error(AddressPrefix from, AddressPrefix to, byte[] quoted) {
        return Checksums.completed(
                ip(from, to, from.isIpv4() ? ICMP : Packets.ICMPV6, icmp(3, 0, quoted)));
    }

    @Test
    void shouldRewriteTheQuotedPacketWhenAnErrorConcernsATranslatedFlow() {
        serve(true, first);
        call(UDP, 1000, 0);
        byte[] real = packet(own, first.address(), UDP, udp(1000, 80));
        byte[] seen = packet(own, service, UDP, udp(1000, SERVICE_PORT));
        AddressPrefix router = address("192.0.2.1");
        assertArrayEquals(
                error(service, own, seen), port.receive(error(first.address(), own, real)).frame());
        assertArrayEquals(error(router, own, seen), port.receive(error(router, own, real)).frame());
        assertArrayEquals(
                addressedTo(
                        first,
                        error(
                                own,
                                first.address(),
                                packet(first.address(), own, UDP, udp(80, 1000)))),
                port.send(error(own, service, packet(service, own, UDP, udp(SERVICE_PORT, 1000))))
                        .frame());
    }

    private static byte[] later(AddressPrefix from, AddressPrefix to) {
        return Checksums.withIpChecksum(fragment(from, to, UDP, 7, 2, udp(1, 2)));
    }

    @Test
    void shouldRewriteLaterFragmentsWhenTheFirstWasTranslated() {
        serve(true, first);
        assertFalse(
                port.send(fragment(own, service, UDP, 7, 0x2000, udp(1000, SERVICE_PORT)))
                        .mayBypass());
        assertArrayEquals(
                addressedTo(first, later(own, first.address())),
                port.send(later(own, service)).frame());
        port.receive(fragment(first.address(), own, UDP, 7, 0x2000, udp(80, 1000)));
        assertArrayEquals(later(service, own), port.receive(later(first.address(), own)).frame());
    }

    @Test
    void shouldLeaveNewConnectionsToKubeProxyWhenTheLeaseHasExpired() {
        serve(true, first);
        port.enforcer.renewLease(60);
        assertEquals(first.address(), destination(call(TCP, 1000, SYN)));
        assertEquals(first.address(), destination(call(UDP, 1000, 0)));

        port.enforcer.renewLease(-3);
        for (int protocol : new int[] {TCP, UDP}) {
            assertEquals(first.address(), destination(call(protocol, 1000, ACK)));
            TestPort.Result opened = call(protocol, 1001, SYN);
            assertEquals(service, destination(opened));
            assertFalse(opened.mayBypass());
        }

        port.enforcer.renewLease(-3 - Stages.FLOW_GRACE_SECONDS);
        assertEquals(first.address(), destination(call(TCP, 1000, ACK)));
        assertEquals(service, destination(call(UDP, 1000, 0)));

        port.enforcer.renewLease(60);
        assertEquals(first.address(), destination(call(TCP, 1002, SYN)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveADatagramToKubeProxyWhenALaterFragmentOvertakesTheFirst(boolean isOpen) {
        serve(true, first);
        if (isOpen) {
            assertEquals(first.address(), destination(call(UDP, 1000, 0)));
        }
        byte[] head = fragment(own, service, UDP, 7, 0x2000, udp(1000, SERVICE_PORT));

        for (byte[] frame : List.of(later(own, service), head, later(own, service))) {
            TestPort.Result sent = port.send(frame);
            assertArrayEquals(frame, sent.frame());
            assertTrue(sent.passed() && !sent.mayBypass());
        }

        assertEquals(service, destination(call(UDP, 1000, 0)));
        assertEquals(first.address(), destination(call(UDP, 1001, 0)));
    }

    @Test
    void shouldLoseNoQueryWhenManySocketsCallTwoServicesWithOneBackend() {
        serve(true, first);

        for (int from = 32_768; from < 52_768; from++) {
            for (AddressPrefix to : List.of(service, otherService)) {
                TestPort.Result sent = port.send(request(UDP, from, to, SERVICE_PORT, 0));
                if (destination(sent).equals(first.address())) {
                    byte[] received =
                            port.receive(reply(UDP, first.address(), 80, sourcePort(sent))).frame();
                    int portsEnd = Checksums.transportOffset(received) + Integer.BYTES;
                    assertArrayEquals(
                            Arrays.copyOf(reply(UDP, to, SERVICE_PORT, from), portsEnd),
                            Arrays.copyOf(received, portsEnd));
                }
            }
        }

        assertEquals(0, port.enforcer.pressure().collided());
    }

    @Test
    void shouldLeaveAQueryToKubeProxyWhenNoSourcePortIsFree() {
        serve(true, first);
        for (int from = 1024; from <= 65_535; from++) {
            port.send(request(UDP, from, first.address(), 80, 0));
        }

        TestPort.Result sent = call(UDP, 2000, 0);

        assertArrayEquals(request(UDP, 2000, service, SERVICE_PORT, 0), sent.frame());
        assertTrue(sent.passed() && !sent.mayBypass());
    }
}
