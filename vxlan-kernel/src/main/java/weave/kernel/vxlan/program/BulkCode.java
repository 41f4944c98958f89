package weave.kernel.vxlan.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.core.bulk.BulkTable;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code that counts the ESP traffic in the {@link BulkTable}, and diverts moved flows. For
 * an unencrypted neighbour it costs two instructions. It expects the context in R6, the
 * destination's short id in R8 and the next hop's entry in R9, and changes R0 to R5.
 */
final class BulkCode {
    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final Location headers;
    private final Label inEsp = new Label("stays in ESP");
    private final Label hashed = new Label("flow hashed");

    private BulkCode(DatapathWriter out) {
        this.out = out;
        asm = out.asm;
        headers = out.stack.allocate(Ipv6.HEADER_LENGTH + Long.BYTES);
    }

    /**
     * Jumps for a frame of a moved flow.
     *
     * @param isLast whether user space is next. A moved frame passes two programs, and only the
     *     last one counts it
     */
    static void divert(DatapathWriter out, String moved, boolean isLast) {
        BulkCode code = new BulkCode(out);
        Label done = new Label("not moved");
        code.asm.load32(R1, R9, DatapathMaps.NEIGHBOUR_MARK).jumpIf(R1, EQUAL, 0, done);
        code.requireLease();
        code.hash();
        code.findSlot(moved, isLast);
        code.asm.label(code.inEsp);
        code.loadPeer();
        code.count();
        code.asm.label(done);
    }

    /** Loads the address of the destination's entry into R1. Changes R2. */
    private void loadPeer() {
        asm.mov(R2, R8)
                .and(R2, VxlanLayout.SHORT_ID_MASK)
                .mul(R2, BulkTable.ENTRY_LENGTH)
                .loadMapValue(R1, out.maps.bulk(), 0)
                .add(R1, R2);
    }

    /** Adds the frame's length to the entry in R1. */
    private void count() {
        asm.load32(R2, R6, SkBuff.LEN_OFFSET).atomicAdd64(R1, BulkTable.BYTES, R2);
    }

    private void requireLease() {
        loadPeer();
        asm.load64(R1, R1, 0).jumpIf(R1, EQUAL, 0, inEsp).call(out.maps.clock());
        loadPeer();
        asm.load64(R1, R1, 0).jumpIf(R0, GREATER, R1, inEsp);
    }

    /** Leaves the result of {@link BulkTable#tag} in R0. */
    private void hash() {
        Label ipv6 = new Label("IPv6 flow");
        asm.load32(R1, R6, SkBuff.PROTOCOL_OFFSET)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV6), ipv6)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_IPV4), inEsp);
        hashHeader(Ipv4.HEADER_LENGTH_MIN, Ipv4.SOURCE_OFFSET, Ipv4.PROTOCOL_OFFSET);
        asm.load(R2, headers.slice(0, 1))
                .and(R2, 0xF)
                .jumpIf(R2, NOT_EQUAL, Ipv4.HEADER_LENGTH_MIN / Integer.BYTES, hashed)
                .load(R2, headers.slice(Ipv4.FRAGMENT_OFFSET, Short.BYTES))
                .jumpIf(
                        R2,
                        ANY_BIT_OF,
                        network16(Ipv4.FLAG_MF | Ipv4.FRAGMENT_OFFSET_MASK),
                        hashed);
        hashPorts(Ipv4.HEADER_LENGTH_MIN);
        asm.jump(hashed).label(ipv6);
        hashHeader(Ipv6.HEADER_LENGTH, Ipv6.SOURCE_OFFSET, Ipv6.NEXT_HEADER_OFFSET);
        hashPorts(Ipv6.HEADER_LENGTH);
        asm.label(hashed).and(R0, BulkTable.HASH_MASK).or(R0, BulkTable.CLAIMED).or(R0, R8);
    }

    /** Leaves the hash in R0, the protocol in R1 and the multiplier in R3. */
    private void hashHeader(int length, int addresses, int protocol) {
        asm.mov(R2, Ethernet.HEADER_LENGTH)
                .loadPacketBytes(R6, headers.slice(0, length + BulkTable.PORTS_LENGTH))
                .jumpIf(R0, NOT_EQUAL, 0, inEsp)
                .mov(R0, R8)
                .loadImmediate64(R3, BulkTable.MULTIPLIER);
        for (int at = addresses; at < length; at += Integer.BYTES) {
            mix(headers.slice(at, Integer.BYTES));
        }
        mix(headers.slice(protocol, 1));
    }

    private void hashPorts(int offset) {
        Label hasPorts = new Label("TCP or UDP");
        asm.jumpIf(R1, EQUAL, Ipv4.PROTOCOL_TCP, hasPorts)
                .jumpIf(R1, NOT_EQUAL, Ipv4.PROTOCOL_UDP, hashed)
                .label(hasPorts);
        mix(headers.slice(offset, BulkTable.PORTS_LENGTH));
    }

    private void mix(Location word) {
        asm.load(R1, word).add(R0, R1).mul(R0, R3);
    }

    /** Claims the slot of the tag in R0, and counts there. Continues if the flow is not moved. */
    private void findSlot(String moved, boolean isLast) {
        Label notMoved = new Label("slot holds no moved flow");
        Label held = new Label("slot held");
        asm.mov(R2, R0)
                .shiftRight(R2, BulkTable.SLOT_SHIFT)
                .mul(R2, BulkTable.ENTRY_LENGTH)
                .loadMapValue(R1, out.maps.bulk(), BulkTable.FLOWS)
                .add(R1, R2)
                .load64(R3, R1, 0)
                .mov(R2, R0)
                .or(R2, BulkTable.MOVED)
                .jumpIf(R3, NOT_EQUAL, R2, notMoved);
        if (isLast) {
            count();
        }
        asm.jump(moved)
                .label(notMoved)
                .jumpIf(R3, EQUAL, R0, held)
                .jumpIf(R3, NOT_EQUAL, 0, inEsp)
                .load32(R2, R6, SkBuff.LEN_OFFSET)
                .jumpIf(R2, LESS, BulkTable.CLAIMING_LENGTH, inEsp)
                .store64(R1, 0, R0)
                .label(held);
        count();
    }
}
