package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.Packets.ACK;
import static weave.kernel.endpoint.Packets.FIN;
import static weave.kernel.endpoint.Packets.ICMP;
import static weave.kernel.endpoint.Packets.ICMPV6;
import static weave.kernel.endpoint.Packets.RST;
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
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_LRU_HASH;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.MapEntries;
import weave.kernel.endpoint.program.Stages;
import weave.kernel.link.Links;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** TCP state and the path of each connection. */
@Privileged
class ConnectionTrackerTest {
    private static final AddressPrefix OWN = TestPort.address("10.32.0.1");
    private static final AddressPrefix OTHER = TestPort.address("10.32.0.2");
    private static final AddressPrefix THIRD = TestPort.address("10.32.0.3");
    private static final int OPEN = PolicyTables.OPEN;
    private static final int CLOSED = PolicyTables.CLOSED;

    private final TestPort port = new TestPort(TestRuns.open());

    @AfterEach
    void close() {
        port.close();
    }

    private static byte[] out(int from, int to, int flags) {
        return ip(OWN, OTHER, TCP, tcp(from, to, flags));
    }

    private static byte[] in(int from, int to, int flags) {
        return ip(OTHER, OWN, TCP, tcp(from, to, flags));
    }

    private void connect(int from) {
        assertTrue(port.send(out(from, 80, SYN)).passed());
        assertTrue(port.receive(in(80, from, SYN | ACK)).passed());
        assertTrue(port.send(out(from, 80, ACK)).passed());
    }

    private int open() {
        return port.connections().open();
    }

    @Test
    void shouldCloseAConnectionWhenBothEndsSendFinOrOneSendsRst() {
        port.enforce(CLOSED, OPEN);
        connect(1000);
        connect(1001);
        port.send(out(1000, 80, FIN | ACK));
        assertEquals(2, open(), "half closed");
        port.receive(in(80, 1000, FIN | ACK));
        assertEquals(1, open());
        assertTrue(port.receive(in(80, 1000, ACK)).passed(), "the last ACK");
        port.receive(in(80, 1001, RST));
        assertEquals(0, open());
        port.receive(in(80, 1001, ACK));
        assertEquals(1, open(), "the container has ignored the reset");
    }

    @Test
    void shouldExpectNoReplyWhenTheFirstPacketIsAReset() {
        port.enforce(CLOSED, OPEN);
        assertTrue(port.send(out(80, 1000, RST)).passed());
        assertFalse(port.receive(in(1000, 80, ACK)).passed());
        assertTrue(port.send(out(80, 1001, RST | ACK)).passed());
        assertFalse(port.receive(in(1001, 80, ACK)).passed());
        port.enforce(OPEN, CLOSED);
        assertTrue(port.receive(in(80, 1002, RST)).passed());
        assertFalse(port.send(out(1002, 80, ACK)).passed());
    }

    @Test
    void shouldBlockAPeerWhenTheContainerResetsItAroundAPolicyChange() {
        port.enforce(OPEN, OPEN);
        assertTrue(port.send(out(80, 1000, RST)).passed());
        assertTrue(port.receive(in(1000, 80, ACK)).passed());
        assertTrue(port.receive(in(1001, 80, ACK)).passed());
        port.enforce(CLOSED, OPEN);
        assertFalse(port.receive(in(1000, 80, ACK)).passed());
        assertTrue(port.send(out(80, 1001, RST)).passed());
        assertFalse(port.receive(in(1001, 80, ACK)).passed());
    }

    @Test
    void shouldBlockForwardedPacketsWhenTheHostHasUsedTheirPorts() {
        port.enforce(CLOSED, CLOSED);
        assertTrue(port.receiveFromHost(in(1000, 80, SYN)).passed());
        assertFalse(port.receive(in(1000, 80, SYN)).passed());
        assertFalse(port.receive(in(1000, 80, ACK)).passed());
        assertTrue(port.send(out(80, 1000, SYN | ACK)).passed(), "the host's connection remains");
        byte[] datagram = ip(OTHER, OWN, UDP, udp(1000, 53));
        assertTrue(port.receiveFromHost(datagram).passed());
        assertFalse(port.receive(datagram).passed());
    }

