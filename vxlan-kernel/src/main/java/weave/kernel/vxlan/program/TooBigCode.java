package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_csum_diff;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_change_tail;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;

import weave.core.fastdp.FastMtu;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.kernel.vxlan.maps.DirectWay;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code that turns a frame above a neighbour's limit into the ICMP error for it, where no
 * daemon can. It runs where the frame leaves the bridge, and returns the error by the same port.
 * IPv4 without DF gets an error too, because nothing here can fragment it.
 *
 * <pre>
 *   | Ethernet, swapped | IP, swapped | type | code | checksum | MTU | start of the packet |
 * </pre>
 */
final class TooBigCode {
    private static final int ICMP_LENGTH = 8;
    private static final int ICMP_CHECKSUM = 2;
    private static final int ICMP_MTU = 6;

    /** Enough for the ports behind any IPv4 header, and behind the usual IPv6 ones. */
    private static final int QUOTED = 96;

    /** Type and code. */
    private static final int FRAGMENTATION_NEEDED = 0x0304;

    private static final int PACKET_TOO_BIG = 0x0200;
    private static final int VERSION_6 = 0x60;

    /** Aligns the IP header on the stack. */
    private static final int PADDING = 2;

    private static final int IP = PADDING + Ethernet.HEADER_LENGTH;

    private final BpfAssembler asm;
    private final Location reply;
    private final String drop;

    private TooBigCode(DatapathWriter out, String drop) {
        this.asm = out.asm;
        this.drop = drop;
        reply = out.stack.allocate(IP + Ipv6.HEADER_LENGTH + ICMP_LENGTH + QUOTED);
    }

