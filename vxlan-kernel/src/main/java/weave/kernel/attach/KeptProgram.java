package weave.kernel.attach;

import weave.linux.bpf.BpfProgram;

/**
 * A program that belongs in a slot.
 *
 * @param program the keeper's own handle
 */
record KeptProgram(ProgramAttacher owner, ProgramSlot slot, BpfProgram program) {
    int id() {
        return program.description().id();
    }

    ProgramSlot.Role role() {
        return slot.role();
    }
}
