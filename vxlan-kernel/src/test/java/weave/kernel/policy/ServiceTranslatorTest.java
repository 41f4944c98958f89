package weave.kernel.policy;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.policy.Packets.ACK;
import static weave.kernel.policy.Packets.ICMP;
import static weave.kernel.policy.Packets.SYN;
import static weave.kernel.policy.Packets.TCP;
import static weave.kernel.policy.Packets.UDP;
import static weave.kernel.policy.Packets.fragment;
import static weave.kernel.policy.Packets.icmp;
import static weave.kernel.policy.Packets.ip;
import static weave.kernel.policy.Packets.packet;
import static weave.kernel.policy.Packets.tcp;
import static weave.kernel.policy.Packets.udp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.core.policy.Protocol;
import weave.testkit.Privileged;

/** Service translation at the port, compared byte by byte with packets built from scratch. */
@Privileged
class ServiceTranslatorTest {
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix SERVICE = TestPort.address("10.96.0.10");
    private static final AddressPrefix OTHER_SERVICE = TestPort.address("10.96.0.11");
    private static final int SERVICE_PORT = 8080;
    private static final Frontend.Backend FIRST = backend("10.32.0.2", 80);
    private static final Frontend.Backend SECOND = backend("10.32.0.3", 53);

    private final TestPort port = new TestPort(TestRuns.open());

    @BeforeEach
    void isolate() {
        port.enforce(PolicyTables.CLOSED, PolicyTables.OPEN);
    }

    @AfterEach
    void close() {
        port.close();
    }

    private static Frontend.Backend backend(String text, int port) {
        AddressPrefix address = TestPort.address(text);
        return new Frontend.Backend(address, port, 0x0200_0000_0000L | (address.low() & 0xFF));
    }