    /**
     * Ends the program, or jumps to {@code drop} for a frame that gets no error. Expects the
     * context in R6 and the neighbour's entry in R9.
     */
    static void assemble(DatapathWriter out, String drop) {
        TooBigCode code = new TooBigCode(out, drop);
        Label unlimited = new Label("limit has gone");
        Label ipv6 = new Label("error for IPv6");
        PathLimitCode.load(out.asm, unlimited)
                .mov(R7, R1)
                .load32(R1, R6, SkBuff.PROTOCOL_OFFSET)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV6), ipv6)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV4), "error for IPv4")
                .label(unlimited)
                .jump(drop)
                .label("error for IPv4");
        code.answerIpv4();
        out.asm.label(ipv6);
        code.answerIpv6();
    }

    private void answerIpv4() {
        int icmp = IP + Ipv4.HEADER_LENGTH_MIN;
        int quote = icmp + ICMP_LENGTH;
        int length = Ipv4.HEADER_LENGTH_MIN + ICMP_LENGTH + QUOTED;
        begin(icmp, FRAGMENTATION_NEEDED);
        asm.load(R1, reply.slice(quote + Ipv4.FRAGMENT_OFFSET, Short.BYTES))
                .jumpIf(R1, ANY_BIT_OF, network16(Ipv4.FRAGMENT_OFFSET_MASK), drop)
                .store(reply.slice(IP, 1), Snippets.VERSION_4_WITHOUT_OPTIONS)
                .store(reply.slice(IP + Ipv4.TOTAL_LENGTH_OFFSET, Short.BYTES), network16(length))
                .store(reply.slice(IP + Ipv4.TIME_TO_LIVE_OFFSET, 1), DirectWay.TTL)
                .store(reply.slice(IP + Ipv4.PROTOCOL_OFFSET, 1), Ipv4.PROTOCOL_ICMP);
        swapAddresses(quote, Ipv4.SOURCE_OFFSET, Integer.BYTES);
        checksum(IP, icmp, 0, IP + Ipv4.CHECKSUM_OFFSET);
        checksum(icmp, IP + length, 0, icmp + ICMP_CHECKSUM);
        send(length);
    }

    private void answerIpv6() {
        int icmp = IP + Ipv6.HEADER_LENGTH;
        int payload = ICMP_LENGTH + QUOTED;
        Label named = new Label("at least IPv6's minimum");
        asm.jumpIf(R7, GREATER, FastMtu.IPV6_MIN, named).mov(R7, FastMtu.IPV6_MIN).label(named);
        begin(icmp, PACKET_TOO_BIG);
        asm.store(reply.slice(IP, 1), VERSION_6)
                .store(
                        reply.slice(IP + Ipv6.PAYLOAD_LENGTH_OFFSET, Short.BYTES),
                        network16(payload))
                .store(reply.slice(IP + Ipv6.NEXT_HEADER_OFFSET, 1), Ipv6.ICMPV6)
                .store(reply.slice(IP + Ipv6.NEXT_HEADER_OFFSET + 1, 1), DirectWay.TTL);
        swapAddresses(icmp + ICMP_LENGTH, Ipv6.SOURCE_OFFSET, Ipv6.ADDRESS_LENGTH);
        int pseudoHeader = network16(payload + Ipv6.ICMPV6);
        checksum(IP + Ipv6.SOURCE_OFFSET, icmp + payload, pseudoHeader, icmp + ICMP_CHECKSUM);
        send(Ipv6.HEADER_LENGTH + payload);
    }

    /** Writes all but the IP header, which stays zero, and the checksum. R7 is the MTU. */
    private void begin(int icmp, int typeAndCode) {
        for (int at = IP; at < icmp + ICMP_LENGTH; at += Integer.BYTES) {
            asm.store(reply.slice(at, Integer.BYTES), 0);
        }
        read(Ethernet.SOURCE_OFFSET, reply.slice(PADDING, Ethernet.MAC_LENGTH));
        read(0, reply.slice(PADDING + Ethernet.SOURCE_OFFSET, Ethernet.MAC_LENGTH));
        read(Ethernet.TYPE_OFFSET, reply.slice(PADDING + Ethernet.TYPE_OFFSET, Short.BYTES));
        read(Ethernet.HEADER_LENGTH, reply.slice(icmp + ICMP_LENGTH, QUOTED));
        asm.store(reply.slice(icmp, Short.BYTES), network16(typeAndCode))
                .bigEndian16(R7)
                .store(reply.slice(icmp + ICMP_MTU, Short.BYTES), R7);
    }

    private void read(int offset, Location to) {
        asm.mov(R2, offset).loadPacketBytes(R6, to).jumpIf(R0, NOT_EQUAL, 0, drop);
    }

    private void swapAddresses(int quote, int source, int length) {
        for (int at = source; at < source + length; at += Integer.BYTES) {
            asm.load(R1, reply.slice(quote + at + length, Integer.BYTES))
                    .store(reply.slice(IP + at, Integer.BYTES), R1)
                    .load(R1, reply.slice(quote + at, Integer.BYTES))
                    .store(reply.slice(IP + at + length, Integer.BYTES), R1);
        }
    }

    private void checksum(int from, int to, int seed, int field) {
        asm.mov(R1, 0)
                .mov(R2, 0)
                .address(R3, reply.slice(from, to - from))
                .mov(R4, to - from)
                .mov(R5, seed)
                .call(BPF_FUNC_csum_diff)
                .mov32(R0, R0);
        for (int fold = 0; fold < 2; fold++) {
            asm.mov(R1, R0).shiftRight(R1, Short.SIZE).and(R0, 0xFFFF).add(R0, R1);
        }
        asm.xor(R0, 0xFFFF).store(reply.slice(field, Short.BYTES), R0);
    }

    private void send(int packetLength) {
        Location frame = reply.slice(PADDING, Ethernet.HEADER_LENGTH + packetLength);
        asm.mov(R1, R6)
                .mov(R2, frame.size())
                .mov(R3, 0)
                .call(BPF_FUNC_skb_change_tail)
                .jumpIf(R0, NOT_EQUAL, 0, drop)
                .mov(R1, R6)
                .mov(R2, 0)
                .address(R3, frame)
                .mov(R4, frame.size())
                .mov(R5, BpfConstants.BPF_F_RECOMPUTE_CSUM)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, drop);
        Snippets.clearTag(asm, R6);
        asm.store32(R6, SkBuff.MARK_OFFSET, R1)
                .load32(R1, R6, SkBuff.IFINDEX_OFFSET)
                .mov(R2, BpfConstants.BPF_F_INGRESS)
                .call(BPF_FUNC_redirect)
                .exit();
    }
}
