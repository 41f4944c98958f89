package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_get_tunnel_key;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_set_tunnel_key;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R10;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R6;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;

/**
 * The BPF code for the addresses, of either family, in {@link DatapathWriter#tunnelKey}. All of it
 * changes R0 to R5.
 */
final class TunnelAddresses {
    /** The length of a tunnel key without the local address, which older kernels do not know. */
    private static final int OLD_KEY_LENGTH = 28;

    private static final int PROBE_FRAME_LENGTH = 64;

    private TunnelAddresses() {}

    /**
     * The length of a tunnel key for this kernel. Distributions backport the longer key, and the
     * verifier accepts any length, so a program has to try it.
     *
     * @throws weave.linux.LinuxException if the kernel does not run that program
     */
    static int keyLength() {
        int length = (int) BpfTunnelKey.SIZE;
        Location key = new Location(R10, -length, length);
        BpfAssembler asm = new BpfAssembler();
        for (int at = 0; at < length; at += Integer.BYTES) {
            asm.store(key.slice(at, Integer.BYTES), 0);
        }
        asm.address(R2, key).mov(R3, length).mov(R4, 0).call(BPF_FUNC_skb_set_tunnel_key).exit();
        int type = BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
        try (BpfProgram probe = BpfProgram.load("weave_key", type, asm.assemble());
                Arena arena = Arena.ofConfined()) {
            MemorySegment frame = arena.allocate(PROBE_FRAME_LENGTH);
            return probe.testRun(frame, frame).result() == 0 ? length : OLD_KEY_LENGTH;
        }
    }

    /** The remote address in the key. An IPv4 address is its first word. */
    static Location remote(DatapathWriter out) {
        return out.tunnelKey.slice(BpfTunnelKey.REMOTE_IPV4_OFFSET, DatapathMaps.IPV6_LENGTH);
    }

    /**
     * Reads the key of the packet in R6, and loads the sender's IPv4 address or {@link
     * DatapathMaps#OVER_IPV6} into R1. IPv6 is accepted only from neighbours: a firewall that was
     * written for an IPv4 mesh may leave the port open to it.
     */
    static void receive(DatapathWriter out, int keyLength, String refused) {
        Label done = new Label("sender read");
        readKey(out, keyLength, 0)
                .load(R1, remote(out).slice(0, Integer.BYTES))
                .jumpIf(R0, EQUAL, 0, done);
        readIpv6Key(out, keyLength, refused);
        out.asm
                .loadMap(R1, out.maps.senders())
                .address(R2, remote(out))
                .call(BPF_FUNC_map_lookup_elem)
                .jumpIf(R0, EQUAL, 0, refused)
                .mov(R1, DatapathMaps.OVER_IPV6)
                .label(done);
    }

    /** Reads the key of the packet in R6; jumps unless it arrived over IPv6. */
    static void readIpv6Key(DatapathWriter out, int keyLength, String other) {
        readKey(out, keyLength, BpfConstants.BPF_F_TUNINFO_IPV6).jumpIf(R0, NOT_EQUAL, 0, other);
    }

    private static BpfAssembler readKey(DatapathWriter out, int keyLength, int flags) {
        return out.asm
                .mov(R1, R6)
                .address(R2, out.tunnelKey)
                .mov(R3, keyLength)
                .mov(R4, flags)
                .call(BPF_FUNC_skb_get_tunnel_key);
    }

    /** Jumps if the packet came from this neighbour. R1 is the result of {@link #receive}. */
    static void jumpIfFrom(DatapathWriter out, Register neighbour, String same) {
        Label other = new Label("another neighbour");
        out.asm
                .load32(R2, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .jumpIf(R1, NOT_EQUAL, R2, other)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.OVER_IPV6, same);
        findIpv6(out, neighbour, same);
        for (int at = 0; at < DatapathMaps.IPV6_LENGTH; at += Integer.BYTES) {
            out.asm
                    .load32(R1, R0, at)
                    .load(R2, remote(out).slice(at, Integer.BYTES))
                    .jumpIf(R1, NOT_EQUAL, R2, other);
        }
        out.asm.jump(same).label(other);
    }

    /**
     * Writes a neighbour's addresses into the key, and loads the flags for setting it into R4. Only
     * IPv6 gets a UDP checksum, which RFC 8200 requires.
     */
    static void write(DatapathWriter out, Register neighbour, int keyLength, String missing) {
        findIpv6(out, neighbour, missing);
        merge(out.asm, neighbour, DatapathMaps.NEIGHBOUR_IP, 0, remote(out));
        // Older kernels choose the local address by the route.
        if (keyLength > BpfTunnelKey.LOCAL_IPV4_OFFSET) {
            int length = DatapathMaps.IPV6_LENGTH;
            Location local = out.tunnelKey.slice(BpfTunnelKey.LOCAL_IPV4_OFFSET, length);
            merge(out.asm, neighbour, DatapathMaps.NEIGHBOUR_SOURCE, length, local);
        }
        int ipv4Flags = BpfConstants.BPF_F_ZERO_CSUM_TX | BpfConstants.BPF_F_DONT_FRAGMENT;
        Snippets.loadIsSet(out.asm, R4, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .mul(R4, ipv4Flags - BpfConstants.BPF_F_TUNINFO_IPV6)
                .add(R4, BpfConstants.BPF_F_TUNINFO_IPV6);
    }

    /** Writes an address without a branch: that of the other family is all zeros. */
    private static void merge(
            BpfAssembler asm, Register neighbour, int ipv4, int ipv6, Location to) {
        copyIpv6(asm, new Location(R0, ipv6, to.size()), to);
        asm.load32(R1, R0, ipv6).load32(R2, neighbour, ipv4).or(R1, R2);
        asm.store(to.slice(0, Integer.BYTES), R1);
    }

    /** Copies by 32-bit words, because the key aligns its addresses no further. */
    static void copyIpv6(BpfAssembler asm, Location from, Location to) {
        for (int at = 0; at < DatapathMaps.IPV6_LENGTH; at += Integer.BYTES) {
            asm.load(R1, from.slice(at, Integer.BYTES)).store(to.slice(at, Integer.BYTES), R1);
        }
    }

    /** Leaves the IPv6 addresses in R0. An IPv4 neighbour gets entry 0, which is all zeros. */
    private static void findIpv6(DatapathWriter out, Register neighbour, String missing) {
        Snippets.loadIsSet(out.asm, R2, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .xor(R2, 1)
                .load32(R1, neighbour, DatapathMaps.NEIGHBOUR_IPV6_INDEX)
                .mul(R1, R2);
        out.element(out.maps.ipv6(), R1, missing);
    }
}
