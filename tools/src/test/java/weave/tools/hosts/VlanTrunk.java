package weave.tools.hosts;

import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;

import weave.core.frame.Ethernet;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.SkBuff;
import weave.testkit.NetworkNamespace;

/**
 * Makes a port carry one VLAN, as a switch's trunk does: it tags all that leaves, and drops all
 * that arrives without the tag. It uses tc programs, as the test's kernel may lack 802.1Q.
 */
final class VlanTrunk {
    private static final int BPF_SKB_VLAN_PUSH = 18;
    private static final int BPF_SKB_VLAN_POP = 19;
    private static final int TC_ACT_OK = 0;
    private static final int TC_ACT_SHOT = 2;

    private VlanTrunk() {}

    static void add(NetworkNamespace namespace, String port, int id) throws Exception {
        BpfAssembler tag = new BpfAssembler();
        tag.mov(R2, Ethernet.TYPE_VLAN).bigEndian16(R2).mov(R3, id).call(BPF_SKB_VLAN_PUSH);
        tag.mov(R0, TC_ACT_OK).exit();
        BpfAssembler untag = new BpfAssembler();
        untag.load32(R2, R1, SkBuff.VLAN_PRESENT_OFFSET).jumpIf(R2, NOT_EQUAL, 1, "drop");
        untag.load32(R2, R1, SkBuff.VLAN_TCI_OFFSET).jumpIf(R2, NOT_EQUAL, id, "drop");
        untag.call(BPF_SKB_VLAN_POP).mov(R0, TC_ACT_OK).exit();
        untag.label("drop").mov(R0, TC_ACT_SHOT).exit();
        namespace.call(() -> {
            try (Links links = new Links();
                    TrafficControl control = new TrafficControl();
                    BpfProgram out =
                            BpfProgram.load("tag", BPF_PROG_TYPE_SCHED_CLS, tag.assemble());
                    BpfProgram in =
                            BpfProgram.load("untag", BPF_PROG_TYPE_SCHED_CLS, untag.assemble())) {
                Link link = links.byName(port).orElseThrow();
                control.addClsact(link);
                control.setFilter(link, Hook.EGRESS, 1, 1, "tag", out);
                control.setFilter(link, Hook.INGRESS, 1, 1, "untag", in);
            }
            return null;
        });
    }

    static void remove(NetworkNamespace namespace, String port) {
        namespace.run("tc", "qdisc", "del", "dev", port, "clsact").orFail();
    }
}
