package weave.kernel.vxlan;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_change_head;
import static weave.linux.bpf.Condition.GREATER;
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
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfCode;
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

    static BpfCode assemble(DatapathMaps maps) {
        return new BpfAssembler()
                .mov(R6, R1)
                .mov(R2, Upcall.HEADER_LENGTH)
                .mov(R3, 0)
                .call(BPF_FUNC_skb_change_head)
                .jumpIf(R0, NOT_EQUAL, 0, "drop")
                .load32(R9, R6, SkBuff.DATA_OFFSET)
                .load32(R3, R6, SkBuff.DATA_END_OFFSET)
                .mov(R2, R9)
                .add(R2, Upcall.HEADER_LENGTH)
                .jumpIf(R2, GREATER, R3, "drop")
                .store32(R9, 0, network32(Upcall.MAGIC))
                .load32(R1, R6, TUNNEL_ID)
                .bigEndian32(R1)
                .store32(R9, Upcall.TUNNEL_ID_OFFSET, R1)
                .load32(R1, R6, REMOTE_IP)
                .bigEndian32(R1)
                .store32(R9, Upcall.ADDRESS_OFFSET, R1)
                .load32(R1, R6, UDP_PORT)
                .bigEndian32(R1)
                .store32(R9, Upcall.PORT_OFFSET, R1)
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
}
