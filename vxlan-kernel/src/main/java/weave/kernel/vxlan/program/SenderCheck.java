package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_map_lookup_elem;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R9;

import weave.core.fastdp.EspKernel;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.Register;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code by which a host with a password accepts VXLAN only from its neighbours: decrypted,
 * or unencrypted where that was agreed. It needs no firewall rule to drop the rest: a packet counts
 * as decrypted only with the mark that its security association sets.
 *
 * <p>Writes nothing without a password. Expects the context in R6, and changes R0 to R5.
 */
final class SenderCheck {
    private SenderCheck() {}

    /**
     * For a packet at a VXLAN device, whose tunnel key has been read. A heartbeat may come from an
     * unknown address: it proves its connection by the UID, and announces a neighbour's new
     * address. Changes R9.
     *
     * @param savedIp the result of {@link TunnelAddresses#receive}
     */
    static void verify(DatapathWriter out, Location savedIp, String heartbeat, String refused) {
        if (out.maps.admitted().isEmpty()) {
            return;
        }
        BpfAssembler asm = out.asm;
        Location key = out.stack.allocate(DatapathMaps.IPV6_LENGTH);
        Label ipv6 = new Label("IPv6 sender");
        Label keyed = new Label("sender keyed");
        Label unknown = new Label("unknown sender");
        Label admitted = new Label("sender admitted");
        asm.load(R1, savedIp).jumpIf(R1, EQUAL, DatapathMaps.OVER_IPV6, ipv6);
        ipv4Key(asm.bigEndian32(R1), key);
        asm.jump(keyed).label(ipv6);
        TunnelAddresses.copyIpv6(asm, TunnelAddresses.remote(out), key);
        lookUp(asm.label(keyed), out.maps.admitted().get(), key).jumpIf(R0, EQUAL, 0, unknown);
        asm.load32(R2, R0, 0)
                .load32(R1, R6, SkBuff.MARK_OFFSET)
                .jumpIf(R1, ANY_BIT_OF, EspKernel.MARK, admitted)
                .jumpIf(R2, EQUAL, DatapathMaps.IN_PLAINTEXT, admitted)
                .jump(refused)
                .label(unknown);
        requireHeartbeat(asm, refused);
        // The frame may hold VXLAN itself, which must not count as decrypted or be encrypted.
        asm.jump(heartbeat)
                .label(admitted)
                .and(R1, ~EspKernel.MARK)
                .store32(R6, SkBuff.MARK_OFFSET, R1);
    }

    /** Jumps unless the IPv4 address at an offset of the packet may send plaintext. */
    static void requirePlaintext(DatapathWriter out, Register packet, int offset, String other) {
        if (out.maps.admitted().isPresent()) {
            Location key = out.stack.allocate(DatapathMaps.IPV6_LENGTH);
            ipv4Key(out.asm.load32(R1, packet, offset), key);
            lookUp(out.asm, out.maps.admitted().get(), key)
                    .jumpIf(R0, EQUAL, 0, other)
                    .load32(R1, R0, 0)
                    .jumpIf(R1, NOT_EQUAL, DatapathMaps.IN_PLAINTEXT, other);
        }
    }

    /** User space would put a VLAN tag back into the header, and forward the frame. */
    private static void requireHeartbeat(BpfAssembler asm, String other) {
        asm.load32(R1, R6, SkBuff.VLAN_PRESENT_OFFSET).jumpIf(R1, NOT_EQUAL, 0, other);
        Snippets.ethernet(asm, R6, R9, other);
        Snippets.jumpUnlessZeroHeader(asm, R9, other);
    }

    /** R1 is the address, in network order. */
    private static void ipv4Key(BpfAssembler asm, Location key) {
        asm.store(key.slice(0, Long.BYTES), 0)
                .store(key.slice(Long.BYTES, Integer.BYTES), network32(0xFFFF))
                .store(key.slice(Long.BYTES + Integer.BYTES, Integer.BYTES), R1);
    }

    private static BpfAssembler lookUp(BpfAssembler asm, BpfMap admitted, Location key) {
        return asm.loadMap(R1, admitted).address(R2, key).call(BPF_FUNC_map_lookup_elem);
    }
}
