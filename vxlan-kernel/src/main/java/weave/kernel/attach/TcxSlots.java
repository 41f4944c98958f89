package weave.kernel.attach;

import java.util.List;
import java.util.Optional;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.link.Link;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/** Puts programs in their slots at TCX, where a slot is known by its program's name. */
final class TcxSlots {
    private TcxSlots() {}

    /** The caller closes it. */
    static Optional<BpfProgram> find(Link link, ProgramSlot slot) {
        return Tcx.find(slot.programName(), link.index(), slot.isIngress());
    }

    static boolean has(Link link, ProgramSlot slot) {
        return ProgramAttacher.describeAndClose(find(link, slot)).isPresent();
    }

    /** Replaces the slot's program in one step. An empty slot of an endpoint program is first. */
    static void put(Link link, ProgramSlot slot, BpfProgram program) {
        List<Integer> before = Tcx.programs(link.index(), slot.isIngress());
        if (before.contains(program.description().id())) {
            return;
        }
        Tcx.put(program, link.index(), slot.isIngress(), slot.role() == Role.ENDPOINT);
        if (before.size() > 1) {
            // A process that died during a move has left two stubs with this name.
            removeExcept(link, slot, program.description().id());
        }
    }

    /** Returns whether the slot had a program. */
    static boolean remove(Link link, ProgramSlot slot) {
        return removeExcept(link, slot, 0);
    }

    private static boolean removeExcept(Link link, ProgramSlot slot, int keptId) {
        boolean had = false;
        for (int id : Tcx.programs(link.index(), slot.isIngress())) {
            Optional<BpfProgram> program = id == keptId ? Optional.empty() : BpfProgram.find(id);
            if (program.isPresent()) {
                try (BpfProgram found = program.get()) {
                    if (found.description().name().equals(slot.programName())) {
                        Tcx.detach(found, link.index(), slot.isIngress());
                        had = true;
                    }
                }
            }
        }
        return had;
    }
}
