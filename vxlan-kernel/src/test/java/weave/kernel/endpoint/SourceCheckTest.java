package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ICMPV6;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.extension;
import static weave.kernel.endpoint.Packets.fragment;
import static weave.kernel.endpoint.Packets.frame;
import static weave.kernel.endpoint.Packets.icmp;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.udp;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.Drop;
import weave.kernel.endpoint.maps.Sources;
import weave.testkit.Privileged;

/** Which sources a container may use, with and without strict mode. */
@Privileged
class SourceCheckTest {
    private static final long OWN_MAC = 0x0200_0000_0001L;
    private static final long OTHER_MAC = 0x0200_0000_0002L;
    private static final long FREE_MAC = 0x0200_0000_0003L;
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix OWN_V6 = TestPort.address("fd00::1");
    private static final AddressPrefix NEIGHBOUR = TestPort.address("10.32.0.2");
    private static final AddressPrefix REMOTE = TestPort.address("10.32.0.3");
    private static final AddressPrefix REMOTE_V6 = TestPort.address("fd00::3");
    private static final AddressPrefix FREE = TestPort.address("10.32.0.4");
    private static final AddressPrefix LINK_LOCAL = TestPort.address("fe80::1");

    private final TestPort port = new TestPort(TestRuns.open());

    @AfterEach
    void close() {
        port.close();
    }

    private void verify(boolean isStrict, Set<Integer> exempt) {
        port.enforcer.sources(
                new Sources(
                        isStrict,
                        Map.of(
                                OWN, TestPort.INDEX,
                                OWN_V6, TestPort.INDEX,
                                NEIGHBOUR, TestPort.INDEX + 1,
                                REMOTE, Sources.ELSEWHERE,
                                REMOTE_V6, Sources.ELSEWHERE),
                        Map.of(OWN_MAC, TestPort.INDEX, OTHER_MAC, Sources.ELSEWHERE),
                        exempt));
        port.enforce(PolicyTables.OPEN, PolicyTables.OPEN);
    }

    private boolean passes(long mac, byte[] frame) {
        putMac(frame, 6, mac);
        return port.send(frame).passed();
    }

    private static void putMac(byte[] frame, int offset, long mac) {
        ByteBuffer.wrap(frame).putShort(offset, (short) (mac >>> 32)).putInt(offset + 2, (int) mac);
    }

    private static byte[] datagram(AddressPrefix source) {
        return ip(source, source.isIpv4() ? REMOTE : REMOTE_V6, UDP, udp(1000, 53));
    }

    private static byte[] arp(long senderMac, AddressPrefix sender) {
        byte[] frame = frame(0x0806, new byte[28]);
        putMac(frame, 22, senderMac);
        ByteBuffer.wrap(frame).putInt(28, (int) sender.low());
        return frame;
    }

    private static byte[] advertisement(AddressPrefix target) {
        byte[] address =
                ByteBuffer.allocate(16).putLong(target.high()).putLong(target.low()).array();
        return icmp(136, 0, address);
    }

    private static byte[] fromLinkLocal(int protocol, byte[] content) {
        return ip(LINK_LOCAL, REMOTE_V6, protocol, content);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPassFramesWhenTheirSourcesAreTheContainersOwn(boolean isStrict) {
        verify(isStrict, Set.of());
        for (AddressPrefix source : List.of(OWN, OWN_V6, LINK_LOCAL, TestPort.address("::"))) {
            assertTrue(passes(OWN_MAC, datagram(source)), source.toString());
        }
        assertTrue(passes(OWN_MAC, arp(OWN_MAC, OWN)));
        assertTrue(passes(OWN_MAC, arp(OWN_MAC, TestPort.address("0.0.0.0"))));
        assertTrue(passes(OWN_MAC, fromLinkLocal(ICMPV6, advertisement(OWN_V6))));
        assertTrue(passes(OWN_MAC, fromLinkLocal(ICMPV6, advertisement(LINK_LOCAL))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropFramesWhenASourceIsAnothers(boolean isStrict) {
        verify(isStrict, Set.of());
        for (AddressPrefix source : List.of(NEIGHBOUR, REMOTE, REMOTE_V6)) {
            assertFalse(passes(OWN_MAC, datagram(source)), source.toString());
            assertFalse(passes(OWN_MAC, fragment(source, source, UDP, 7, 5, new byte[8])));
            assertFalse(passes(OWN_MAC, ip(source, source, TCP, new byte[8])), "truncated");
        }
        assertFalse(passes(OTHER_MAC, datagram(OWN)));
        assertFalse(passes(OTHER_MAC, frame(0x88CC, new byte[50])));
        assertFalse(passes(OWN_MAC, arp(OWN_MAC, REMOTE)));
        assertFalse(passes(OWN_MAC, arp(OTHER_MAC, OWN)));
        byte[] forged = advertisement(REMOTE_V6);
        assertFalse(passes(OWN_MAC, fromLinkLocal(ICMPV6, forged)));
        for (int headers = 1; headers <= 6; headers++) {
            forged = extension(headers == 1 ? ICMPV6 : 60, 0, forged);
            assertFalse(passes(OWN_MAC, fromLinkLocal(60, forged)), headers + " headers");
        }
        assertTrue(port.enforcer.drops().stream().allMatch(Drop::isSpoofed));
        assertTrue(port.enforcer.drops().stream().anyMatch(drop -> drop.other().equals(NEIGHBOUR)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropUnownedSourcesOnlyWhenStrict(boolean isStrict) {
        verify(isStrict, Set.of());
        assertEquals(!isStrict, passes(OWN_MAC, datagram(FREE)));
        assertEquals(!isStrict, passes(FREE_MAC, datagram(OWN)));
        assertEquals(!isStrict, passes(OWN_MAC, arp(OWN_MAC, FREE)));
        assertEquals(!isStrict, passes(OWN_MAC, fromLinkLocal(ICMPV6, icmp(134, 0, new byte[8]))));
    }

    @Test
    void shouldFollowTheExemptionAndTheOwnersWhenTheyChange() {
        verify(true, Set.of(TestPort.INDEX));
        assertTrue(passes(FREE_MAC, datagram(REMOTE)));
        verify(true, Set.of());
        assertFalse(passes(OWN_MAC, datagram(REMOTE)), "the flow exists already");
        port.enforcer.sources(Sources.NONE);
        assertTrue(passes(OTHER_MAC, datagram(REMOTE)));
    }

    @ParameterizedTest
    @ValueSource(ints = {133, 135, 136})
    void shouldDropNeighbourDiscoveryWhenItNamesAnothersMac(int type) {
        verify(false, Set.of());
        byte[] message = type == 133 ? new byte[8] : advertisement(OWN_V6);
        message[0] = (byte) type;
        byte[] nonce = {14, 1, 0, 0, 0, 0, 0, 0};
        byte[] option = {(byte) (type == 136 ? 2 : 1), 1, 0, 0, 0, 0, 0, 0};
        for (int nonces = 0; nonces < 6; nonces++) {
            for (long mac : new long[] {OWN_MAC, OTHER_MAC}) {
                putMac(option, 2, mac);
                assertEquals(
                        mac == OWN_MAC && nonces < 4,
                        passes(OWN_MAC, fromLinkLocal(ICMPV6, Packets.joined(message, option))));
            }
            message = Packets.joined(message, nonce);
        }
    }
}
