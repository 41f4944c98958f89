package weave.kernel.attach;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.link.Link;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;

/**
 * Puts programs in their slots as tc filters. A filter that had to leave its slot's priority has a
 * handle that encodes the slot. Other programs' filters are never changed.
 */
final class FilterSlots implements AutoCloseable {
    /** Distinguishes the old and the new filter of a slot while it moves within one priority. */
    private static final int ALTERNATE = 1 << 31;

    private final TrafficControl control = new TrafficControl();

    TrafficControl control() {
        return control;
    }

    /** The filters that frames meet, in that order. */
    List<Filter> list(Link link, Hook hook) {
        return control.firstChain(link, hook);
    }

    Optional<Filter> find(Link link, ProgramSlot slot) {
        return inSlot(list(link, slot.hook()), slot).stream().findFirst();
    }

    /** There are two if a process died while it moved the filter. */
    static List<Filter> inSlot(List<Filter> filters, ProgramSlot slot) {
        return filters.stream()
                .filter(one -> one.name().equals(slot.filterName()))
                .filter(one ->
                        isAtHome(one, slot) || (one.handle() & ~ALTERNATE) == movedHandle(slot))
                .toList();
    }

    private static boolean isAtHome(Filter filter, ProgramSlot slot) {
        return filter.priority() == slot.priority() && filter.handle() == slot.handle();
    }

    private static int movedHandle(ProgramSlot slot) {
        return slot.priority() << Short.SIZE | slot.handle();
    }

    /** Replaces the slot's filter in one step, or adds one. */
    void put(Link link, ProgramSlot slot, BpfProgram program) {
        addQdisc(link, slot);
        List<Filter> filters = list(link, slot.hook());
        List<Filter> own = inSlot(filters, slot);
        if (!own.isEmpty()) {
            set(link, slot, own.getFirst().priority(), own.getFirst().handle(), program);
            own.stream().skip(1).forEach(extra -> remove(link, slot, extra));
        } else if (filters.stream().noneMatch(other -> occupies(other, slot))) {
            set(link, slot, slot.priority(), slot.handle(), program);
        } else {
            set(link, slot, freePriority(filters, slot), movedHandle(slot), program);
        }
    }

    /** An {@code ingress} qdisc that cannot be converted still takes filters for that hook. */
    private void addQdisc(Link link, ProgramSlot slot) {
        if (slot.role() == Role.ACCELERATOR) {
            control.addClsact(link);
            return;
        }
        try {
            control.addClsactKeepingRedirect(link);
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.EEXIST || !slot.isIngress()) {
                throw refused;
            }
        }
    }

    /** weaved's filters can share a priority. Another daemon's in the same slot is an error. */
    private static boolean occupies(Filter other, ProgramSlot slot) {
        return other.priority() == slot.priority() && !other.name().startsWith("weave ");
    }

    /** The nearest one that keeps the endpoint programs before the others. */
    private static int freePriority(List<Filter> filters, ProgramSlot slot) {
        Set<Integer> used = filters.stream().map(Filter::priority).collect(Collectors.toSet());
        int priority = slot.priority();
        while (used.contains(priority)) {
            priority += slot.role() == Role.ENDPOINT ? -1 : 1;
        }
        return priority;
    }

    /**
     * Moves filters before all others of their hook, in this order. The new ones are added before
     * the old ones are removed. Within priority 1, the newest BPF filter runs first; so they are
     * added in reverse, and all run the first program until that has its own place.
     *
     * @throws LinuxException if priority 1 has a filter of another kind or protocol
     */
    void moveToFront(Link link, Hook hook, List<KeptProgram> programs) {
        List<Filter> before = list(link, hook);
        int front = before.stream().mapToInt(Filter::priority).min().orElse(1);
        for (int i = programs.size() - 1; i >= 0; i--) {
            ProgramSlot slot = programs.get(i).slot();
            boolean isTaken =
                    inSlot(before, slot).stream()
                            .anyMatch(old -> old.handle() == movedHandle(slot));
            int handle = movedHandle(slot) | (isTaken ? ALTERNATE : 0);
            int priority = Math.max(1, front - programs.size() + i);
            addAtFront(link, slot, priority, handle, programs.getFirst().program());
        }
        programs.forEach(kept -> put(link, kept.slot(), kept.program()));
    }

    private void addAtFront(
            Link link, ProgramSlot slot, int priority, int handle, BpfProgram program) {
        try {
            set(link, slot, priority, handle, program);
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.EINVAL && priority == 1) {
                throw new LinuxException(
                        "add a filter before it", Errno.EINVAL, "priority 1 is the lowest");
            }
            throw refused;
        }
    }

    /** Returns whether the slot had a filter. A {@code clsact} that is left empty is removed. */
    boolean remove(Link link, ProgramSlot slot) {
        List<Filter> own = inSlot(list(link, slot.hook()), slot);
        own.forEach(filter -> remove(link, slot, filter));
        if (!own.isEmpty()) {
            control.removeUnusedClsact(link);
        }
        return !own.isEmpty();
    }

    private void set(Link link, ProgramSlot slot, int priority, int handle, BpfProgram program) {
        control.setFilter(link, slot.hook(), priority, handle, slot.filterName(), program);
    }

    private void remove(Link link, ProgramSlot slot, Filter filter) {
        control.removeFilter(
                link, slot.hook(), filter.priority(), filter.handle(), slot.filterName());
    }

    @Override
    public void close() {
        control.close();
    }
}
