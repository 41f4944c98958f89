package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_hash_recalc;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect_neigh;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_adjust_room;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Udp;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.DirectWay;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;
import weave.linux.socket.SocketConstants;

/**
 * Sends a frame in VXLAN directly by the link that leads to the neighbour. It writes the headers
 * itself, and so bypasses the VXLAN device, routing and the host's packet filter. A super-frame
 * stays whole: the link segments it, as it does those of the VXLAN device.
 *
 * <pre>
 *   0          14     34    42      50         64
 *   | Ethernet | IPv4 | UDP | VXLAN | Ethernet | IP of the container ...
 *     from ARP                        the frame's own, moved from 0
 * </pre>
 *
 * Other frames go by the VXLAN device: those that are to be encrypted, are not IP, have a VLAN tag
 * or are too long, and all after the {@link BypassLease}.
 */
final class DirectSending {
    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int UDP = IP + Ipv4.HEADER_LENGTH_MIN;
    private static final int VXLAN = UDP + Udp.HEADER_LENGTH;
    private static final int INNER = VXLAN + VxlanLayout.HEADER_LENGTH;
    private static final int WHOLE = INNER + Ethernet.HEADER_LENGTH;

    /** The length of the headers before the frame, counted from IP and from UDP on. */
    private static final int FROM_IP = INNER - IP;

    private static final int FROM_UDP = INNER - UDP;

    /** The least length of the headers of a TCP segment, its Ethernet header included. */
    private static final int TCP_OVER_IPV4 = Ethernet.HEADER_LENGTH + 20 + 20;

    private static final int TCP_OVER_IPV6 = Ethernet.HEADER_LENGTH + 40 + 20;

    private static final long ROOM =
            BpfConstants.BPF_F_ADJ_ROOM_FIXED_GSO
                    | BpfConstants.BPF_F_ADJ_ROOM_ENCAP_L3_IPV4
                    | BpfConstants.BPF_F_ADJ_ROOM_ENCAP_L4_UDP
                    | BpfConstants.BPF_F_ADJ_ROOM_ENCAP_L2_ETH
                    | (long) Ethernet.HEADER_LENGTH << BpfConstants.BPF_ADJ_ROOM_ENCAP_L2_SHIFT;

    private static final int FIRST_BYTES_LENGTH = 16;

    /** {@code struct bpf_redir_neigh}: the address family, and an address with room for IPv6. */
    private static final int NEXT_HOP_LENGTH = 20;

    /**
     * The first source port. The flow's hash chooses one from 32768 to 60999, the range that Linux
     * uses.
     */
    private static final int PORT_MIN = 32_768;

    private static final int PORTS = 28_232;

    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final Register context;
    private final Register neighbour;
    private final Register tunnelId;
    private final Register length;
    private final Location firstBytes;
    private final Location hash;

    private DirectSending(
            DatapathWriter out,
            Register context,
            Register neighbour,
            Register tunnelId,
            Register length) {
        this.out = out;
        this.asm = out.asm;
        this.context = context;
        this.neighbour = neighbour;
        this.tunnelId = tunnelId;
        this.length = length;
        this.firstBytes = out.stack.allocate(FIRST_BYTES_LENGTH);
        this.hash = out.stack.allocate(Integer.BYTES);
    }

    /**
     * Writes the part of a program that sends the packet to the neighbour whose entry is in {@code
     * neighbour}, and ends the program. If it cannot send directly, the program continues after
     * this part, with the packet unchanged.
     *
     * @param length a free register, for the length of the frame
     */
    static void assemble(
            DatapathWriter out,
            Register context,
            Register neighbour,
            Register tunnelId,
            Register length) {
        BpfAssembler asm = out.asm;
        DirectSending sending = new DirectSending(out, context, neighbour, tunnelId, length);
        sending.decide();
        out.maps
                .routing()
                .ifPresent(routing -> {
                    assert context == R6 && length == R7 && tunnelId == R8 && neighbour == R9;
                    RoutedSending.assemble(out, routing);
                    asm.load32(length, context, SkBuff.LEN_OFFSET);
                });
        BigPackets.jumpIfTooLong(asm, out.maps, "by device");
        Label watched = new Label("output rules are watched");
        BypassLease.jumpIfValid(asm, out.maps, watched);
        asm.jump("by device").label(watched);
        OuterClass.readInner(out, context);
        sending.makeRoom();
        sending.writeIp();
        sending.writeUdp();
        sending.writeVxlan();
        sending.leave();
        asm.label("by device");
    }