    @Test
    void shouldBlockAFrameWhenItOnlyLacksAnArrivalInterface() {
        port.enforce(CLOSED, CLOSED);
        assertFalse(port.receiveTagged(in(1000, 80, SYN), 0).passed());
        int withoutSocket = Stages.stackTag(port.enforcer.maps());
        assertFalse(port.receiveTagged(in(1000, 80, SYN), withoutSocket).passed());
        assertFalse(port.receiveTagged(in(1000, 80, ACK), withoutSocket).passed());
        assertTrue(port.receiveFromHost(in(1000, 80, SYN)).passed());
        assertTrue(port.receiveTagged(in(1000, 80, ACK), withoutSocket).passed());
        assertFalse(port.receiveTagged(in(1000, 80, ACK), 0).passed());
    }

    @Test
    void shouldBlockAnEchoRequestWhenItReusesTheOtherEndsIdentifier() {
        port.enforce(CLOSED, OPEN);
        assertTrue(port.send(ip(OWN, OTHER, ICMP, icmp(8, 7, new byte[8]))).passed());
        assertFalse(port.receive(ip(OTHER, OWN, ICMP, icmp(8, 7, new byte[8]))).passed());
        assertTrue(port.receive(ip(OTHER, OWN, ICMP, icmp(0, 7, new byte[8]))).passed());
        port.enforce(OPEN, CLOSED);
        assertTrue(port.receive(ip(OTHER, OWN, ICMP, icmp(8, 9, new byte[8]))).passed());
        assertFalse(port.send(ip(OWN, OTHER, ICMP, icmp(8, 9, new byte[8]))).passed());
        assertTrue(port.send(ip(OWN, OTHER, ICMP, icmp(0, 9, new byte[8]))).passed());
    }

    @Test
    void shouldBlockAnErrorWhenItsConnectionIsNoLongerAllowed() {
        port.enforce(CLOSED, OPEN);
        port.send(ip(OWN, OTHER, UDP, udp(1000, 53)));
        byte[] error = ip(OTHER, OWN, ICMP, icmp(3, 0, packet(OWN, OTHER, UDP, udp(1000, 53))));
        assertTrue(port.receive(error).passed());
        port.enforce(CLOSED, CLOSED);
        assertFalse(port.receive(error).passed());
    }

    @Test
    void shouldBlockAnErrorWhenItIsSentToAThirdParty() {
        port.enforce(OPEN, CLOSED);
        port.receive(ip(OTHER, OWN, UDP, udp(1000, 53)));
        byte[] error = icmp(3, 0, packet(OTHER, OWN, UDP, udp(1000, 53)));
        assertTrue(port.send(ip(OWN, OTHER, ICMP, error)).passed());
        assertFalse(port.send(ip(OWN, THIRD, ICMP, error)).passed());
    }

    @Test
    void shouldBlockIpv6WhenItsSourceIsAMappedIpv4Address() {
        port.enforce(TestPort.SOME, OPEN);
        byte[] frame =
                ip(TestPort.address("fd00::2"), TestPort.address("fd00::1"), TCP, tcp(9, 80, SYN));
        assertTrue(port.receive(frame).passed());
        ByteBuffer.wrap(frame).putLong(22, OTHER.high()).putLong(30, OTHER.low());
        assertFalse(port.receive(frame).passed());
    }

    @Test
    void shouldBypassTheBridgeOnlyWhenTheFirstPacketDid() {
        port.enforce(OPEN, OPEN);
        assertTrue(port.deliversDirectly(in(1000, 80, SYN)));
        assertTrue(port.send(out(80, 1000, SYN | ACK)).mayBypass());
        assertTrue(port.deliversDirectly(in(1000, 80, ACK)));

        port.receive(in(1001, 80, SYN));
        assertFalse(port.send(out(80, 1001, SYN | ACK)).mayBypass());
        assertFalse(port.deliversDirectly(in(1001, 80, ACK)));

        assertFalse(port.deliversDirectly(in(80, 1002, SYN | ACK)), "a reply for netfilter");
        assertFalse(port.send(out(1003, 80, ACK)).mayBypass(), "picked up in the middle");
        assertFalse(port.send(ip(OWN, OTHER, ICMP, icmp(8, 7, new byte[8]))).mayBypass());
        assertFalse(port.deliversDirectly(ip(OTHER, OWN, ICMP, icmp(0, 7, new byte[8]))));
    }

