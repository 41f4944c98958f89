package weave.kernel.vxlan.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.bulk.BulkTable;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.EspKernel;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.kernel.vxlan.maps.BulkMapping;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.MacEntries;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.SkBuff;
import weave.linux.netlink.TcConstants;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/** The outbound programs and user space agree on the flows of random frames. */
@Privileged
class BulkCodeTest {
    private static final int PASSED = TcConstants.TC_ACT_UNSPEC;
    private static final int REDIRECTED = 7;
    private static final int LOOPBACK_INDEX = 1;
    private static final long SELF = 1;
    private static final long PEER = 2;
    private static final int SHORT_ID = 0xFED;
    private static final long HERE = 0x02_0000_0000_0AL;
    private static final long THERE = 0x02_0000_0000_0BL;
    private static final int LONG = 1000;
    private static final int SHORT = 100;
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Random random = new Random(Seed.next(BulkCodeTest.class));
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment frame = arena.allocate(LONG, Long.BYTES);
    private final UnsafeBuffer bytes = new UnsafeBuffer(frame.asByteBuffer());
    private final DatapathMaps maps = DatapathMaps.create();
    private final BulkMapping mapping = new BulkMapping(maps);
    private final BulkTable table = mapping.table();
    private final PeerEntries peers = new PeerEntries(maps, ForwardingSnapshot.alone(SELF));
    private final MacEntries macs = new MacEntries(maps.macs());
    private final LifeSign daemon = new LifeSign(maps, TunnelAddresses.keyLength());
    private final BpfMap tap = TapCalls.empty();
    private final GuardCall guard = new GuardCall();
    private final BpfProgram atPort =
            load(
                    OutboundProgram.assembleForPort(
                            maps, daemon, tap, guard, TunnelAddresses.keyLength()));
    private final BpfProgram atTap =
            load(OutboundProgram.assembleForTap(maps, TunnelAddresses.keyLength()));

    @BeforeEach
    void connect() {
        peers.routes(
                new ForwardingSnapshot.Builder(1, SELF)
                        .route(PEER, PEER)
                        .shortId(SELF, 1, true)
                        .shortId(PEER, SHORT_ID, true)
                        .build());
        connectWith(EspKernel.MARK);
        macs.putLocal(HERE, DatapathMaps.LOCAL_PEER, LOOPBACK_INDEX);
        macs.putRemote(THERE, SHORT_ID, 0);
        BypassLease.renew(maps, 3600);
        table.lease(SHORT_ID, System.nanoTime() + HOUR_NANOS);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one :
                List.of(atPort, atTap, daemon, tap, guard, peers, macs, mapping, maps, arena)) {
            one.close();
        }
    }

    @Test
    void shouldDivertExactlyTheMovedFlowWhenFramesAreRandom() {
        for (int round = 0; round < 300; round++) {
            long tag = nextFlow();
            int slot = BulkTable.slotOf(tag);
            long before = table.espBytes(SHORT_ID);
            boolean isFree = table.tagAt(slot) == 0;

            assertEquals(REDIRECTED, run(atPort, LONG));
            assertFalse(table.isMoved(SHORT_ID, bytes, 0, LONG));
            assertEquals(isFree, table.tagAt(slot) == tag);
            assertEquals(isFree ? LONG : 0, table.takeBytes(slot));

            table.move(tag);
            assertEquals(PASSED, run(atPort, SHORT));
            assertEquals(PASSED, run(atTap, SHORT));
            assertTrue(table.isMoved(SHORT_ID, bytes, 0, SHORT));
            assertEquals(SHORT, table.takeBytes(slot), "counted once");
            assertEquals(before + LONG, table.espBytes(SHORT_ID));
        }
    }

    @Test
    void shouldClaimNoSlotWhenAFrameIsShort() {
        long tag = nextFlow();
        assertEquals(REDIRECTED, run(atPort, SHORT));
        assertEquals(0, table.tagAt(BulkTable.slotOf(tag)));
    }

    @Test
    void shouldSendInEspWhenTheLeaseHasEndedOrIsRevoked() {
        table.move(nextFlow());
        for (long end : List.of(System.nanoTime() - TimeUnit.SECONDS.toNanos(1), 0L)) {
            table.lease(SHORT_ID, end);
            assertEquals(REDIRECTED, run(atPort, LONG));
            assertEquals(REDIRECTED, run(atTap, LONG));
        }
        assertFalse(table.isMoved(SHORT_ID, bytes, 0, LONG));
    }

    @Test
    void shouldNeitherCountNorDivertWhenTheNeighbourIsUnencrypted() {
        connectWith(0);
        table.move(nextFlow());
        assertEquals(REDIRECTED, run(atPort, LONG));
        assertEquals(0, table.espBytes(SHORT_ID));
    }

    private void connectWith(int mark) {
        peers.neighbour(
                PEER,
                InetAddress.ofLiteral("192.0.2.2"),
                InetAddress.ofLiteral("0.0.0.0"),
                LOOPBACK_INDEX,
                mark);
        peers.carry(PEER, true);
    }

    /** Writes a frame of either family, with or without ports, options and fragments. */
    private long nextFlow() {
        for (int at = 0; at < LONG; at += Long.BYTES) {
            bytes.putLong(at, random.nextLong());
        }
        int ip = Ethernet.HEADER_LENGTH;
        boolean isIpv4 = random.nextBoolean();
        Ethernet.putDestination(bytes, 0, THERE);
        Ethernet.putSource(bytes, 0, HERE);
        bytes.putShort(
                ip - Short.BYTES,
                (short) (isIpv4 ? Ethernet.TYPE_IPV4 : Ethernet.TYPE_IPV6),
                ByteOrder.BIG_ENDIAN);
        int protocol =
                List.of(Ipv4.PROTOCOL_TCP, Ipv4.PROTOCOL_UDP, random.nextInt(256))
                        .get(random.nextInt(3));
        bytes.putByte(
                ip + (isIpv4 ? Ipv4.PROTOCOL_OFFSET : Ipv6.NEXT_HEADER_OFFSET), (byte) protocol);
        if (isIpv4) {
            bytes.putByte(ip, (byte) (random.nextInt(4) == 0 ? 0x46 : 0x45));
            int fragment = List.of(0, 0x4000, 0x4000, 0x2000, 1).get(random.nextInt(5));
            bytes.putShort(ip + Ipv4.FRAGMENT_OFFSET, (short) fragment, ByteOrder.BIG_ENDIAN);
        }
        return BulkTable.tag(SHORT_ID, bytes, 0, LONG);
    }

    private static BpfProgram load(BpfCode code) {
        return BpfProgram.load("weave_test", BpfConstants.BPF_PROG_TYPE_SCHED_CLS, code);
    }

    private int run(BpfProgram program, int length) {
        return program.testRun(
                        frame.asSlice(0, length),
                        arena.allocate(LONG),
                        arena.allocate(SkBuff.SIZE, Long.BYTES),
                        arena.allocate(2 * SkBuff.SIZE, Long.BYTES),
                        1)
                .result();
    }
}
