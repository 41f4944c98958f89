package weave.xdp.program;

import static weave.linux.bpf.BpfConstants.BPF_F_XDP_HAS_FRAGS;
import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_DEVMAP;
import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_XDP;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.testkit.Privileged;

/** The running kernel's verifier accepts the XDP programs. They need Linux 5.18. */
@Privileged
class XdpProgramLoadTest {
    private static final int CONTROL_PORT = 6783;
    private static final int MTU = 1500;

    @ParameterizedTest(name = "VXLAN: {0}")
    @ValueSource(booleans = {true, false})
    void shouldLoadWhenItSelectsPackets(boolean withVxlan) {
        try (RedirectToSocket any = new RedirectToSocket(CONTROL_PORT, withVxlan);
                RedirectToSocket whole = RedirectToSocket.onlyWhole(CONTROL_PORT, withVxlan, MTU)) {
            load(any);
            load(whole);
        }
    }

    @Test
    void shouldLoadWhenItRedirectsAllPackets() {
        load(new RedirectAll());
    }

    /** User-mode Linux has no AF_XDP, so a device map stands in for the socket map. */
    private static void load(XdpProgram program) {
        try (BpfMap targets =
                BpfMap.create("targets", BPF_MAP_TYPE_DEVMAP, Integer.BYTES, Integer.BYTES, 1)) {
            BpfProgram.load(
                            program.name(),
                            BPF_PROG_TYPE_XDP,
                            program.assemble(targets),
                            BPF_F_XDP_HAS_FRAGS)
                    .close();
        }
    }
}
