package weave.tools.observe.probe;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SOCKET_FILTER;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R10;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Sockets;
import weave.linux.socket.EthernetConstants;
import weave.linux.socket.PacketConstants;
import weave.linux.socket.SockaddrLl;
import weave.linux.socket.SocketConstants;

/**
 * Sees a flow's packets on all links of a namespace: received ones before tc and netfilter, sent
 * ones after them. The socket is not bound to a link, which would disable the link's bypass.
 */
final class FlowCapture implements AutoCloseable {
    private static final String OPERATION = "capture the probe's packets";
    private static final int SNAP_LENGTH = 128;
    private static final int BUFFER_LENGTH = 8 << 20;
    private static final int HEADER = -16;
    private static final int ARP = 0x0806;
    private static final int IPV4 = 0x0800;
    private static final int IPV6 = 0x86DD;

    /** A flood of ICMP or ARP must not keep the reader from returning. */
    private static final int PACKETS_MAX = 20_000;

    private final ProbeFlow flow;
    private final FileDescriptor socket;

    /** One packet on one link. */
    record Sighting(PacketKind kind, int link, boolean isSent) {}

    /**
     * @throws LinuxException if the kernel refuses
     */
    FlowCapture(Namespace namespace, ProbeFlow flow) {
        this.flow = flow;
        // Protocol 0 until bind, so that no packet arrives before the filter is attached.
        int type = SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC;
        int number =
                namespace.call(
                        () -> Sockets.socket(new CallState(), SocketConstants.AF_PACKET, type, 0));
        socket = new FileDescriptor(OPERATION, number);
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined();
                BpfProgram filter = filter(flow)) {
            set(state, SocketConstants.SO_ATTACH_BPF, filter.fd());
            set(state, SocketConstants.SO_RCVBUFFORCE, BUFFER_LENGTH);
            MemorySegment address = arena.allocate(SockaddrLl.LAYOUT);
            SockaddrLl.set(address, 0, EthernetConstants.ETH_P_ALL, 0);
            LinuxException.check(
                    OPERATION,
                    Sockets.bind(state, number, address.address(), (int) SockaddrLl.SIZE));
        } catch (LinuxException refused) {
            socket.close();
            throw refused;
        }
    }

    private void set(CallState state, int option, int value) {
        int level = SocketConstants.SOL_SOCKET;
        LinuxException.check(
                OPERATION, Sockets.setsockoptInt(state, socket.number(), level, option, value));
    }

    /** Accepts ARP, ICMP, and packets from or to the flow's source ports. */
    private static BpfProgram filter(ProbeFlow flow) {
        BpfAssembler asm = new BpfAssembler();
        asm.mov(R6, R1)
                .load32(R2, R6, SkBuff.PROTOCOL_OFFSET)
                .bigEndian16(R2)
                .jumpIf(R2, EQUAL, ARP, "accept")
                .jumpIf(R2, NOT_EQUAL, flow.isIpv6() ? IPV6 : IPV4, "ignore")
                .mov(R7, 0);
        loadHeader(asm, 12);
        if (flow.isIpv6()) {
            asm.load8(R2, R10, HEADER + ProbeFlow.IPV6_NEXT_HEADER)
                    .jumpIf(R2, EQUAL, ProbeFlow.IPPROTO_ICMPV6, "accept")
                    .mov(R7, ProbeFlow.IPV6_LENGTH);
        } else {
            asm.load8(R2, R10, HEADER + ProbeFlow.IPV4_PROTOCOL)
                    .jumpIf(R2, EQUAL, ProbeFlow.IPPROTO_ICMP, "accept")
                    .load8(R7, R10, HEADER)
                    .and(R7, 0xF)
                    .mul(R7, 4);
        }
        loadHeader(asm, 4);
        for (int port : new int[] {HEADER, HEADER + 2}) {
            asm.load16(R2, R10, port)
                    .bigEndian16(R2)
                    .and(R2, -ProbeFlow.SOURCE_PORTS)
                    .jumpIf(R2, EQUAL, flow.firstSourcePort(), "accept");
        }
        asm.label("ignore").mov(R0, 0).exit().label("accept").mov(R0, SNAP_LENGTH).exit();
        return BpfProgram.load("weave_probe", BPF_PROG_TYPE_SOCKET_FILTER, asm.assemble());
    }

    /** Copies bytes from the packet's offset in R7 to the stack. */
    private static void loadHeader(BpfAssembler asm, int length) {
        asm.mov(R2, R7)
                .loadPacketBytes(R6, new Location(R10, HEADER, length))
                .jumpIf(R0, NOT_EQUAL, 0, "ignore");
    }

    /** The packets since the last call, in order. Does not wait. */
    List<Sighting> drain() {
        List<Sighting> seen = new ArrayList<>();
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment packet = arena.allocate(SNAP_LENGTH);
            MemorySegment address = arena.allocate(SockaddrLl.LAYOUT);
            MemorySegment addressLength = arena.allocate(JAVA_INT);
            for (int i = 0; i < PACKETS_MAX; i++) {
                addressLength.set(JAVA_INT, 0, (int) SockaddrLl.SIZE);
                int length =
                        Datagrams.recvfrom(
                                state,
                                socket.number(),
                                packet.address(),
                                SNAP_LENGTH,
                                SocketConstants.MSG_DONTWAIT,
                                address.address(),
                                addressLength.address());
                if (length < 0) {
                    break;
                }
                int link = SockaddrLl.sll_ifindex(address, 0);
                boolean isSent =
                        SockaddrLl.sll_pkttype(address, 0) == PacketConstants.PACKET_OUTGOING;
                flow.kindOf(packet.asSlice(0, length).toArray(JAVA_BYTE))
                        .ifPresent(kind -> seen.add(new Sighting(kind, link, isSent)));
            }
        }
        return seen;
    }

    @Override
    public void close() {
        socket.close();
    }
}
