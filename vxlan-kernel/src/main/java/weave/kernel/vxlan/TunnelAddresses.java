package weave.kernel.vxlan;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_get_tunnel_key;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R10;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R6;

import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfTunnelKey;
import weave.linux.bpf.Label;
import weave.linux.bpf.Register;

/**
 * The BPF code for the addresses, of either family, in the key at {@link Snippets#TUNNEL_KEY}. All
 * of it changes R0 to R5.
 */
final class TunnelAddresses {
    /** The place of the remote address on the stack. Both families share it. */
    static final int REMOTE = Snippets.TUNNEL_KEY + BpfTunnelKey.REMOTE_IPV4_OFFSET;

    private static final int LOCAL = Snippets.TUNNEL_KEY + BpfTunnelKey.LOCAL_IPV4_OFFSET;

    /**
     * The length of a tunnel key without the local address, which kernels before 6.0 do not know.
     */
    private static final int OLD_KEY_LENGTH = 28;

    private TunnelAddresses() {}

    /** The length of a tunnel key for this kernel. */
    static int keyLength() {
        String major = System.getProperty("os.version").split("[.]")[0];
        return Integer.parseInt(major) >= 6 ? (int) BpfTunnelKey.SIZE : OLD_KEY_LENGTH;
    }

    /**
     * Reads the key of the packet in R6, and loads the sender's IPv4 address or {@link
     * DatapathMaps#OVER_IPV6} into R1. IPv6 is accepted only from neighbours: a firewall that was
     * written for an IPv4 mesh may leave the port open to it.
     */
    static void receive(BpfAssembler asm, DatapathMaps maps, int keyLength, String refused) {
        Label done = new Label("sender read");
        readKey(asm, keyLength, 0).load32(R1, R10, REMOTE).jumpIf(R0, EQUAL, 0, done);
        readIpv6Key(asm, keyLength, refused);
        asm.loadMap(R1, maps.senders())
                .mov(R2, R10)
                .add(R2, REMOTE)
                .call(BPF_FUNC_map_lookup_elem)
                .jumpIf(R0, EQUAL, 0, refused)
                .mov(R1, DatapathMaps.OVER_IPV6)
                .label(done);
    }

    /** Reads the key of the packet in R6; jumps unless it arrived over IPv6. */
    static void readIpv6Key(BpfAssembler asm, int keyLength, String other) {
        readKey(asm, keyLength, BpfConstants.BPF_F_TUNINFO_IPV6).jumpIf(R0, NOT_EQUAL, 0, other);
    }

    private static BpfAssembler readKey(BpfAssembler asm, int keyLength, int flags) {
        return asm.mov(R1, R6)
                .mov(R2, R10)
                .add(R2, Snippets.TUNNEL_KEY)
                .mov(R3, keyLength)
                .mov(R4, flags)
                .call(BPF_FUNC_skb_get_tunnel_key);
    }

    /** Jumps if the packet came from this neighbour. R1 is the result of {@link #receive}. */
    static void jumpIfFrom(BpfAssembler asm, DatapathMaps maps, Register neighbour, String same) {
        Label other = new Label("another neighbour");
        asm.load32(R2, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .jumpIf(R1, NOT_EQUAL, R2, other)
                .jumpIf(R1, NOT_EQUAL, DatapathMaps.OVER_IPV6, same);
        findIpv6(asm, maps, neighbour, same);
        for (int at = 0; at < DatapathMaps.IPV6_LENGTH; at += Integer.BYTES) {
            asm.load32(R1, R0, at).load32(R2, R10, REMOTE + at).jumpIf(R1, NOT_EQUAL, R2, other);
        }
        asm.jump(same).label(other);
    }

    /**
     * Writes a neighbour's addresses into the key, and loads the flags for setting it into R4. Only
     * IPv6 gets a UDP checksum, which RFC 8200 requires.
     */
    static void write(
            BpfAssembler asm,
            DatapathMaps maps,
            Register neighbour,
            int keyLength,
            String missing) {
        findIpv6(asm, maps, neighbour, missing);
        merge(asm, neighbour, DatapathMaps.NEIGHBOUR_IP, 0, REMOTE);
        // Older kernels choose the local address by the route.
        if (keyLength > BpfTunnelKey.LOCAL_IPV4_OFFSET) {
            merge(asm, neighbour, DatapathMaps.NEIGHBOUR_SOURCE, DatapathMaps.IPV6_LENGTH, LOCAL);
        }
        int ipv4Flags = BpfConstants.BPF_F_ZERO_CSUM_TX | BpfConstants.BPF_F_DONT_FRAGMENT;
        Snippets.loadIsSet(asm, R4, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .mul(R4, ipv4Flags - BpfConstants.BPF_F_TUNINFO_IPV6)
                .add(R4, BpfConstants.BPF_F_TUNINFO_IPV6);
    }

    /** Writes an address without a branch: that of the other family is all zeros. */
    private static void merge(BpfAssembler asm, Register neighbour, int ipv4, int ipv6, int to) {
        copyIpv6(asm, R0, ipv6, R10, to);
        asm.load32(R1, R0, ipv6).load32(R2, neighbour, ipv4).or(R1, R2).store32(R10, to, R1);
    }

    /** Copies by 32-bit words, because the key aligns its addresses no further. */
    static void copyIpv6(BpfAssembler asm, Register source, int from, Register target, int to) {
        for (int at = 0; at < DatapathMaps.IPV6_LENGTH; at += Integer.BYTES) {
            asm.load32(R1, source, from + at).store32(target, to + at, R1);
        }
    }

    /** Leaves the IPv6 addresses in R0. An IPv4 neighbour gets entry 0, which is all zeros. */
    private static void findIpv6(
            BpfAssembler asm, DatapathMaps maps, Register neighbour, String missing) {
        Snippets.loadIsSet(asm, R2, neighbour, DatapathMaps.NEIGHBOUR_IP)
                .xor(R2, 1)
                .load32(R1, neighbour, DatapathMaps.NEIGHBOUR_IPV6_INDEX)
                .mul(R1, R2);
        Snippets.element(asm, maps.ipv6(), R1, missing);
    }
}
