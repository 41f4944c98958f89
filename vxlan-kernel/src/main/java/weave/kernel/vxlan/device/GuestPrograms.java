package weave.kernel.vxlan.device;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramSlot;
import weave.kernel.endpoint.PortPrograms;
import weave.kernel.link.Link;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.kernel.tc.Qdisc;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/**
 * Our programs where packets arrive at links on which others have traffic control: ports of
 * containers, and links to neighbours. They are at TCX, so that operators can add and remove any
 * queueing discipline. Linux before 6.6 has no TCX: there they are filters in a {@code clsact},
 * beside which the kernel lets nobody have an {@code ingress}.
 *
 * <p>Also tells what others have there. Used by one thread, in the links' network namespace.
 */
final class GuestPrograms {
    private static final boolean IS_INGRESS = true;

    /** The discipline of a link that queues nothing. */
    private static final String NO_QUEUE = "noqueue";

    /** A discipline that queues nothing, and has filters where packets arrive. */
    private static final String INGRESS = "ingress";

    private static final List<String> FILTERS_ONLY = List.of("clsact", INGRESS);

    private final ProgramAttacher attacher;
    private final TrafficControl control;
    private final String filterName;
    private final String programName;
    private final boolean hasTcx;

    /**
     * @param filterName the name of our filters
     */
    GuestPrograms(ProgramAttacher attacher, String filterName) {
        this.attacher = attacher;
        this.control = attacher.control();
        this.hasTcx = attacher.hasTcx();
        this.filterName = filterName;
        programName = programName(filterName);
    }

    /**
     * Returns the name that a program must have, by which we know it again: it tells the daemons of
     * a host apart. The whole name of the bridge may be too long.
     */
    static String programName(String filterName) {
        return "weave_%08x".formatted(filterName.hashCode()).toLowerCase(Locale.ROOT);
    }

    /** The name that this bridge's programs must have. */
    String programName() {
        return programName;
    }

    /** Attaches a program in the place of the one that we or a predecessor had there. */
    void attach(Link link, int handle, BpfProgram program) {
        attach(link, handle, program, true);
    }

    /**
     * The same.
     *
     * @param mayHaveFilters whether the link may have any
     */
    void attach(Link link, int handle, BpfProgram program, boolean mayHaveFilters) {
        attacher.attach(link, slot(handle), program);
        if (hasTcx && mayHaveFilters) {
            // A predecessor that did not know TCX may have left one.
            Devices.removeFilters(control, link, filterName);
        }
    }

    private ProgramSlot slot(int handle) {
        return new ProgramSlot(
                ProgramSlot.Role.ACCELERATOR,
                Hook.INGRESS,
                programName,
                filterName,
                Devices.PRIORITY,
                handle);
    }

    /** Removes our program, however it is attached. Returns whether there was one. */
    boolean detach(Link link, int handle) {
        boolean had = attacher.detach(link, slot(handle));
        return Devices.removeFilters(control, link, filterName) || had;
    }

    /** Whether any process has attached the program. */
    boolean isAttached(Link link, int handle) {
        return ProgramAttacher.describeAndClose(attacher.find(link, slot(handle))).isPresent();
    }

    /** Whether this process has attached it, and the keeper has not had to give it up. */
    boolean isKept(Link link, int handle) {
        return attacher.isKept(link, slot(handle));
    }

    /** Whether our program on a link is that of a {@link SleeveBypass}. */
    boolean hasTapCallOnly(Link link) {
        Optional<BpfProgram> program = ours(link);
        if (program.isEmpty()) {
            return false;
        }
        try (BpfProgram found = program.get()) {
            return TapBypass.isCallOnly(found);
        }
    }

    private Optional<BpfProgram> ours(Link link) {
        return Tcx.find(programName, link.index(), IS_INGRESS);
    }

    /**
     * Returns what others have on a link that frames have to meet there, in an operator's words; ""
     * if there is nothing. Whether it would do anything to a frame is not asked.
     */
    String foreign(Link link, Surroundings surroundings) {
        List<Qdisc> disciplines = surroundings.disciplines(link);
        return disciplines.stream()
                .filter(this::isInTheWay)
                .findFirst()
                .map(queue -> "qdisc " + queue.kind())
                .or(() ->
                        disciplines.stream().anyMatch(one -> FILTERS_ONLY.contains(one.kind()))
                                ? foreignFilter(link)
                                : Optional.empty())
                .or(() -> foreignProgram(link, IS_INGRESS))
                .or(() -> foreignProgram(link, !IS_INGRESS))
                .or(() -> listener(link, surroundings))
                .orElse("");
    }

    /**
     * Tells whether somebody has made this queue, or whatever keeps our program away. Queues that
     * the kernel makes have no handle.
     */
    private boolean isInTheWay(Qdisc discipline) {
        String kind = discipline.kind();
        boolean isQueue = !kind.equals(NO_QUEUE) && !FILTERS_ONLY.contains(kind);
        return discipline.handle() != 0 && isQueue || !hasTcx && kind.equals(INGRESS);
    }

    private Optional<String> foreignFilter(Link link) {
        for (Hook hook : Hook.values()) {
            Optional<Filter> foreign =
                    control.filters(link, hook).stream()
                            .filter(filter ->
                                    !filter.name().equals(filterName)
                                            && !PortPrograms.isPolicyFilter(filter.name()))
                            .findFirst();
            if (foreign.isPresent()) {
                String where = hook == Hook.INGRESS ? "ingress" : "egress";
                return Optional.of(where + " filter " + foreign.get().kind());
            }
        }
        return Optional.empty();
    }

    private static Optional<String> listener(Link link, Surroundings surroundings) {
        return surroundings.heard().contains(link.index())
                ? Optional.of("a listener, such as tcpdump")
                : Optional.empty();
    }

    private Optional<String> foreignProgram(Link link, boolean isIngress) {
        return Tcx.descriptions(link.index(), isIngress).stream()
                .filter(program ->
                        !program.name().equals(programName)
                                && !program.name().equals(Devices.FROM_BRIDGE)
                                && !PortPrograms.isPolicy(program.name()))
                .findFirst()
                .map(program ->
                        "BPF program "
                                + (program.name().isEmpty() ? program.id() : program.name()));
    }
}
