package weave.kernel.attach;

import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.BpfProgramDescription;

/**
 * Attaches, finds and removes one component's programs. The {@link ProgramKeeper} keeps them in
 * their slots until this is closed; they stay attached afterwards. Used by one thread at a time, in
 * the links' network namespace. Methods throw a {@link weave.linux.LinuxException} if the kernel
 * refuses.
 */
public final class ProgramAttacher implements AutoCloseable {
    private final ProgramKeeper keeper;
    private final FilterSlots filters = new FilterSlots();

    public ProgramAttacher(ProgramKeeper keeper) {
        this.keeper = keeper;
    }

    /** For inspecting and removing programs, and for attaching those that nothing is to keep. */
    public ProgramAttacher() {
        this(new ProgramKeeper());
    }

    public boolean hasTcx() {
        return keeper.hasTcx();
    }

    /** For the qdiscs and filters of others. */
    public TrafficControl control() {
        return filters.control();
    }

    FilterSlots filters() {
        return filters;
    }

    /** Puts a program in its slot, in place of a predecessor's, without missing a frame. */
    public void attach(Link link, ProgramSlot slot, BpfProgram program) {
        keeper.attach(this, link, slot, program);
    }

    /** Attaches a program in every slot in which the outdated one is kept. */
    public void replace(BpfProgram outdated, BpfProgram program) {
        keeper.replace(this, outdated.description().id(), program);
    }

    /** Has the keeper restore a predecessor's program, which is in this slot, from now on. */
    public void adopt(Link link, ProgramSlot slot, BpfProgram program) {
        keeper.keep(this, link, slot, program);
    }

    /** Whether this daemon has a program for the slot. Does not query the kernel. */
    public boolean isKept(Link link, ProgramSlot slot) {
        return keeper.isKept(link, slot);
    }

    /** The program in a slot, whichever process attached it. The caller closes it. */
    public Optional<BpfProgram> find(Link link, ProgramSlot slot) {
        return hasTcx() ? TcxSlots.find(link, slot) : findFilter(link, slot);
    }

    /** The same for a slot whose program is a tc filter on every kernel. */
    public Optional<BpfProgram> findFilter(Link link, ProgramSlot slot) {
        return filters.find(link, slot).flatMap(filter -> BpfProgram.find(filter.programId()));
    }

    /** Closes a program that was just found. Its maps may vanish afterwards. */
    public static Optional<BpfProgramDescription> describeAndClose(Optional<BpfProgram> found) {
        found.ifPresent(BpfProgram::close);
        return found.map(BpfProgram::description);
    }

    /** Stops keeping a slot's program, and leaves the link alone. */
    public void release(Link link, ProgramSlot slot) {
        keeper.forget(link, slot);
    }

    /** Empties a slot, whichever process filled it. Returns whether it had a program. */
    public boolean detach(Link link, ProgramSlot slot) {
        release(link, slot);
        boolean hadFilter =
                (!hasTcx() || slot.role().prefersFilter()) && filters.remove(link, slot);
        return (hasTcx() && TcxSlots.remove(link, slot)) || hadFilter;
    }

    @Override
    public void close() {
        keeper.forget(this);
        filters.close();
    }
}
