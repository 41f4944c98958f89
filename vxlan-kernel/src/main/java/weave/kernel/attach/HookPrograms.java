package weave.kernel.attach;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.link.Link;
import weave.kernel.tc.Hook;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/** The programs that belong at one hook of one link. Guarded by the {@link ProgramKeeper}. */
final class HookPrograms {
    private final Hook hook;
    private final boolean hasTcx;
    private final MoveLimit moves;

    /** In the order in which they must run. */
    private final List<KeptProgram> programs = new ArrayList<>();

    private Link link;

    HookPrograms(Link link, Hook hook, boolean hasTcx, MoveLimit moves) {
        this.link = link;
        this.hook = hook;
        this.hasTcx = hasTcx;
        this.moves = moves;
    }

    /** Whether it is still the same device, which may have been renamed. */
    boolean follow(Link current) {
        boolean isSame = current.kind().equals(link.kind());
        link = current;
        return isSame;
    }

    Link link() {
        return link;
    }

    List<KeptProgram> programs() {
        return programs;
    }

    void add(KeptProgram program) {
        programs.add(program);
        programs.sort(Comparator.comparing(KeptProgram::role));
    }

    /** Whether a change of tc filters can affect these programs. */
    boolean hasFilters() {
        return !hasTcx || programs.stream().anyMatch(one -> one.role().prefersFilter());
    }

    /** Attaches one of the programs, in place of whatever is in its slot. */
    void put(KeptProgram kept, FilterSlots filters) {
        ProgramSlot slot = kept.slot();
        if (hasTcx && !kept.role().prefersFilter()) {
            TcxSlots.put(link, slot, kept.program());
        } else if (!hasTcx || !TcxSlots.has(link, slot)) {
            filters.put(link, slot, kept.program());
        } else {
            TcxSlots.put(link, slot, kept.program());
            boolean needsTcx = firstOther(occupants(filters)).isPresent();
            if (!needsTcx || kept.role() == Role.DEVICE) {
                filters.put(link, slot, kept.program());
            }
            if (!needsTcx) {
                TcxSlots.remove(link, slot);
            }
        }
    }

    /**
     * Attaches the missing programs, and restores their order.
     *
     * @param abandon is given an accelerator that the kernel refuses; its owner decides what
     *     follows
     * @throws LinuxException if the link is gone, or cannot be inspected
     */
    List<ProgramFault> repair(FilterSlots filters, Consumer<KeptProgram> abandon) {
        List<ProgramFault> faults = new ArrayList<>();
        List<Occupant> found = occupants(filters);
        for (KeptProgram kept : List.copyOf(programs)) {
            if (!isAttached(kept, found)) {
                Optional<String> other = firstOther(found).map(Occupant::describe);
                Optional<String> obstacle = attempt(() -> put(kept, filters));
                if (obstacle.isPresent() && kept.role() == Role.ACCELERATOR) {
                    abandon.accept(kept);
                } else {
                    faults.add(
                            new ProgramFault(
                                    link.name(), hook, kept.role(), true, other, obstacle));
                }
            }
        }
        restoreOrder(faults.isEmpty() ? found : occupants(filters), filters).ifPresent(faults::add);
        return faults;
    }

    /** Empty if no other program preceded these. */
    Optional<ProgramFault> restoreOrder(FilterSlots filters) {
        return restoreOrder(occupants(filters), filters);
    }

    private Optional<ProgramFault> restoreOrder(List<Occupant> found, FilterSlots filters) {
        for (KeptProgram kept : programs) {
            Optional<String> other = predecessor(kept, found).map(Occupant::describe);
            if (other.isPresent()) {
                Optional<String> obstacle = moves.attempt(() -> attempt(() -> move(filters)));
                return Optional.of(
                        new ProgramFault(link.name(), hook, kept.role(), false, other, obstacle));
            }
        }
        return Optional.empty();
    }

    /** Returns the kernel's refusal. */
    private static Optional<String> attempt(Runnable change) {
        try {
            change.run();
            return Optional.empty();
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.ENODEV) {
                throw refused;
            }
            return refused.getMessage().lines().findFirst();
        }
    }

    private void move(FilterSlots filters) {
        List<Occupant> found = occupants(filters);
        List<KeptProgram> ordered = programs.stream().filter(one -> mayMove(one, found)).toList();
        if (!hasTcx) {
            filters.moveToFront(link, hook, ordered);
            return;
        }
        Optional<BpfProgram> previous = Optional.empty();
        for (KeptProgram kept : ordered) {
            if (predecessor(kept, occupants(filters)).isPresent()) {
                moveAtTcx(kept, previous, filters);
            }
            previous = Optional.of(kept.program());
        }
    }

    private void moveAtTcx(KeptProgram kept, Optional<BpfProgram> after, FilterSlots filters) {
        boolean isIngress = hook == Hook.INGRESS;
        if (Tcx.programs(link.index(), isIngress).contains(kept.id())) {
            TcxMove.move(kept.program(), link.index(), isIngress, after);
            return;
        }
        Tcx.insert(kept.program(), link.index(), isIngress, after);
        if (kept.role() == Role.TAP) {
            filters.remove(link, kept.slot());
        }
    }

    /** Everything that frames meet here, in that order; filters only where they matter. */
    private List<Occupant> occupants(FilterSlots filters) {
        List<Occupant> found = new ArrayList<>();
        if (hasTcx) {
            Tcx.programs(link.index(), hook == Hook.INGRESS)
                    .forEach(id -> found.add(Occupant.atTcx(id)));
        }
        if (hasFilters()) {
            filters.list(link, hook).forEach(filter -> found.add(Occupant.of(filter)));
        }
        return found;
    }

    private boolean isAttached(KeptProgram kept, List<Occupant> found) {
        Predicate<Occupant> isInSlot =
                switch (kept.role()) {
                    case DEVICE -> one -> !one.isAtTcx();
                    case TAP -> _ -> true;
                    case ENDPOINT, ACCELERATOR -> one -> one.isAtTcx() == hasTcx;
                };
        return found.stream().anyMatch(isInSlot.and(one -> one.programId() == kept.id()));
    }

    /** A datapath program stays behind an endpoint program that a predecessor has left. */
    private boolean mayMove(KeptProgram kept, List<Occupant> found) {
        return kept.role() != Role.ACCELERATOR
                && isAttached(kept, found)
                && (kept.role() == Role.ENDPOINT
                        || found.stream()
                                .noneMatch(one -> !isKept(one) && one.isEndpointProgram()));
    }

    /** The first occupant that runs before a program, but must not. */
    private Optional<Occupant> predecessor(KeptProgram kept, List<Occupant> found) {
        return found.stream()
                .takeWhile(one -> one.programId() != kept.id())
                .filter(one -> !isKeptAs(one, role -> role == Role.ENDPOINT))
                .findFirst()
                .filter(_ -> mayMove(kept, found));
    }

    private Optional<Occupant> firstOther(List<Occupant> found) {
        return found.stream().filter(one -> !isKept(one) && !one.isEndpointProgram()).findFirst();
    }

    private boolean isKept(Occupant occupant) {
        return isKeptAs(occupant, _ -> true);
    }

    private boolean isKeptAs(Occupant occupant, Predicate<Role> role) {
        return programs.stream()
                .anyMatch(one -> one.id() == occupant.programId() && role.test(one.role()));
    }
}
