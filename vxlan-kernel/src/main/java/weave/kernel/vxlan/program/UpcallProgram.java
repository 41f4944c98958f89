package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_change_head;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R9;
import static weave.linux.netlink.TcConstants.TC_ACT_SHOT;

import weave.core.fastdp.Upcall;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF program that hands a received frame to user space, with an {@link Upcall} header. It is
 * reached through {@link LifeSign}, so its caller learns when there is no daemon.
 */
final class UpcallProgram {
    /** Offsets in the context of what the caller passes. */
    static final int TUNNEL_ID = SkBuff.CB_OFFSET;

    static final int REMOTE_IP = TUNNEL_ID + Integer.BYTES;
    static final int UDP_PORT = REMOTE_IP + Integer.BYTES;

    private UpcallProgram() {}

    static BpfCode assemble(DatapathMaps maps, int keyLength) {
        DatapathWriter out = new DatapathWriter(maps);
        BpfAssembler asm = out.asm.mov(R6, R1);
        asm.load32(R1, R6, REMOTE_IP).jumpIf(R1, EQUAL, DatapathMaps.OVER_IPV6, "IPv6");
        prepend(asm, Upcall.HEADER_LENGTH, Upcall.MAGIC);
        asm.jump("written").label("IPv6");
        TunnelAddresses.readIpv6Key(out, keyLength, "drop");
        prepend(asm, Upcall.IPV6_HEADER_LENGTH, Upcall.IPV6_MAGIC);
        Location address = new Location(R9, Upcall.IPV6_ADDRESS_OFFSET, DatapathMaps.IPV6_LENGTH);
        TunnelAddresses.copyIpv6(asm, TunnelAddresses.remote(out), address);
        return asm.label("written")
                .loadMapValue(R1, maps.settings(), 0)
                .load32(R1, R1, DatapathMaps.UPCALL_DEVICE)
                .mov(R2, 0)
                .call(BPF_FUNC_redirect)
                .exit()
                .label("drop")
                .mov(R0, TC_ACT_SHOT)
                .exit()
                .assemble();
    }

    /** Adds a header with the fields that both forms have, and leaves its address in R9. */
    private static void prepend(BpfAssembler asm, int length, int magic) {
        asm.mov(R1, R6)
                .mov(R2, length)
                .mov(R3, 0)
                .call(BPF_FUNC_skb_change_head)
                .jumpIf(R0, NOT_EQUAL, 0, "drop");
        Snippets.packet(asm, R6, R9, length, "drop");
        asm.store32(R9, 0, network32(magic))
                .load32(R1, R6, TUNNEL_ID)
                .bigEndian32(R1)
                .store32(R9, Upcall.TUNNEL_ID_OFFSET, R1)
                .load32(R1, R6, REMOTE_IP)
                .bigEndian32(R1)
                .store32(R9, Upcall.ADDRESS_OFFSET, R1)
                .load32(R1, R6, UDP_PORT)
                .bigEndian32(R1)
                .store32(R9, Upcall.PORT_OFFSET, R1);
    }
}
