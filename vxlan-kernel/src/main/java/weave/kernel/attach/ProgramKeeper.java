package weave.kernel.attach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Hook;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfProgram;

/**
 * Knows every program that a daemon's {@link ProgramAttacher}s have attached, and restores those
 * that other software has removed, replaced or preceded. It holds kernel objects only while an
 * attacher is open. May be shared by threads in the links' network namespace.
 */
public final class ProgramKeeper {
    /** Limits the reports that wait for a {@link #check}. */
    private static final int REPAIRS_MAX = 256;

    private final boolean hasTcx = Bpf.hasTcx();
    private final LongSupplier nanoTime;
    private final TcxReader tcx = new TcxReader();
    private final Map<Place, Watched> hooks = new LinkedHashMap<>();
    private final Map<Integer, Handle> handles = new HashMap<>();
    private final List<ProgramFault> repairs = new ArrayList<>();
    private volatile Runnable onAttach = () -> {};

    private record Place(int linkIndex, Hook hook) {}

    /** A hook, and the result of its last inspection. */
    private static final class Watched {
        final Place place;
        final HookPrograms programs;
        boolean isVerified;
        long fingerprint;

        Watched(Place place, HookPrograms programs) {
            this.place = place;
            this.programs = programs;
        }
    }

    /** One descriptor for all hooks with a program, which keeps it loaded when it is removed. */
    private static final class Handle {
        final BpfProgram program;
        int users;

        Handle(int id) {
            program = BpfProgram.ofId(id);
        }
    }

    public ProgramKeeper() {
        this(System::nanoTime);
    }

