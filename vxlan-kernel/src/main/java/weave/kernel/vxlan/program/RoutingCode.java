package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;

import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Udp;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * BPF code that {@link RoutedSending} and {@link RoutedReceiving} share. It expects the context in
 * R6 and the packet in R7.
 */
final class RoutingCode {
    private static final int IP = Ethernet.HEADER_LENGTH;
    static final int SOURCE = IP + Ipv4.SOURCE_OFFSET;
    static final int DESTINATION = IP + Ipv4.DESTINATION_OFFSET;
    private static final int DESTINATION_PORT = IP + Ipv4.HEADER_LENGTH_MIN + Short.BYTES;

    /** Ethernet, IPv4 and UDP; no TCP or ICMP packet is shorter. */
    static final int HEADERS_LENGTH = IP + Ipv4.HEADER_LENGTH_MIN + Udp.HEADER_LENGTH;

    private RoutingCode() {}

    /** Loads the packet into R7, or jumps if its headers are not linear. Changes R2 and R3. */
    static void loadPacket(BpfAssembler asm, String shorter) {
        Snippets.packet(asm, R6, R7, HEADERS_LENGTH, shorter);
    }

    /**
     * Jumps for IPv4 packets that stay in VXLAN, because networks often drop or reassemble them:
     * options, fragments, and protocols other than TCP, UDP and ICMP. Changes R1.
     */
    static void requireRoutable(BpfAssembler asm, String other) {
        Label routable = new Label("routable");
        asm.load16(R1, R7, Ethernet.TYPE_OFFSET)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV4), other)
                .load8(R1, R7, IP)
                .jumpIf(R1, NOT_EQUAL, Snippets.VERSION_4_WITHOUT_OPTIONS, other)
                .load16(R1, R7, IP + Ipv4.FRAGMENT_OFFSET)
                .jumpIf(R1, ANY_BIT_OF, network16(Ipv4.FLAG_MF | Ipv4.FRAGMENT_OFFSET_MASK), other)
                .load8(R1, R7, IP + Ipv4.PROTOCOL_OFFSET)
                .jumpIf(R1, EQUAL, Ipv4.PROTOCOL_TCP, routable)
                .jumpIf(R1, EQUAL, Ipv4.PROTOCOL_UDP, routable)
                .jumpIf(R1, NOT_EQUAL, Ipv4.PROTOCOL_ICMP, other)
                .label(routable);
    }

    /** Jumps for UDP to the port of a {@link RoutedProbe}. Changes R1. */
    static void jumpIfProbePort(BpfAssembler asm, String probe) {
        Label other = new Label("not UDP");
        asm.load8(R1, R7, IP + Ipv4.PROTOCOL_OFFSET)
                .jumpIf(R1, NOT_EQUAL, Ipv4.PROTOCOL_UDP, other)
                .load16(R1, R7, DESTINATION_PORT)
                .jumpIf(R1, EQUAL, network16(RoutedProbe.PORT), probe)
                .label(other);
    }

    /** Loads into R0 the binding of the packet's address at this offset, on the host in R1. */
    static void findBinding(DatapathWriter out, RoutingMaps maps, int offset, String unknown) {
        try (StackAllocator.Scope _ = out.stack.scope()) {
            Location key = out.stack.allocate(RoutingMaps.KEY_LENGTH);
            Location prefix = key.slice(RoutingMaps.KEY_MAPPED_PREFIX, Integer.BYTES);
            out.asm
                    .store(key.slice(0, Long.BYTES), R1)
                    .store(key.slice(RoutingMaps.KEY_ADDRESS, Long.BYTES), 0)
                    .store(prefix, network32(RoutingMaps.MAPPED_PREFIX))
                    .load32(R1, R7, offset)
                    .store(key.slice(RoutingMaps.KEY_IPV4, Integer.BYTES), R1)
                    .loadMap(R1, maps.bindings())
                    .address(R2, key)
                    .call(BPF_FUNC_map_lookup_elem)
                    .jumpIf(R0, EQUAL, 0, unknown);
        }
    }

    /** Stores the destination MAC in R1 and the source MAC in R2 as a header. Changes R1 to R3. */
    static void storeMacs(BpfAssembler asm, Location header) {
        asm.mov(R3, R2)
                .shiftLeft(R3, Ethernet.MAC_LENGTH * Byte.SIZE)
                .or(R1, R3)
                .store(header.slice(0, Long.BYTES), R1)
                .shiftRight(R2, Short.SIZE)
                .store(header.slice(Long.BYTES, Integer.BYTES), R2);
    }

    /** Counts the packet in {@link RoutingMaps#traffic}. Changes R0 to R5. */
    static void count(DatapathWriter out, RoutingMaps maps, int framesOffset) {
        out.asm.mov(R1, 0);
        out.count(maps.traffic(), R1, framesOffset, "routed and counted");
    }
}
