package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.SYN;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.tcp;
import static weave.kernel.endpoint.Packets.udp;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.AddressRoles;
import weave.kernel.endpoint.maps.Frontend;
import weave.testkit.Privileged;

/** Which connections are held on the bridge because a netfilter rule may apply to them. */
@Privileged
class RuleCheckTest {
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix FREE = TestPort.address("10.32.0.2");
    private static final AddressPrefix FILTERED = TestPort.address("10.32.0.3");
    private static final AddressPrefix SERVICE = TestPort.address("10.96.0.10");

    private final TestPort port = new TestPort(TestRuns.openWithoutPolicy());

    @AfterEach
    void close() {
        port.close();
    }

    /** Clients use port 1000 and servers 80; only a packet without SYN to the container replies. */
    private static byte[] packet(int protocol, AddressPrefix from, AddressPrefix to, int flags) {
        boolean isReply = to.equals(OWN) && flags != SYN;
        int source = isReply ? 80 : 1000;
        int destination = isReply ? 1000 : 80;
        return ip(
                from,
                to,
                protocol,
                protocol == TCP ? tcp(source, destination, flags) : udp(source, destination));
    }

    private boolean bypasses(int protocol, AddressPrefix to, int flags) {
        return port.send(packet(protocol, OWN, to, flags)).mayBypass();
    }

    private void hold(AddressPrefix address, AddressRoles roles, boolean includesOpen) {
        port.enforcer.holdOnBridge(
                Map.of(OWN, new AddressRoles(1, 2, 0), address, roles), includesOpen);
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldHoldANewConnectionWhenBothEndsSatisfyOneCondition(int protocol) {
        hold(FILTERED, new AddressRoles(2, 1, 0), false);

        assertTrue(bypasses(protocol, FREE, SYN));
        assertTrue(port.deliversDirectly(packet(protocol, FREE, OWN, SYN)));
        assertFalse(bypasses(protocol, FILTERED, SYN));
        byte[] request = packet(protocol, FILTERED, OWN, SYN);
        assertFalse(port.deliversDirectly(request));
        port.receive(request);
        assertFalse(port.deliversDirectly(request), "a repeated request");
    }

    @Test
    void shouldBypassWhenTheEndsSatisfyDifferentConditions() {
        hold(FILTERED, new AddressRoles(1, 2, 1), false);

        assertTrue(bypasses(TCP, FILTERED, SYN));
        assertTrue(port.deliversDirectly(packet(TCP, FILTERED, OWN, SYN)));
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldMoveAnOpenConnectionOnlyWhenTheRulesIncludeIt(int protocol) {
        assertTrue(bypasses(protocol, FILTERED, SYN));
        hold(FILTERED, new AddressRoles(0, 1, 0), false);
        assertTrue(bypasses(protocol, FILTERED, ACK));

        hold(FILTERED, new AddressRoles(0, 1, 0), true);

        assertFalse(port.deliversDirectly(packet(protocol, FILTERED, OWN, ACK)));
        assertFalse(bypasses(protocol, FILTERED, ACK));
    }

    @Test
    void shouldLeaveAServiceToKubeProxyWhenARuleAppliesToItsFrontendOrBackend() {
        var backends = List.of(new Frontend.Backend(FILTERED, 80, 2));
        port.enforcer.services(List.of(new Frontend(SERVICE, Protocol.TCP, 80, backends, true)));
        IntFunction<byte[]> syn = from -> ip(OWN, SERVICE, TCP, tcp(from, 80, SYN));

        hold(FILTERED, new AddressRoles(0, 1, 0), false);
        assertArrayEquals(syn.apply(1000), port.send(syn.apply(1000)).frame());
        hold(SERVICE, new AddressRoles(0, 0, 1), false);
        assertArrayEquals(syn.apply(1001), port.send(syn.apply(1001)).frame());
        hold(SERVICE, new AddressRoles(0, 1, 0), false);
        assertTrue(
                port.send(syn.apply(1002)).mayBypass(), "the rule sees only the backend's address");
    }

    @ParameterizedTest
    @ValueSource(ints = {TCP, UDP})
    void shouldHoldOnlyNewConnectionsWhenTheLeaseHasExpired(int protocol) {
        port.enforcer.renewLease(60);
        assertTrue(bypasses(protocol, FREE, SYN));

        port.enforcer.renewLease(-3);

        assertTrue(bypasses(protocol, FREE, ACK));
        assertTrue(port.deliversDirectly(packet(protocol, FREE, OWN, ACK)));
        assertFalse(bypasses(protocol, FILTERED, SYN));
        assertFalse(bypasses(protocol, FILTERED, ACK));
        assertFalse(port.deliversDirectly(packet(protocol, FILTERED, OWN, SYN)));
    }
}
