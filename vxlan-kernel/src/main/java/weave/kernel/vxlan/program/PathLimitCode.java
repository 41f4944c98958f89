package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_l4_csum_replace;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R9;

import weave.core.fastdp.KernelDatapath;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.Tcp;
import weave.core.frame.Udp;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code that enforces a neighbour's limit: it diverts longer frames, and clamps the MSS of
 * TCP connections. For a neighbour without a limit it costs three instructions. It expects the
 * context in R6 and the neighbour's entry in R9, and changes R0 to R5.
 */
final class PathLimitCode {
    private static final int IP = Ethernet.HEADER_LENGTH;

    /** Enough of an IP header for its protocol, and of a TCP header for its flags. */
    private static final int PREFIX_LENGTH = 16;

    private static final int DATA_OFFSET_OFFSET = 12;

    /** Every common stack sends the MSS first; the others get an ICMP error. */
    private static final int OPTIONS_MAX = 8;

    private final BpfAssembler asm;
    private final Location header;
    private final Location limit;
    private final Location transport;
    private final Location ipLength;
    private final Location option;
    private final Location optionsEnd;
    private final Label done = new Label("within the limit");

    private PathLimitCode(DatapathWriter out) {
        asm = out.asm;
        header = out.stack.allocate(PREFIX_LENGTH);
        limit = out.stack.allocate(Integer.BYTES);
        transport = out.stack.allocate(Integer.BYTES);
        ipLength = out.stack.allocate(Integer.BYTES);
        option = out.stack.allocate(Integer.BYTES);
        optionsEnd = out.stack.allocate(Integer.BYTES);
    }

    /** Jumps if the frame, or one segment of a GSO frame, exceeds the limit. */
    static void enforce(DatapathWriter out, String tooBig) {
        PathLimitCode code = new PathLimitCode(out);
        Label other = new Label("not TCP");
        load(code.asm, code.done).store(code.limit, R1);
        code.findTcp(other);
        code.asm.load(R0, code.optionsEnd);
        code.jumpIfLonger(tooBig);
        code.clampMss();
        code.asm.jump(code.done).label(other).load(R0, code.transport).add(R0, Udp.HEADER_LENGTH);
        code.jumpIfLonger(tooBig);
        code.asm.label(code.done);
    }

    /** Loads the longest IP packet into R1, less the frame's VLAN tag. Changes R2. */
    static BpfAssembler load(BpfAssembler asm, Label unlimited) {
        return asm.load32(R1, R9, DatapathMaps.NEIGHBOUR_PORT)
                .shiftRight(R1, DatapathMaps.NEIGHBOUR_LIMIT_SHIFT)
                .jumpIf(R1, EQUAL, KernelDatapath.NO_LIMIT, unlimited)
                .load32(R2, R6, SkBuff.VLAN_PRESENT_OFFSET)
                .mul(R2, Ethernet.VLAN_TAG_LENGTH)
                .sub(R1, R2);
    }

