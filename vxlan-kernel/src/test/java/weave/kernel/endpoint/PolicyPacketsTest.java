package weave.kernel.endpoint;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.GRE;
import static weave.kernel.endpoint.Packets.ICMP;
import static weave.kernel.endpoint.Packets.ICMPV6;
import static weave.kernel.endpoint.Packets.SCTP;
import static weave.kernel.endpoint.Packets.SYN;
import static weave.kernel.endpoint.Packets.TCP;
import static weave.kernel.endpoint.Packets.UDP;
import static weave.kernel.endpoint.Packets.extension;
import static weave.kernel.endpoint.Packets.fragment;
import static weave.kernel.endpoint.Packets.frame;
import static weave.kernel.endpoint.Packets.icmp;
import static weave.kernel.endpoint.Packets.ip;
import static weave.kernel.endpoint.Packets.packet;
import static weave.kernel.endpoint.Packets.tcp;
import static weave.kernel.endpoint.Packets.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Row;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.kernel.endpoint.maps.Drop;
import weave.kernel.endpoint.program.Stages;
import weave.linux.LinuxException;
import weave.linux.bpf.SkBuff;
import weave.testkit.Privileged;

/**
 * One packet after the other at the port of a container: what passes, and what it leaves behind.
 */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PolicyPacketsTest {
    private static final int OPEN = PolicyTables.OPEN;
    private static final int CLOSED = PolicyTables.CLOSED;

    /** Allows some ports for everybody. */
    private static final int SOME = 1;

    /** Allows everything but a port. */
    private static final int MOST = 2;

    private static final PortSet SOME_PORTS =
            PortSet.of(Protocol.TCP, 80, 80).plus(PortSet.of(Protocol.UDP, 53, 53));

    private static final PolicyTables TABLES =
            new PolicyTables(
                    Map.of(),
                    List.of(),
                    Map.of(AddressPrefix.IPV4, 0, AddressPrefix.IPV6, 0),
                    List.of(new Row(SOME, 0, 2), new Row(MOST, 0, 3)),
                    List.of(PortSet.ALL, SOME_PORTS, PortSet.ALL.minus(SOME_PORTS)));

    private static final int PASSED = -1;

    /** Test runs are on this interface. */
    private static final int PORT = 1;

    private static final int CONTEXT_ROOM = 512;

    private final PolicyEnforcer enforcer = TestRuns.open();
    private AddressPrefix own;
    private AddressPrefix other;

    /** Each test has addresses of its own, of which nothing is remembered. */
    private int number;

    @BeforeEach
    void begin() {
        number++;
        use(true);
    }

    @AfterAll
    void close() {
        enforcer.close();
    }

    private void use(String ownAddress, String otherAddress) {
        own = AddressPrefix.parse(ownAddress).orElseThrow();
        other = AddressPrefix.parse(otherAddress).orElseThrow();
    }

    private void use(boolean isIpv4) {
        String subnet = isIpv4 ? "10.32." + number + "." : "fd00::" + number + ":";
        use(subnet + 1, subnet + 2);
    }

    private void enforce(int ingress, int egress) {
        enforcer.enforce(TABLES, Map.of(PORT, new Sides(ingress, egress)));
    }

    private boolean passes(boolean isLeaving, byte[] frame, int cameFrom) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment packet = arena.allocate(frame.length, Long.BYTES);
            MemorySegment.copy(frame, 0, packet, JAVA_BYTE, 0, frame.length);
            MemorySegment context = arena.allocate(SkBuff.LAYOUT);
            context.set(JAVA_INT, TestRuns.ARRIVAL_OFFSET, cameFrom);
            if (cameFrom == 0) {
                context.set(JAVA_INT, TestRuns.TAG_OFFSET, Stages.socketTag(enforcer.maps()));
            }
            return enforcer.program(isLeaving)
                            .testRun(
                                    packet,
                                    arena.allocate(frame.length + 64L),
                                    context,
                                    arena.allocate(CONTEXT_ROOM, Long.BYTES),
                                    1)
                            .result()
                    == PASSED;
        }
    }

    /** Whether a frame passes that the container sends. */
    private boolean leaves(byte[] frame) {
        return passes(true, frame, PORT);
    }

    private boolean leaves(int protocol, byte[] content) {
        return leaves(ip(own, other, protocol, content));
    }

    /** Whether a frame passes that somebody else sends to the container. */
    private boolean arrives(byte[] frame) {
        return passes(false, frame, PORT + 1);
    }

    private boolean arrives(int protocol, byte[] content) {
        return arrives(ip(other, own, protocol, content));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetRepliesPassOnly(boolean isIpv4) {
        use(isIpv4);
        enforce(CLOSED, SOME);
        assertFalse(arrives(TCP, tcp(80, 1000, ACK)), "nobody has asked");
        assertTrue(leaves(TCP, tcp(1000, 80, SYN)));
        assertTrue(arrives(TCP, tcp(80, 1000, SYN | ACK)));
        assertTrue(leaves(TCP, tcp(1000, 80, ACK)));
        assertFalse(arrives(TCP, tcp(80, 1001, ACK)), "another port");
        assertFalse(arrives(TCP, tcp(80, 1000, SYN)), "a connection of their own");
        assertTrue(arrives(TCP, tcp(80, 1000, ACK)));
        assertTrue(leaves(UDP, udp(1000, 53)));
        assertTrue(arrives(UDP, udp(53, 1000)));
        assertFalse(arrives(UDP, udp(1000, 53)));
        assertFalse(leaves(UDP, udp(1000, 80)));
        assertFalse(arrives(UDP, udp(80, 1000)));
    }

    @Test
    void shouldLetAnswersToPingsPassOnly() {
        enforce(CLOSED, OPEN);
        assertFalse(arrives(ICMP, icmp(0, 7, new byte[8])));
        assertTrue(leaves(ICMP, icmp(8, 7, new byte[8])));
        assertTrue(arrives(ICMP, icmp(0, 7, new byte[8])));
        assertFalse(arrives(ICMP, icmp(0, 8, new byte[8])));
        use(false);
        assertFalse(arrives(ICMPV6, icmp(129, 7, new byte[8])));
        assertTrue(leaves(ICMPV6, icmp(128, 7, new byte[8])));
        assertTrue(arrives(ICMPV6, icmp(129, 7, new byte[8])));
    }

    @Test
    void shouldEndConnectionsThatAreNoLongerAllowedWhoeverSendsNext() {
        enforce(OPEN, OPEN);
        assertTrue(arrives(TCP, tcp(1000, 80, SYN)));
        assertTrue(leaves(TCP, tcp(80, 1000, SYN | ACK)));
        assertTrue(leaves(TCP, tcp(2000, 443, SYN)));
        assertTrue(arrives(TCP, tcp(443, 2000, SYN | ACK)));
        enforce(SOME, OPEN);
        assertTrue(leaves(TCP, tcp(80, 1000, ACK)), "as before");
        enforce(CLOSED, OPEN);
        assertFalse(leaves(TCP, tcp(80, 1000, ACK)));
        assertFalse(arrives(TCP, tcp(1000, 80, ACK)));
        assertTrue(arrives(TCP, tcp(443, 2000, ACK)), "the other one is still allowed");
        enforce(OPEN, CLOSED);
        assertFalse(arrives(TCP, tcp(443, 2000, ACK)));
        assertFalse(leaves(TCP, tcp(2000, 443, ACK)));
        assertTrue(leaves(TCP, tcp(80, 1000, ACK)), "allowed again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetFragmentsFollowTheFirstOne(boolean isIpv4) {
        use(isIpv4);
        enforce(SOME, SOME);
        byte[] rest = new byte[24];
        assertFalse(arrives(fragment(other, own, UDP, 7, 2, rest)));
        assertTrue(arrives(fragment(other, own, UDP, 7, 0x2000, udp(1000, 53))));
        assertTrue(arrives(fragment(other, own, UDP, 7, 0x2002, rest)));
        assertTrue(arrives(fragment(other, own, UDP, 7, 5, rest)));
        assertFalse(arrives(fragment(other, own, UDP, 8, 5, rest)), "another packet's");
        assertFalse(leaves(fragment(own, other, UDP, 7, 5, rest)), "another way");
        assertFalse(arrives(fragment(other, own, UDP, 9, 0x2000, udp(1000, 54))));
        assertFalse(arrives(fragment(other, own, UDP, 9, 5, rest)));
        enforce(OPEN, OPEN);
        assertTrue(arrives(fragment(other, own, UDP, 9, 5, rest)));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 11, 12})
    void shouldLetErrorsPassThatAreAboutAKnownFlow(int type) {
        enforce(CLOSED, OPEN);
        byte[] lost = packet(own, other, TCP, Arrays.copyOf(tcp(1000, 80, SYN), 8));
        assertFalse(arrives(ICMP, icmp(type, 0, lost)));
        assertTrue(leaves(TCP, tcp(1000, 80, SYN)));
        assertTrue(arrives(ICMP, icmp(type, 0, lost)));
        assertFalse(arrives(ICMP, icmp(5, 0, lost)), "nobody else says where to send to");
        byte[] ping = packet(own, other, ICMP, icmp(8, 7, new byte[0]));
        assertFalse(arrives(ICMP, icmp(type, 0, ping)));
        assertTrue(leaves(ICMP, icmp(8, 7, new byte[0])));
        assertTrue(arrives(ICMP, icmp(type, 0, ping)));
        // A router on the way says so.
        AddressPrefix router = AddressPrefix.parse("192.0.2.1").orElseThrow();
        assertTrue(arrives(ip(router, own, ICMP, icmp(type, 0, ping))));
        byte[] tunnelled = packet(own, other, GRE, new byte[8]);
        assertFalse(arrives(ICMP, icmp(type, 0, tunnelled)));
        assertTrue(leaves(GRE, new byte[] {0x20, 0, 8, 0, 1, 2, 3, 4}));
        assertTrue(
                arrives(ICMP, icmp(type, 0, packet(own, other, GRE, new byte[] {0x20, 0, 8, 0}))));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldLetErrorsOfIpv6PassThatAreAboutAKnownFlow(int type) {
        use(false);
        enforce(OPEN, CLOSED);
        byte[] lost = packet(other, own, UDP, udp(1000, 53));
        assertFalse(leaves(ICMPV6, icmp(type, 0, lost)));
        assertTrue(arrives(UDP, udp(1000, 53)));
        assertTrue(leaves(ICMPV6, icmp(type, 0, lost)));
        assertFalse(leaves(ICMPV6, icmp(type, 0, packet(own, other, UDP, udp(1000, 53)))));
        assertFalse(leaves(ICMPV6, icmp(type, 0, new byte[0])));
        assertFalse(leaves(ICMPV6, icmp(100, 0, lost)));
    }

    @Test
    void shouldFindThePortsBehindExtensionHeaders() {
        use(false);
        enforce(SOME, OPEN);
        int port = 1000;
        for (int first : new int[] {0, 43, 60}) {
            for (int units = 0; units < 3; units++) {
                byte[] good = extension(TCP, units, tcp(port, 80, SYN));
                byte[] bad = extension(TCP, units, tcp(port++, 81, SYN));
                assertTrue(arrives(first, good));
                assertFalse(arrives(first, bad));
                assertTrue(arrives(first, extension(60, units, good)));
                assertFalse(arrives(first, extension(60, units, bad)));
            }
        }
        byte[] many = tcp(port, 80, SYN);
        for (int i = 0; i < 5; i++) {
            many = extension(i == 0 ? TCP : 60, 0, many);
        }
        assertFalse(arrives(60, many), "more than anybody needs");
        assertFalse(arrives(59, tcp(port, 80, SYN)), "nothing follows");
    }

    @Test
    void shouldLetOtherProtocolsPassOnlyWhereNothingIsRestricted() {
        byte[] tagged = frame(0x8100, new byte[50]);
        byte[] unknown = frame(0x88CC, new byte[50]);
        for (byte[] frame : List.of(tagged, unknown)) {
            enforce(SOME, OPEN);
            assertFalse(arrives(frame));
            assertTrue(leaves(frame));
            enforce(OPEN, SOME);
            assertTrue(arrives(frame));
            assertFalse(leaves(frame));
        }
        enforce(SOME, OPEN);
        assertFalse(arrives(GRE, new byte[20]));
        assertTrue(leaves(GRE, new byte[20]));
        assertTrue(arrives(GRE, new byte[20]), "an answer");
    }

    @Test
    void shouldKnowWhatHasNoPortsFromWhatHasSome() {
        enforce(MOST, OPEN);
        assertTrue(arrives(GRE, new byte[20]));
        assertTrue(arrives(ICMP, icmp(8, 80, new byte[8])));
        assertTrue(arrives(TCP, tcp(1000, 81, SYN)));
        assertTrue(arrives(SCTP, Packets.joined(udp(1000, 80), new byte[8])));
        assertFalse(arrives(TCP, tcp(1000, 80, SYN)));
        assertFalse(arrives(UDP, udp(1000, 53)));
    }

    @Test
    void shouldBlockOrdinaryFramesWhenThePortHasNoSubject() {
        enforcer.enforce(TABLES, Map.of());
        assertTrue(arrives(Packets.arp()) && leaves(Packets.arp()));
        assertFalse(arrives(TCP, tcp(1000, 80, SYN)));
        assertFalse(leaves(TCP, tcp(1000, 80, SYN)));
        assertFalse(leaves(frame(0x88CC, new byte[50])));
    }

    @Test
    void shouldLetWhatIsCutShortPassOnlyWhereNothingIsRestricted() {
        for (boolean isIpv4 : new boolean[] {true, false}) {
            use(isIpv4);
            byte[] whole = ip(other, own, TCP, tcp(1000, 80, SYN));
            int header = whole.length - 20;
            for (int length = header; length < header + 14; length++) {
                byte[] cut = Arrays.copyOf(whole, length);
                enforce(SOME, OPEN);
                assertFalse(arrives(cut), length + " bytes");
                enforce(OPEN, OPEN);
                assertTrue(arrives(cut), length + " bytes");
            }
            enforce(SOME, OPEN);
            assertTrue(arrives(Arrays.copyOf(whole, header + 14)));
        }
        use(true);
        byte[] odd = ip(other, own, TCP, tcp(1000, 80, SYN));
        odd[14] = 0x44;
        assertFalse(arrives(odd), "a header of 16 bytes");
    }

    @Test
    void shouldNeverKeepTheHostFromItsContainers() {
        enforce(CLOSED, CLOSED);
        assertTrue(passes(false, ip(other, own, TCP, tcp(1000, 80, SYN)), 0));
        assertTrue(leaves(TCP, tcp(80, 1000, SYN | ACK)));
        enforce(CLOSED, CLOSED);
        assertTrue(leaves(TCP, tcp(80, 1000, ACK)));
        assertFalse(leaves(TCP, tcp(80, 1000, SYN)), "a connection of its own");
    }

    @Test
    void shouldCountWhatDoesNotPass() {
        enforce(SOME, CLOSED);
        for (int i = 0; i < 3; i++) {
            assertFalse(arrives(TCP, tcp(1000 + i, 443, SYN)));
        }
        assertFalse(leaves(UDP, udp(1000, 53)));
        enforcer.enforce(TABLES, Map.of());
        assertFalse(arrives(GRE, new byte[20]));
        Map<String, Long> packets = new HashMap<>();
        List<Drop> drops =
                enforcer.drops().stream().filter(one -> one.other().equals(other)).toList();
        for (Drop drop : drops) {
            assertEquals(PORT, drop.port());
            assertEquals(drop.protocol() != GRE, drop.isKnown());
            assertEquals(
                    drop.protocol() == UDP ? Direction.EGRESS : Direction.INGRESS,
                    drop.direction());
            packets.put(drop.protocol() + "/" + drop.destination(), drop.packets());
        }
        assertEquals(Map.of("6/443", 3L, "17/53", 1L, "47/0", 1L), packets);
    }

    @Test
    void shouldLeaveAllAsItWasWhenThereIsNoRoom() {
        enforce(SOME, OPEN);
        Map<Integer, Sides> many = new HashMap<>();
        for (int i = 1; i <= 65_537; i++) {
            many.put(i, Sides.BOTH_OPEN);
        }
        for (int i = 0; i < 2; i++) {
            assertThrows(LinuxException.class, () -> enforcer.enforce(TABLES, many));
            assertTrue(arrives(TCP, tcp(1000 + i, 80, SYN)));
            assertFalse(arrives(TCP, tcp(1000 + i, 81, SYN)));
        }
        many.keySet().removeIf(port -> port > 60_000);
        enforcer.enforce(TABLES, many);
        assertTrue(arrives(TCP, tcp(1000, 81, SYN)));
    }
}