    ProgramKeeper(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public boolean hasTcx() {
        return hasTcx;
    }

    /** Sets what runs when a program has been attached. It must not block. */
    public void onAttach(Runnable listener) {
        onAttach = listener;
    }

    /** Whether there is any program to keep. */
    public synchronized boolean hasPrograms() {
        return !hooks.isEmpty();
    }

    /** Records a program that is in its slot, or is about to be. */
    synchronized KeptProgram keep(
            ProgramAttacher owner, Link link, ProgramSlot slot, BpfProgram program) {
        Handle handle = handles.computeIfAbsent(program.description().id(), Handle::new);
        handle.users++;
        Watched watched =
                hooks.computeIfAbsent(
                        new Place(link.index(), slot.hook()),
                        place -> {
                            MoveLimit moves = new MoveLimit(nanoTime);
                            return new Watched(
                                    place, new HookPrograms(link, slot.hook(), hasTcx, moves));
                        });
        KeptProgram kept = new KeptProgram(owner, slot, handle.program);
        boolean isSameLink = watched.programs.follow(link);
        remove(watched, old -> !isSameLink || old.slot().sharesPlace(slot, hasTcx));
        watched.programs.add(kept);
        watched.isVerified = false;
        onAttach.run();
        return kept;
    }

    /** If the kernel refuses an endpoint program, or a replacement, {@link #check} retries. */
    synchronized void attach(
            ProgramAttacher owner, Link link, ProgramSlot slot, BpfProgram program) {
        boolean isRetried = slot.role() == ProgramSlot.Role.ENDPOINT || isKept(link, slot);
        KeptProgram kept = keep(owner, link, slot, program);
        Watched watched = hooks.get(new Place(link.index(), slot.hook()));
        try {
            watched.programs.put(kept, owner.filters());
        } catch (LinuxException refused) {
            if (!isRetried || refused.errno() == Errno.ENODEV) {
                forget(watched, kept::equals);
            }
            throw refused;
        }
        watched.programs.restoreOrder(owner.filters()).ifPresent(this::noteIfRepaired);
    }

    synchronized void replace(ProgramAttacher owner, int outdatedId, BpfProgram program) {
        for (Watched watched : List.copyOf(hooks.values())) {
            for (KeptProgram kept : List.copyOf(watched.programs.programs())) {
                try {
                    if (kept.id() == outdatedId) {
                        attach(owner, watched.programs.link(), kept.slot(), program);
                    }
                } catch (LinuxException refused) {
                    // A link that is gone, or that had no room for the outdated program either.
                    if (refused.errno() != Errno.ENODEV && refused.errno() != Errno.EEXIST) {
                        throw refused;
                    }
                }
            }
        }
    }

    synchronized boolean isKept(Link link, ProgramSlot slot) {
        Watched watched = hooks.get(new Place(link.index(), slot.hook()));
        return watched != null
                && watched.programs.programs().stream().anyMatch(one -> one.slot().equals(slot));
    }

    /** Stops keeping a slot's program, which stays attached. */
    synchronized void forget(Link link, ProgramSlot slot) {
        Optional.ofNullable(hooks.get(new Place(link.index(), slot.hook())))
                .ifPresent(watched -> forget(watched, one -> one.slot().equals(slot)));
    }

    /** Likewise for all programs of an owner. */
    synchronized void forget(ProgramAttacher owner) {
        List.copyOf(hooks.values()).forEach(one -> forget(one, kept -> kept.owner().equals(owner)));
    }

    private void forget(Watched watched, Predicate<KeptProgram> which) {
        remove(watched, which);
        if (watched.programs.programs().isEmpty()) {
            hooks.remove(watched.place, watched);
        }
    }

    private void remove(Watched watched, Predicate<KeptProgram> which) {
        for (KeptProgram kept : watched.programs.programs().stream().filter(which).toList()) {
            watched.programs.programs().remove(kept);
            watched.isVerified = false;
            if (--handles.get(kept.id()).users == 0) {
                handles.remove(kept.id()).program.close();
            }
        }
    }

    /**
     * Repairs all hooks. An unchanged one costs one system call, and none without TCX.
     *
     * @param haveFiltersChanged whether the kernel has announced a change of qdiscs or tc filters
     * @return the faults that were repaired since the last call, and those that persist
     * @throws LinuxException if a hook cannot be inspected; the next call tries again
     */
    public List<ProgramFault> check(boolean haveFiltersChanged) {
        List<Watched> changed = changed(haveFiltersChanged);
        List<ProgramFault> faults = new ArrayList<>();
        if (!changed.isEmpty()) {
            try (Links links = new Links();
                    FilterSlots filters = new FilterSlots()) {
                // The lock is released in between, so that new containers do not wait for all.
                changed.forEach(watched -> faults.addAll(repair(watched, links, filters)));
            }
        }
        synchronized (this) {
            faults.addAll(repairs);
            repairs.clear();
        }
        return faults;
    }

    private synchronized List<Watched> changed(boolean haveFiltersChanged) {
        List<Watched> changed = new ArrayList<>();
        for (Watched watched : hooks.values()) {
            watched.isVerified &=
                    !(haveFiltersChanged && watched.programs.hasFilters())
                            && watched.fingerprint == fingerprint(watched.place);
            if (!watched.isVerified) {
                changed.add(watched);
            }
        }
        return changed;
    }

    private long fingerprint(Place place) {
        return hasTcx ? tcx.fingerprint(place.linkIndex, place.hook == Hook.INGRESS) : 0;
    }

    /** Returns the faults that persist. */
    private synchronized List<ProgramFault> repair(
            Watched watched, Links links, FilterSlots filters) {
        try {
            // Read first: a change during the inspection then causes another.
            watched.fingerprint = fingerprint(watched.place);
            if (links.byIndex(watched.place.linkIndex).filter(watched.programs::follow).isEmpty()) {
                forget(watched, _ -> true);
                return List.of();
            }
            List<ProgramFault> faults =
                    watched.programs.repair(filters, kept -> forget(watched, kept::equals));
            watched.isVerified = faults.isEmpty();
            faults.forEach(this::noteIfRepaired);
            return faults.stream().filter(one -> one.obstacle().isPresent()).toList();
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.ENODEV) {
                throw refused;
            }
            forget(watched, _ -> true);
            return List.of();
        }
    }

    private void noteIfRepaired(ProgramFault fault) {
        if (fault.obstacle().isEmpty() && repairs.size() < REPAIRS_MAX) {
            repairs.add(fault);
        }
    }
}