    /** Sets {@link #transport} for every frame; for TCP also the rest, and reads its header. */
    private void findTcp(Label other) {
        Label ipv6 = new Label("not IPv4");
        Label parsed = new Label("IP header parsed");
        asm.store(transport, IP + Ipv6.HEADER_LENGTH).mov(R2, IP);
        read(header, done);
        asm.load32(R1, R6, SkBuff.PROTOCOL_OFFSET)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV4), ipv6)
                .store(ipLength, Ipv4.HEADER_LENGTH_MIN)
                .load(R2, header.slice(0, 1))
                .and(R2, 0xF)
                .mul(R2, Integer.BYTES)
                .add(R2, IP)
                .store(transport, R2)
                .load(R1, header.slice(Ipv4.FRAGMENT_OFFSET, Short.BYTES))
                .jumpIf(R1, ANY_BIT_OF, network16(Ipv4.FRAGMENT_OFFSET_MASK), other)
                .load(R1, header.slice(Ipv4.PROTOCOL_OFFSET, 1))
                .jump(parsed)
                .label(ipv6)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV6), other)
                .store(ipLength, Ipv6.HEADER_LENGTH)
                .load(R1, header.slice(Ipv6.NEXT_HEADER_OFFSET, 1))
                .label(parsed)
                .jumpIf(R1, NOT_EQUAL, Ipv4.PROTOCOL_TCP, other)
                .load(R2, transport);
        read(header, other);
        asm.load(R1, header.slice(DATA_OFFSET_OFFSET, 1))
                .shiftRight(R1, 4)
                .mul(R1, Integer.BYTES)
                .load(R2, transport)
                .add(R1, R2)
                .store(optionsEnd, R1);
    }

    /** R0 is the length of the headers that each segment repeats, with the Ethernet header. */
    private void jumpIfLonger(String tooBig) {
        Label measured = new Label("length on the wire");
        asm.load32(R2, R6, SkBuff.LEN_OFFSET)
                .load32(R1, R6, SkBuff.GSO_SIZE_OFFSET)
                .jumpIf(R1, EQUAL, 0, measured)
                .mov(R2, R0)
                .add(R2, R1)
                .label(measured)
                .load(R1, limit)
                .add(R1, IP)
                .jumpIf(R2, GREATER, R1, tooBig);
    }

    private void clampMss() {
        Label found = new Label("MSS option");
        Location bytes = header.slice(0, Tcp.OPTION_MSS_LENGTH);
        asm.load(R1, header.slice(Tcp.FLAGS_OFFSET, 1))
                .and(R1, Tcp.FLAG_SYN)
                .jumpIf(R1, EQUAL, 0, done)
                .load(R2, transport)
                .add(R2, Tcp.HEADER_LENGTH_MIN);
        for (int i = 0; i < OPTIONS_MAX; i++) {
            Label next = new Label("next option");
            asm.store(option, R2)
                    .load(R1, optionsEnd)
                    .sub(R1, Tcp.OPTION_MSS_LENGTH)
                    .jumpIf(R2, GREATER, R1, done);
            read(bytes, done);
            asm.load(R1, bytes.slice(0, Short.BYTES))
                    .jumpIf(
                            R1,
                            EQUAL,
                            network16(Tcp.OPTION_MSS << Byte.SIZE | Tcp.OPTION_MSS_LENGTH),
                            found)
                    .load(R1, bytes.slice(0, 1))
                    .jumpIf(R1, EQUAL, Tcp.OPTION_END, done)
                    .jumpIf(R1, EQUAL, Tcp.OPTION_NOP, next)
                    .load(R1, bytes.slice(1, 1))
                    .label(next)
                    .load(R2, option)
                    .add(R2, R1);
        }
        asm.jump(done).label(found);
        lower(bytes.slice(Short.BYTES, Short.BYTES), bytes.slice(0, Short.BYTES));
    }

    private void lower(Location present, Location lowered) {
        Label even = new Label("in the checksum's byte order");
        asm.load(R1, limit)
                .load(R2, ipLength)
                .sub(R1, R2)
                .sub(R1, Tcp.HEADER_LENGTH_MIN)
                .load(R2, present)
                .bigEndian16(R2)
                .jumpIf(R2, LESS_OR_EQUAL, R1, done)
                .bigEndian16(R1)
                .store(lowered, R1)
                .mov(R1, R6)
                .load(R2, option)
                .add(R2, Short.BYTES)
                .address(R3, lowered)
                .mov(R4, Short.BYTES)
                .mov(R5, 0)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, done)
                .load(R3, present)
                .load(R4, lowered)
                .load(R1, option)
                .and(R1, 1)
                .jumpIf(R1, EQUAL, 0, even);
        swapBytes(R3);
        swapBytes(R4);
        // The helper leaves a checksum alone that the NIC is yet to compute.
        asm.label(even)
                .mov(R1, R6)
                .load(R2, transport)
                .add(R2, Tcp.CHECKSUM_OFFSET)
                .mov(R5, Short.BYTES)
                .call(BPF_FUNC_l4_csum_replace);
    }

    /** One of the two conversions swaps, whatever the host's byte order. */
    private void swapBytes(Register value) {
        asm.bigEndian16(value).littleEndian16(value);
    }

    /** Copies from the frame's offset in R2. */
    private void read(Location to, Label truncated) {
        asm.loadPacketBytes(R6, to).jumpIf(R0, NOT_EQUAL, 0, truncated);
    }
}
