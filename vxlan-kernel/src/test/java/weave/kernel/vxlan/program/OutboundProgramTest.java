package weave.kernel.vxlan.program;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.core.udp.UdpAddress.inetOf;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.overlay.OverlayTraffic;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.MacEntries;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.SkBuff;
import weave.linux.netlink.TcConstants;
import weave.testkit.Privileged;

/** Every way out of the program, by test runs on the loopback interface. */
@Privileged
class OutboundProgramTest {
    /** The next program gets the frame, which may be somebody else's. */
    private static final int PASSED = TcConstants.TC_ACT_UNSPEC;

    private static final int REDIRECTED = 7;
    private static final int LOOPBACK_INDEX = 1;
    private static final int ELSEWHERE_INDEX = 2;
    private static final int FRAME_LENGTH = 100;
    private static final long SELF = 1;
    private static final long PEER = 2;
    private static final long NEIGHBOUR = 3;
    private static final int ID_SELF = 0xABC;
    private static final int ID_PEER = 0x123;
    private static final int ID_NEIGHBOUR = 0x456;
    private static final long HERE = 0x02_0000_0000_0AL;
    private static final long THERE = 0x02_0000_0000_0BL;
    private static final long MULTICAST = 0x0100_5E00_0001L;
    private static final long UNKNOWN = 0x02_0000_0000_0FL;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment context = arena.allocate(SkBuff.SIZE, Long.BYTES);
    private final MemorySegment contextAfter = arena.allocate(2 * SkBuff.SIZE, Long.BYTES);
    private final DatapathMaps maps = DatapathMaps.create();
    private final PeerEntries peers = new PeerEntries(maps, ForwardingSnapshot.alone(SELF));
    private final MacEntries macs = new MacEntries(maps.macs());
    private final LifeSign daemon = new LifeSign(maps, (int) BpfTunnelKey.SIZE);
    private final BpfMap tap = TapCalls.empty();
    private final GuardCall guard = new GuardCall();
    private final List<BpfProgram> programs = new ArrayList<>();
    private final BpfProgram fromPort = load(true, (int) BpfTunnelKey.SIZE);
    private final BpfProgram fromBridge = load(false, (int) BpfTunnelKey.SIZE);

    OutboundProgramTest() {
        peers.routes(
                new ForwardingSnapshot.Builder(1, SELF)
                        .route(PEER, NEIGHBOUR)
                        .route(NEIGHBOUR, NEIGHBOUR)
                        .shortId(SELF, ID_SELF, true)
                        .shortId(PEER, ID_PEER, true)
                        .shortId(NEIGHBOUR, ID_NEIGHBOUR, true)
                        .build());
        peers.neighbour(NEIGHBOUR, inetOf(0xC000_0202), inetOf(0), LOOPBACK_INDEX, 0);
        peers.carry(NEIGHBOUR, true);
        macs.putLocal(HERE, DatapathMaps.LOCAL_PEER, LOOPBACK_INDEX);
        macs.putRemote(THERE, ID_PEER, 0);
    }

    @AfterEach
    void close() {
        programs.forEach(BpfProgram::close);
        daemon.close();
        tap.close();
        guard.close();
        peers.close();
        macs.close();
        maps.close();
        arena.close();
    }

    private BpfProgram load(boolean isPort, int keyLength) {
        BpfProgram program =
                BpfProgram.load(
                        "weave_test",
                        BpfConstants.BPF_PROG_TYPE_SCHED_CLS,
                        isPort
                                ? OutboundProgram.assembleForPort(
                                        maps, daemon, tap, guard, keyLength)
                                : OutboundProgram.assembleForTap(maps, keyLength));
        programs.add(program);
        return program;
    }

    private int run(BpfProgram program, long destination, long source) {
        BypassLease.renew(maps, BridgeBypass.LEASE_SECONDS);
        return runWithoutRenewal(program, destination, source);
    }

    private int runWithoutRenewal(BpfProgram program, long destination, long source) {
        MemorySegment frame = arena.allocate(FRAME_LENGTH, Long.BYTES);
        for (int i = 0; i < 6; i++) {
            int shift = 8 * (5 - i);
            frame.set(JAVA_BYTE, i, (byte) (destination >>> shift));
            frame.set(JAVA_BYTE, 6 + i, (byte) (source >>> shift));
        }
        return program.testRun(frame, arena.allocate(FRAME_LENGTH), context, contextAfter, 1)
                .result();
    }

    private OverlayTraffic sent() {
        return peers.trafficOf(peers.shortIdOf(PEER));
    }

    @Test
    void shouldSendWhenAllIsKnown() {
        for (BpfProgram program : List.of(fromPort, fromBridge)) {
            assertEquals(REDIRECTED, run(program, THERE, HERE));
        }
        assertEquals(2, sent().datagramsSent());
        assertEquals(2 * FRAME_LENGTH, sent().bytesSent());
        assertEquals(0, sent().datagramsReceived());
    }

    @Test
    void shouldSendOnlyWhatHasCrossedTheBridgeWhenThereIsNoLease() {
        assertEquals(PASSED, runWithoutRenewal(fromPort, THERE, HERE));
        assertEquals(REDIRECTED, runWithoutRenewal(fromBridge, THERE, HERE));
    }

    @Test
    void shouldSendWhenTheKernelIsOld() {
        assertEquals(REDIRECTED, run(load(true, 28), THERE, HERE));
    }

