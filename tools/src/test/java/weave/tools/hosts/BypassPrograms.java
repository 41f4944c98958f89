package weave.tools.hosts;

import java.util.Optional;
import weave.kernel.policy.PortPrograms;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/**
 * Counts the programs at a container's port other than the endpoint program, which flows keep
 * there.
 */
final class BypassPrograms {
    private BypassPrograms() {}

    /** Those at TCX ingress. Call it in the port's namespace. */
    static int at(int ifindex) {
        int count = 0;
        for (int id : Tcx.programs(ifindex, true)) {
            Optional<BpfProgram> program = BpfProgram.find(id);
            if (program.isPresent()) {
                try (BpfProgram found = program.get()) {
                    count += PortPrograms.isPolicy(found.description().name()) ? 0 : 1;
                }
            }
        }
        return count;
    }
}