    @Test
    void shouldReplyOnThePathOfTheLatestRequestWhenTheProtocolIsUdp() {
        port.enforce(OPEN, OPEN);
        byte[] request = ip(OTHER, OWN, UDP, udp(1000, 53));
        byte[] reply = ip(OWN, OTHER, UDP, udp(53, 1000));
        port.receive(request);
        assertFalse(port.send(reply).mayBypass());
        assertTrue(port.deliversDirectly(request));
        assertTrue(port.send(reply).mayBypass());
    }

    @Test
    void shouldPassAndTrackEverythingWhenPolicyIsOff() {
        try (TestPort open = new TestPort(TestRuns.openWithoutPolicy())) {
            assertTrue(open.send(out(1000, 80, SYN)).mayBypass());
            assertTrue(open.deliversDirectly(in(80, 1000, SYN | ACK)));
            assertTrue(open.send(frame(0x88CC, new byte[50])).passed());
            assertEquals(1, open.connections().open());
            assertEquals(0, open.connections().translated());
        }
    }

    @Test
    void shouldKeepConnectionsWhenThePredecessorHasOnlyTheLegacyTable() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("legacy")) {
            host.call(() -> {
                attachLegacyFlows(1000, 1001);
                try (TestPort upgraded = new TestPort(TestRuns.open())) {
                    upgraded.enforce(CLOSED, TestPort.SOME);
                    assertTrue(upgraded.receive(in(80, 1000, ACK)).passed());
                    assertFalse(upgraded.receive(in(80, 1002, ACK)).passed());
                    assertFalse(upgraded.send(out(1000, 80, ACK)).mayBypass());
                    upgraded.enforce(OPEN, CLOSED);
                    assertFalse(upgraded.receive(in(80, 1001, ACK)).passed(), "now forbidden");
                }
                return null;
            });
        }
    }

    /** Writes the entries by the released layout's offsets, not by the product's constants. */
    private static void attachLegacyFlows(int... ownPorts) {
        try (BpfMap flows = BpfMap.create("wp_flows", BPF_MAP_TYPE_LRU_HASH, 44, 16, 262_144);
                Links links = new Links();
                PortPrograms programs = new PortPrograms()) {
            MapEntries.put(
                    flows,
                    Arrays.stream(ownPorts).boxed().toList(),
                    (key, ownPort) ->
                            key.asByteBuffer()
                                    .putLong(8, OWN.low())
                                    .putLong(24, OTHER.low())
                                    .putShort(36, ownPort.shortValue())
                                    .putShort(38, (short) 80)
                                    .put(40, (byte) TCP)
                                    .order(ByteOrder.nativeOrder())
                                    .putInt(32, TestPort.INDEX),
                    (value, _) ->
                            value.asByteBuffer()
                                    .order(ByteOrder.nativeOrder())
                                    .putInt(4, Clock.now())
                                    .putInt(8, 1)
                                    .putInt(12, 1));
            BpfCode code = new BpfAssembler().loadMap(R1, flows).mov(R0, -1).exit().assemble();
            String name = PortPrograms.FROM_CONTAINER;
            try (BpfProgram program = BpfProgram.load(name, BPF_PROG_TYPE_SCHED_CLS, code)) {
                programs.attach(links.byName("lo").orElseThrow(), name, program);
            }
        }
    }

    @Test
    void shouldPassNoMutatedPacketWhenTheContainerIsClosed() {
        port.enforce(CLOSED, CLOSED);
        Random random = new Random(1);
        AddressPrefix six = TestPort.address("fd00::1");
        List<byte[]> frames =
                List.of(
                        in(1000, 80, SYN),
                        fragment(OTHER, OWN, UDP, 7, 0x2000, udp(1000, 53)),
                        ip(OTHER, OWN, ICMP, icmp(3, 0, packet(OWN, OTHER, UDP, udp(9, 53)))),
                        ip(six, six, 60, extension(TCP, 0, tcp(1000, 80, SYN))));
        for (int i = 0; i < 4000; i++) {
            byte[] frame = frames.get(i % frames.size()).clone();
            // IGMP and ICMPv6 have messages that always pass.
            int value = random.nextInt(256);
            frame[14 + random.nextInt(frame.length - 14)] =
                    (byte) (value == 2 || value == ICMPV6 ? 0 : value);
            assertFalse(port.receive(frame).passed(), Arrays.toString(frame));
            assertFalse(port.send(frame).passed(), Arrays.toString(frame));
        }
    }
}