    @Test
    void shouldPassMulticast() {
        macs.putRemote(MULTICAST, ID_PEER, 0);
        assertPassed(MULTICAST, HERE);
        assertPassed(0xFFFF_FFFF_FFFFL, HERE);
    }

    @Test
    void shouldPassWhatIsNotKnown() {
        assertPassed(UNKNOWN, HERE);
        assertPassed(THERE, UNKNOWN);
        assertPassed(0, 0);
    }

    @Test
    void shouldPassWhatIsForHere() {
        macs.putLocal(UNKNOWN, DatapathMaps.LOCAL_PEER, ELSEWHERE_INDEX);
        assertPassed(UNKNOWN, HERE);
    }

    @Test
    void shouldSendOnlyWithTheVerdictWhenTheSourceIsTracked() {
        macs.putLocal(HERE, DatapathMaps.LOCAL_TRACKED, LOOPBACK_INDEX);
        assertEquals(PASSED, run(fromPort, THERE, HERE));
        assertEquals(REDIRECTED, run(fromBridge, THERE, HERE), "the bridge has seen it");

        context.set(JAVA_INT, PortHandover.VERDICT, PortHandover.MAY_BYPASS);
        assertEquals(REDIRECTED, run(fromPort, THERE, HERE));
    }

    @Test
    void shouldPassAtThePortWhenTheSourceUsesTheBridge() {
        macs.putLocal(HERE, DatapathMaps.LOCAL_BRIDGE, LOOPBACK_INDEX);
        context.set(JAVA_INT, PortHandover.VERDICT, PortHandover.MAY_BYPASS);

        assertEquals(PASSED, run(fromPort, THERE, HERE));
    }

    @ParameterizedTest
    @ValueSource(ints = {DatapathMaps.LOCAL_GUARDED, DatapathMaps.LOCAL_TRACKED})
    void shouldDeliverLocallyWhenBothPortsAreGuardedAndTheVerdictAllows(int kind) {
        macs.putLocal(HERE, kind, LOOPBACK_INDEX);
        macs.putLocal(UNKNOWN, kind, ELSEWHERE_INDEX);
        assertEquals(PASSED, run(fromPort, UNKNOWN, HERE));

        context.set(JAVA_INT, PortHandover.VERDICT, PortHandover.MAY_BYPASS);
        context.set(JAVA_INT, PortHandover.BRIDGE_ENTRY, -1);
        assertEquals(REDIRECTED, run(fromPort, UNKNOWN, HERE));
        assertEquals(ELSEWHERE_INDEX, contextAfter.get(JAVA_INT, PortHandover.PORT));
        assertEquals(0, contextAfter.get(JAVA_INT, PortHandover.BRIDGE_ENTRY));

        assertEquals(PASSED, run(fromPort, HERE, HERE), "hairpin");
        macs.putLocal(UNKNOWN, DatapathMaps.LOCAL_BRIDGE, ELSEWHERE_INDEX);
        assertEquals(PASSED, run(fromPort, UNKNOWN, HERE));
    }

    /** While a daemon runs, only it may decide that a container has moved. */
    @Test
    void shouldPassWhatComesFromAnAddressOfAnotherPeer() {
        daemon.begin();
        macs.putRemote(UNKNOWN, ID_NEIGHBOUR, 0);
        assertPassed(THERE, UNKNOWN);
    }

    @Test
    void shouldPassWhenTheSourceIsBehindAnotherPort() {
        daemon.begin();
        macs.putLocal(HERE, DatapathMaps.LOCAL_PEER, ELSEWHERE_INDEX);
        assertEquals(PASSED, run(fromPort, THERE, HERE));
        assertEquals(REDIRECTED, run(fromBridge, THERE, HERE), "the bridge has seen it");
    }

    @Test
    void shouldPassWhenTheNextHopDoesNotCarry() {
        peers.carry(NEIGHBOUR, false);
        assertPassed(THERE, HERE);
        peers.carry(NEIGHBOUR, true);
        assertEquals(REDIRECTED, run(fromPort, THERE, HERE));
    }

    @Test
    void shouldPassWhenThereIsNoRoute() {
        peers.routes(
                new ForwardingSnapshot.Builder(2, SELF)
                        .route(PEER, ForwardingSnapshot.NONE)
                        .route(NEIGHBOUR, NEIGHBOUR)
                        .shortId(SELF, ID_SELF, true)
                        .shortId(PEER, ID_PEER, true)
                        .shortId(NEIGHBOUR, ID_NEIGHBOUR, true)
                        .build());
        age();
        assertPassed(THERE, HERE);
    }

    private void age() {
        assertEquals(REDIRECTED, run(fromPort, THERE, HERE), "it may come back");
        peers.age();
        peers.age();
    }

    @Test
    void shouldPassWhenThePeerIsGone() {
        peers.routes(
                new ForwardingSnapshot.Builder(2, SELF)
                        .route(NEIGHBOUR, NEIGHBOUR)
                        .shortId(SELF, ID_SELF, true)
                        .shortId(NEIGHBOUR, ID_NEIGHBOUR, true)
                        .build());
        age();
        assertPassed(THERE, HERE);
    }

    private void assertPassed(long destination, long source) {
        long before = sent().datagramsSent();
        assertEquals(PASSED, run(fromPort, destination, source));
        assertEquals(PASSED, run(fromBridge, destination, source));
        assertEquals(before, sent().datagramsSent());
    }
}
