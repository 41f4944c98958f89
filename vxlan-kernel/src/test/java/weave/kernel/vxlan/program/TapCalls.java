package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfConstants.BPF_MAP_TYPE_PROG_ARRAY;

import weave.linux.bpf.BpfMap;

/** The array that a port's program calls for the bypass to the TAP. */
final class TapCalls {
    private TapCalls() {}

    static BpfMap empty() {
        return BpfMap.create("tap_calls", BPF_MAP_TYPE_PROG_ARRAY, Integer.BYTES, Integer.BYTES, 1);
    }
}
