package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_csum_update;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_sk_assign;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_sk_lookup_udp;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_sk_release;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_pull_data;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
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
import static weave.linux.netlink.TcConstants.TC_ACT_UNSPEC;

import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Udp;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF program on the links by which VXLAN enters the host. It sees packets before the kernel's
 * VXLAN devices do, and steers those that {@link InboundProgram} would deliver to a container to
 * the plain VXLAN device, where the {@link DeliveryProgram} delivers them. This costs the kernel
 * much less than the other VXLAN device, which notes for each packet where it came from.
 *
 * <pre>
 *   Ethernet | IPv4 without options, no fragment | UDP to our port, no checksum | VXLAN | frame
 *   with a password: from a neighbour with which plaintext was agreed
 *   tunnel id names a known peer and us; macs[source] is at that peer, macs[destination] is here
 *   -> tunnel id of the plain device, source port 0, priority {@link #MARK} + source, its socket
 * </pre>
 *
 * With direct routing it first takes the packets of {@link RoutedReceiving}. All other packets go
 * on as if this program were not there. The host's packet filter sees steered packets with their
 * original addresses and destination port.
 */
final class SteeringProgram {
    /**
     * The tunnel id of the plain device. Any would do, as the packet's priority, too, says that it
     * was steered.
     */
    static final int PLAIN_ID = 1;

    /** The upper half of the priority that steered packets get. */
    static final int MARK = 0x5756_0000;

    private static final int FRAGMENT = 0x3FFF;
    private static final int RESERVED = 0xFF;

    /** Offsets of headers and fields from the beginning of the packet. */
    private static final int IP = Ethernet.HEADER_LENGTH;

    private static final int IP_FRAGMENT = IP + Ipv4.FRAGMENT_OFFSET;
    private static final int IP_PROTOCOL = IP + Ipv4.PROTOCOL_OFFSET;
    private static final int IP_SOURCE = IP + Ipv4.SOURCE_OFFSET;
    private static final int IP_DESTINATION = IP + Ipv4.DESTINATION_OFFSET;
    private static final int UDP = IP + Ipv4.HEADER_LENGTH_MIN;
    private static final int UDP_DESTINATION = UDP + 2;
    private static final int UDP_CHECKSUM = UDP + Udp.CHECKSUM_OFFSET;
    private static final int VXLAN = UDP + Udp.HEADER_LENGTH;
    private static final int VNI = VXLAN + VxlanLayout.VNI_OFFSET;
    private static final int FRAME = VXLAN + VxlanLayout.HEADER_LENGTH;

    /** The length of all headers, the inner Ethernet header included. */
    private static final int HEADERS_LENGTH = FRAME + Ethernet.HEADER_LENGTH;

    /** The length of {@code struct bpf_sock_tuple} for IPv4. */
    private static final int TUPLE_LENGTH = 12;

    private static final int BPF_F_CURRENT_NETNS = -1;

    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final DatapathMaps maps;
    private final int udpPort;

    private SteeringProgram(DatapathMaps maps, int udpPort) {
        this.out = new DatapathWriter(maps);
        this.asm = out.asm;
        this.maps = maps;
        this.udpPort = udpPort;
    }

    /**
     * @param udpPort the port on which we receive VXLAN
     */
    static BpfCode assemble(DatapathMaps maps, LifeSign daemon, GuardCall guard, int udpPort) {
        SteeringProgram program = new SteeringProgram(maps, udpPort);
        program.requireIpv4();
        InboundProgram.assembleRouted(program.out, daemon, guard, udpPort);
        program.recognise();
        program.decide();
        program.steer();
        return program.asm.label("next").mov(R0, TC_ACT_UNSPEC).exit().assemble();
    }

    /** Puts the context into R6. */
    private void requireIpv4() {
        asm.mov(R6, R1)
                // A packet for another host or in a VLAN is not for us.
                .load32(R1, R6, SkBuff.PKT_TYPE_OFFSET)
                .jumpIf(R1, NOT_EQUAL, Snippets.PACKET_HOST, "next")
                .load32(R1, R6, SkBuff.VLAN_PRESENT_OFFSET)
                .jumpIf(R1, NOT_EQUAL, 0, "next")
                .load32(R1, R6, SkBuff.PROTOCOL_OFFSET)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV4), "next");
    }

    /**
     * Passes on packets that are not VXLAN for our port. For the others, R9 is then the packet,
     * with all its headers.
     */
    private void recognise() {
        packet(VXLAN, "next");
        asm.load8(R1, R9, IP)
                .jumpIf(R1, NOT_EQUAL, Snippets.VERSION_4_WITHOUT_OPTIONS, "next")
                .load8(R1, R9, IP_PROTOCOL)
                .jumpIf(R1, NOT_EQUAL, Ipv4.PROTOCOL_UDP, "next")
                .load16(R1, R9, UDP_DESTINATION)
                .jumpIf(R1, NOT_EQUAL, network16(udpPort), "next")
                .load16(R1, R9, IP_FRAGMENT)
                .jumpIf(R1, ANY_BIT_OF, network16(FRAGMENT), "next")
                // If the sender has made a checksum, it would have to be changed, too.
                .load16(R1, R9, UDP_CHECKSUM)
                .jumpIf(R1, NOT_EQUAL, 0, "next");
        packet(HEADERS_LENGTH, "pull");
        asm.jump("whole")
                .label("pull")
                .mov(R1, R6)
                .mov(R2, HEADERS_LENGTH)
                .call(BPF_FUNC_skb_pull_data)
                .jumpIf(R0, NOT_EQUAL, 0, "next");
        packet(HEADERS_LENGTH, "next");
        asm.label("whole");
        TaggedEcn.jumpIfNeeded(asm, R9, IP, FRAME, "next");
    }

    private void packet(int length, String shorter) {
        Snippets.packet(asm, R6, R9, length, shorter);
    }

    /**
     * Passes on frames that are not for a container here. For the others, R8 is then the short id
     * of the source.
     */
    private void decide() {
        SenderCheck.requirePlaintext(out, R9, IP_SOURCE, "next");
        asm.load32(R1, R9, VXLAN)
                .jumpIf32(R1, NOT_EQUAL, network32(VxlanLayout.FLAG_VNI), "next")
                .load32(R7, R9, VNI)
                .bigEndian32(R7)
                .jumpIf(R7, ANY_BIT_OF, RESERVED, "next")
                .shiftRight(R7, VxlanLayout.VNI_SHIFT)
                .mov(R8, R7)
                .and(R8, VxlanLayout.SHORT_ID_MASK)
                .shiftRight(R7, VxlanLayout.SHORT_ID_BITS)
                .loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.SELF)
                .jumpIf(R1, NOT_EQUAL, R7, "next")
                .jumpIf(R1, EQUAL, R8, "next");
        out.element(maps.peers(), R8, "next");
        asm.load32(R1, R0, DatapathMaps.PEER_KNOWN)
                .jumpIf(R1, EQUAL, 0, "next")
                .jumpIf(R1, ANY_BIT_OF, DatapathMaps.NOT_STEERED, "trial only");
        asm.mov(R7, R9).add(R7, FRAME);
        Snippets.sourceMac(asm, R7, R7);
        out.findMac(R7, "unknown source");
        asm.load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.REMOTE, "next")
                .load32(R1, R0, DatapathMaps.MAC_TARGET)
                .jumpIf(R1, NOT_EQUAL, R8, "next");
        asm.mov(R7, R9).add(R7, FRAME);
        Snippets.destinationMac(asm, R7, R7);
        asm.jumpIf(R7, ANY_BIT_OF, Snippets.MULTICAST, "next");
        out.findMac(R7, "next");
        asm.load32(R1, R0, DatapathMaps.MAC_KIND)
                .jumpIf(R1, EQUAL, DatapathMaps.LOCAL_PEER, "here")
                .jumpIf(R1, EQUAL, DatapathMaps.LOCAL_GUARDED, "here")
                .jumpIf(R1, EQUAL, DatapathMaps.LOCAL_PORT, "here")
                .jump("next")
                .label("unknown source");
        // A probe tests the path of container frames.
        ProbeCode.recognise(out, FRAME, "next");
        ProbeCode.loadPath(out, R1);
        asm.jumpIf(R1, EQUAL, ProbeFrame.PLAIN_PATH, "next").jump("here").label("trial only");
        ProbeCode.recognise(out, FRAME, "next");
        ProbeCode.loadPath(out, R1);
        asm.jumpIf(R1, NOT_EQUAL, ProbeFrame.BYPASS_PATH, "next").label("here");
    }

    /**
     * Rewrites the packet and gives it to the plain device. If any step fails once the packet is
     * changed, {@link InboundProgram} can still handle it.
     */
    private void steer() {
        findSocket();
        rewrite();
        asm.or(R8, MARK)
                .store32(R6, SkBuff.PRIORITY_OFFSET, R8)
                .mov(R1, R6)
                .mov(R2, R7)
                .mov(R3, 0)
                .call(BPF_FUNC_sk_assign)
                .mov(R1, R7)
                .call(BPF_FUNC_sk_release);
    }

    /** Looks up the socket of the plain device and puts it into R7. */
    private void findSocket() {
        Location tuple = out.stack.allocate(TUPLE_LENGTH);
        asm.loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.PLAIN_PORT)
                .jumpIf(R1, EQUAL, 0, "next")
                .bigEndian16(R1)
                .store(tuple.slice(10, Short.BYTES), R1)
                .load32(R1, R9, IP_SOURCE)
                .store(tuple.slice(0, Integer.BYTES), R1)
                .load32(R1, R9, IP_DESTINATION)
                .store(tuple.slice(4, Integer.BYTES), R1)
                .load16(R1, R9, UDP)
                .store(tuple.slice(8, Short.BYTES), R1)
                .mov(R1, R6)
                .address(R2, tuple)
                .mov(R3, TUPLE_LENGTH)
                .mov(R4, BPF_F_CURRENT_NETNS)
                .mov(R5, 0)
                .call(BPF_FUNC_sk_lookup_udp)
                .jumpIf(R0, EQUAL, 0, "next")
                .mov(R7, R0);
    }

    /**
     * Sets the source port and the tunnel id, and corrects the checksum that the NIC has computed.
     * Without GRO each segment passes here, so it writes directly instead of by a helper.
     */
    private void rewrite() {
        int plainId = network32(PLAIN_ID << VxlanLayout.VNI_SHIFT);
        // In one's complement, the change is the new words plus the inverted old ones.
        asm.load16(R2, R9, UDP).xor(R2, 0xFFFF);
        for (int half = 0; half < Integer.BYTES; half += Short.BYTES) {
            asm.load16(R3, R9, VNI + half).xor(R3, 0xFFFF).add(R2, R3);
        }
        asm.add(R2, plainId)
                // If the host has a NAT table, the kernel takes the socket away from a packet whose
                // source port is not the one that the socket is connected to, which is 0.
                .store16(R9, UDP, 0)
                .store32(R9, VNI, plainId)
                .mov(R1, R6)
                .call(BPF_FUNC_csum_update);
    }
}