    private void serve(boolean isTranslated, Frontend.Backend... backends) {
        List<Frontend> frontends = new ArrayList<>();
        for (AddressPrefix address : List.of(SERVICE, OTHER_SERVICE)) {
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

    private static byte[] request(int protocol, int from, AddressPrefix to, int toPort, int flags) {
        return Checksums.completed(ip(OWN, to, protocol, header(protocol, from, toPort, flags)));
    }

    private static byte[] reply(int protocol, AddressPrefix from, int fromPort, int to) {
        return Checksums.completed(ip(from, OWN, protocol, header(protocol, fromPort, to, ACK)));
    }

    private static byte[] addressedTo(Frontend.Backend backend, byte[] frame) {
        ByteBuffer.wrap(frame).putShort((short) (backend.mac() >>> 32)).putInt((int) backend.mac());
        return frame;
    }

    private TestPort.Result call(int protocol, int from, int flags) {
        return port.send(request(protocol, from, SERVICE, SERVICE_PORT, flags));
    }

    private static AddressPrefix destination(TestPort.Result result) {
        assertTrue(result.passed());
        return AddressPrefix.ofIpv4(ByteBuffer.wrap(result.frame()).getInt(30));
    }

    private static int sourcePort(TestPort.Result result) {
        return Short.toUnsignedInt(ByteBuffer.wrap(result.frame()).getShort(34));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldRewriteBothDirectionsWhenAServiceIsTranslated(int protocol) {
        serve(true, FIRST);
        for (int flags : new int[] {SYN, ACK}) {
            TestPort.Result sent = call(protocol, 1000, flags);
            assertArrayEquals(
                    addressedTo(FIRST, request(protocol, 1000, FIRST.address(), 80, flags)),
                    sent.frame());
            assertTrue(sent.mayBypass());
            TestPort.Result received = port.receive(reply(protocol, FIRST.address(), 80, 1000));
            assertTrue(received.passed());
            assertArrayEquals(reply(protocol, SERVICE, SERVICE_PORT, 1000), received.frame());
        }
        assertEquals(new ConnectionCounts(1, 1), port.enforcer.connections());
    }

    @Test
    void shouldKeepAZeroChecksumWhenUdpHasNone() {
        serve(true, FIRST);
        byte[] sent = Checksums.withIpChecksum(ip(OWN, SERVICE, UDP, udp(1000, SERVICE_PORT)));
        byte[] wanted = Checksums.withIpChecksum(ip(OWN, FIRST.address(), UDP, udp(1000, 80)));
        assertArrayEquals(addressedTo(FIRST, wanted), port.send(sent).frame());
    }

    @Test
    void shouldUseAllBackendsAndKeepEachChoiceWhenSynsAreRetransmitted() {
        serve(true, FIRST, SECOND);
        int toFirst = 0;
        for (int from = 1000; from < 2000; from++) {
            AddressPrefix chosen = destination(call(TCP, from, SYN));
            assertEquals(chosen, destination(call(TCP, from, SYN)));
            assertEquals(chosen, destination(call(TCP, from, ACK)));
            toFirst += chosen.equals(FIRST.address()) ? 1 : 0;
        }
        assertTrue(toFirst > 350 && toFirst < 650, toFirst + " of 1000");
    }

    @Test
    void shouldMoveUdpButNotTcpWhenTheBackendIsRemoved() {
        serve(true, FIRST);
        call(TCP, 1000, SYN);
        call(UDP, 1000, 0);
        serve(true, SECOND);
        assertEquals(FIRST.address(), destination(call(TCP, 1000, ACK)));
        assertEquals(SECOND.address(), destination(call(UDP, 1000, 0)));
        assertEquals(SECOND.address(), destination(call(TCP, 1000, SYN)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldAffectOnlyNewConnectionsWhenTranslationIsSwitched(int protocol) {
        serve(true, FIRST);
        call(protocol, 1000, SYN);
        serve(false, new Frontend.Backend(FIRST.address(), 80, 0));
        assertArrayEquals(
                addressedTo(FIRST, request(protocol, 1000, FIRST.address(), 80, ACK)),
                call(protocol, 1000, ACK).frame());
        TestPort.Result left = call(protocol, 1001, SYN);
        assertEquals(SERVICE, destination(left));
        assertFalse(left.mayBypass());
        serve(true, FIRST);
        assertEquals(SERVICE, destination(call(protocol, 1001, ACK)));
    }

    @Test
    void shouldLeaveAConnectionToKubeProxyWhenItsStartIsUnknownOrTheClientIsABackend() {
        serve(true, FIRST);
        assertEquals(SERVICE, destination(call(TCP, 1000, ACK)));
        assertEquals(FIRST.address(), destination(call(TCP, 1000, SYN)), "the port is reused");
        assertEquals(FIRST.address(), destination(call(TCP, 1000, ACK)));
        serve(true, FIRST, backend("10.32.0.1", 80));
        assertEquals(SERVICE, destination(call(TCP, 1001, SYN)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldChangeTheSourcePortWhenConnectionsToOneBackendCollide(int protocol) {
        serve(true, FIRST);
        Map<AddressPrefix, Integer> targets =
                Map.of(SERVICE, SERVICE_PORT, OTHER_SERVICE, SERVICE_PORT, FIRST.address(), 80);
        Map<Integer, AddressPrefix> bySourcePort = new HashMap<>();
        for (AddressPrefix to : List.of(SERVICE, OTHER_SERVICE, FIRST.address())) {
            int used = sourcePort(port.send(request(protocol, 1000, to, targets.get(to), SYN)));
            bySourcePort.put(used, to);
            assertEquals(
                    used, sourcePort(port.send(request(protocol, 1000, to, targets.get(to), ACK))));
        }
        assertEquals(3, bySourcePort.size());
        bySourcePort.forEach((used, to) ->
                assertArrayEquals(
                        reply(protocol, to, targets.get(to), 1000),
                        port.receive(reply(protocol, FIRST.address(), 80, used)).frame()));
    }

    @Test
    void shouldEvaluateTheChosenBackendWhenEgressIsIsolated() {
        port.enforce(PolicyTables.CLOSED, TestPort.SOME);
        serve(true, FIRST);
        assertTrue(call(TCP, 1000, SYN).passed());
        assertFalse(call(UDP, 1000, 0).passed());
        assertEquals(FIRST.address(), port.enforcer.drops().getFirst().other());
        port.enforce(PolicyTables.CLOSED, PolicyTables.CLOSED);
        assertFalse(port.receive(reply(TCP, FIRST.address(), 80, 1000)).passed());
    }

    private static byte[] error(AddressPrefix from, AddressPrefix to, byte[] quoted) {
        return Checksums.completed(ip(from, to, ICMP, icmp(3, 0, quoted)));
    }

    @Test
    void shouldRewriteTheQuotedPacketWhenAnErrorConcernsATranslatedFlow() {
        serve(true, FIRST);
        call(UDP, 1000, 0);
        byte[] real = packet(OWN, FIRST.address(), UDP, udp(1000, 80));
        byte[] seen = packet(OWN, SERVICE, UDP, udp(1000, SERVICE_PORT));
        AddressPrefix router = TestPort.address("192.0.2.1");
        assertArrayEquals(
                error(SERVICE, OWN, seen), port.receive(error(FIRST.address(), OWN, real)).frame());
        assertArrayEquals(error(router, OWN, seen), port.receive(error(router, OWN, real)).frame());
        assertArrayEquals(
                addressedTo(
                        FIRST,
                        error(
                                OWN,
                                FIRST.address(),
                                packet(FIRST.address(), OWN, UDP, udp(80, 1000)))),
                port.send(error(OWN, SERVICE, packet(SERVICE, OWN, UDP, udp(SERVICE_PORT, 1000))))
                        .frame());
    }

    private static byte[] later(AddressPrefix from, AddressPrefix to) {
        return Checksums.withIpChecksum(fragment(from, to, UDP, 7, 2, udp(1, 2)));
    }

    @Test
    void shouldRewriteLaterFragmentsWhenTheFirstWasTranslated() {
        serve(true, FIRST);
        assertFalse(
                port.send(fragment(OWN, SERVICE, UDP, 7, 0x2000, udp(1000, SERVICE_PORT)))
                        .mayBypass());
        assertArrayEquals(
                addressedTo(FIRST, later(OWN, FIRST.address())),
                port.send(later(OWN, SERVICE)).frame());
        port.receive(fragment(FIRST.address(), OWN, UDP, 7, 0x2000, udp(80, 1000)));
        assertArrayEquals(later(SERVICE, OWN), port.receive(later(FIRST.address(), OWN)).frame());
    }

    @Test
    void shouldLeaveNewConnectionsToKubeProxyWhenTheLeaseHasExpired() {
        serve(true, FIRST);
        port.enforcer.leaseServices(60);
        assertEquals(FIRST.address(), destination(call(TCP, 1000, SYN)));
        assertEquals(FIRST.address(), destination(call(UDP, 1000, 0)));

        port.enforcer.leaseServices(-3);
        for (int protocol : new int[] {TCP, UDP}) {
            assertEquals(FIRST.address(), destination(call(protocol, 1000, ACK)));
            TestPort.Result opened = call(protocol, 1001, SYN);
            assertEquals(SERVICE, destination(opened));
            assertFalse(opened.mayBypass());
        }

        port.enforcer.leaseServices(-3 - ServiceTranslator.FLOW_GRACE_SECONDS);
        assertEquals(FIRST.address(), destination(call(TCP, 1000, ACK)));
        assertEquals(SERVICE, destination(call(UDP, 1000, 0)));

        port.enforcer.leaseServices(60);
        assertEquals(FIRST.address(), destination(call(TCP, 1002, SYN)));
    }
}