    private void decide() {
        asm.load32(R1, neighbour, DatapathMaps.NEIGHBOUR_LINK)
                .jumpIf(R1, EQUAL, 0, "by device")
                .load32(R1, neighbour, DatapathMaps.NEIGHBOUR_MARK)
                .jumpIf(R1, NOT_EQUAL, 0, "by device")
                .load32(R1, context, SkBuff.VLAN_PRESENT_OFFSET)
                .jumpIf(R1, NOT_EQUAL, 0, "by device")
                .load32(length, context, SkBuff.LEN_OFFSET)
                .load32(R1, context, SkBuff.PROTOCOL_OFFSET)
                .mov(R3, TCP_OVER_IPV4)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV4), "ip")
                .mov(R3, TCP_OVER_IPV6)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV6), "by device")
                .label("ip")
                .mov(R2, length)
                .load32(R1, context, SkBuff.GSO_SIZE_OFFSET)
                .jumpIf(R1, EQUAL, 0, "one")
                .mov(R2, R1)
                .add(R2, R3)
                .label("one")
                .load32(R1, neighbour, DatapathMaps.NEIGHBOUR_LENGTH_MAX)
                .jumpIf(R2, GREATER, R1, "by device");
    }

    /** Makes room for the outer headers behind the Ethernet header, which becomes the outer one. */
    private void makeRoom() {
        packet(FIRST_BYTES_LENGTH, "by device");
        asm.load64(R2, R1, 0)
                .store(firstBytes.slice(0, Long.BYTES), R2)
                .load64(R2, R1, Long.BYTES)
                .store(firstBytes.slice(Long.BYTES, Long.BYTES), R2)
                .mov(R1, context)
                .call(BPF_FUNC_get_hash_recalc)
                .store(hash, R0)
                .mov(R1, context)
                .mov(R2, INNER)
                .mov(R3, BpfConstants.BPF_ADJ_ROOM_MAC)
                .loadImmediate64(R4, ROOM)
                .call(BPF_FUNC_skb_adjust_room)
                .jumpIf(R0, NOT_EQUAL, 0, "by device");
        packet(WHOLE, "drop");
    }

    /** Loads the address of the packet's beginning into R1. */
    private void packet(int atLeast, String shorter) {
        Snippets.packet(asm, context, R1, atLeast, shorter);
    }

    private void writeIp() {
        OuterClass.load(out, neighbour);
        BigPackets.toLengthField(asm.mov(R3, length).add(R3, FROM_IP), R3);
        asm.load32(R4, neighbour, DatapathMaps.NEIGHBOUR_SUM).add(R4, R2).add(R4, R3);
        fold();
        fold();
        asm.xor(R4, 0xFFFF)
                .bigEndian16(R4)
                .store16(R1, IP + Ipv4.CHECKSUM_OFFSET, R4)
                .store8(R1, IP, Snippets.VERSION_4_WITHOUT_OPTIONS)
                .store8(R1, IP + Ipv4.TYPE_OF_SERVICE_OFFSET, R2)
                .bigEndian16(R3)
                .store16(R1, IP + Ipv4.TOTAL_LENGTH_OFFSET, R3)
                // A packet that is never fragmented needs no identification, RFC 6864.
                .store16(R1, IP + Ipv4.IDENTIFICATION_OFFSET, 0)
                .store16(R1, IP + Ipv4.FRAGMENT_OFFSET, network16(Ipv4.FLAG_DF))
                .store8(R1, IP + Ipv4.TIME_TO_LIVE_OFFSET, DirectWay.TTL)
                .store8(R1, IP + Ipv4.PROTOCOL_OFFSET, Ipv4.PROTOCOL_UDP);
        copyNumber(DatapathMaps.NEIGHBOUR_SOURCE, IP + Ipv4.SOURCE_OFFSET);
        copyNumber(DatapathMaps.NEIGHBOUR_IP, IP + Ipv4.DESTINATION_OFFSET);
    }

    private void fold() {
        asm.mov(R5, R4).shiftRight(R5, Short.SIZE).and(R4, 0xFFFF).add(R4, R5);
    }

    private void copyNumber(int from, int to) {
        asm.load32(R4, neighbour, from).bigEndian32(R4).store32(R1, to, R4);
    }

    private void writeUdp() {
        asm.load(R4, hash)
                .mul(R4, PORTS)
                .shiftRight(R4, Integer.SIZE)
                .add(R4, PORT_MIN)
                .bigEndian16(R4)
                .store16(R1, UDP, R4)
                .load32(R4, neighbour, DatapathMaps.NEIGHBOUR_PORT)
                .bigEndian16(R4)
                .store16(R1, UDP + Short.BYTES, R4)
                .mov(R4, length)
                .add(R4, FROM_UDP);
        BigPackets.toLengthField(asm, R4);
        asm.bigEndian16(R4)
                .store16(R1, UDP + Udp.LENGTH_OFFSET, R4)
                .store16(R1, UDP + Udp.CHECKSUM_OFFSET, 0);
    }

    private void writeVxlan() {
        asm.store32(R1, VXLAN, network32(VxlanLayout.FLAG_VNI))
                .mov(R4, tunnelId)
                .shiftLeft(R4, VxlanLayout.VNI_SHIFT)
                .bigEndian32(R4)
                .store32(R1, VXLAN + VxlanLayout.VNI_OFFSET, R4)
                .load(R4, firstBytes.slice(0, Long.BYTES))
                .store64(R1, INNER, R4)
                .load(R4, firstBytes.slice(8, Integer.BYTES))
                .store32(R1, INNER + 8, R4)
                .load(R4, firstBytes.slice(12, Short.BYTES))
                .store16(R1, INNER + 12, R4);
    }

    private void leave() {
        Location nextHop = out.stack.allocate(NEXT_HOP_LENGTH);
        for (int offset = 0; offset < NEXT_HOP_LENGTH; offset += Integer.BYTES) {
            asm.store(nextHop.slice(offset, Integer.BYTES), 0);
        }
        asm.store(nextHop.slice(0, Integer.BYTES), SocketConstants.AF_INET)
                .load32(R1, neighbour, DatapathMaps.NEIGHBOUR_NEXT_HOP)
                .bigEndian32(R1)
                .store(nextHop.slice(Integer.BYTES, Integer.BYTES), R1)
                // The mark that the packet came in with is not for the way out, nor is it on the
                // way by the VXLAN device.
                .mov(R1, 0)
                .store32(context, SkBuff.MARK_OFFSET, R1);
        Snippets.clearTag(asm, context);
        asm.load32(R1, neighbour, DatapathMaps.NEIGHBOUR_LINK)
                .address(R2, nextHop)
                .mov(R3, NEXT_HOP_LENGTH)
                .mov(R4, 0)
                .call(BPF_FUNC_redirect_neigh)
                .exit();
    }
}
