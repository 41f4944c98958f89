package weave.kernel.endpoint;

import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/**
 * Where the policy programs are at a link: before all others, at TCX; as filters of traffic control
 * where the kernel has none (before Linux 6.6). They are found again by their names. Used by one
 * thread, in the links' network namespace.
 */
public final class PortPrograms implements AutoCloseable {
    /** What all names of such programs begin with. */
    private static final String PREFIX = "weave_policy";

    static final String FROM_CONTAINER = PREFIX + "_o";
    static final String TO_CONTAINER = PREFIX + "_i";
    static final String FROM_HOST = PREFIX + "_h";
    static final String TO_HOST = PREFIX + "_n";
    static final String PAST_PORT = PREFIX + "_p";

    private static final List<String> ATTACHED =
            List.of(FROM_CONTAINER, TO_CONTAINER, FROM_HOST, TO_HOST);
    private static final String FILTER = "weave policy";

    /** Before those that carry frames away. */
    private static final int PRIORITY = 6783;

    private final TrafficControl control = new TrafficControl();
    private final boolean hasTcx = Bpf.hasTcx();

    /** Tells whether a program at a port is one of policy's, by its name. */
    public static boolean isPolicy(String programName) {
        return programName.startsWith(PREFIX);
    }

    /** Tells whether a filter at a port is one of policy's, by its name. */
    public static boolean isPolicyFilter(String filterName) {
        return filterName.equals(FILTER);
    }

    /** Whether a program is where frames arrive at the link; else where they leave it. */
    private static boolean isIngress(String name) {
        return name.equals(FROM_CONTAINER) || name.equals(TO_HOST);
    }

    /** Without TCX, only the handle tells the bridge's ingress filter from a container's. */
    private static int handle(String name) {
        return name.equals(TO_HOST) ? 2 : 1;
    }

    private static Hook hook(String name) {
        return isIngress(name) ? Hook.INGRESS : Hook.EGRESS;
    }

    /** Puts a program at a link, in the place of a predecessor's if there is one. */
    void attach(Link link, String name, BpfProgram program) {
        if (!hasTcx) {
            control.addClsactKeepingRedirect(link);
            control.setFilter(link, hook(name), PRIORITY, handle(name), FILTER, program);
            return;
        }
        Tcx.put(program, link.index(), isIngress(name), true);
    }

    /** Takes all of them away. Returns whether there was one. */
    boolean detach(Link link) {
        boolean had = false;
        for (String name : ATTACHED) {
            had |= detach(link, name);
        }
        return had;
    }

    /** Returns whether the link had that program. */
    boolean detach(Link link, String name) {
        Optional<BpfProgram> program = find(link, name);
        if (program.isPresent()) {
            try (BpfProgram found = program.get()) {
                if (hasTcx) {
                    Tcx.detach(found, link.index(), isIngress(name));
                } else {
                    control.removeFilter(link, hook(name), PRIORITY, handle(name), FILTER);
                    control.removeUnusedClsact(link);
                }
            }
        }
        return program.isPresent();
    }

    /** Whether a program of that name is attached to a link, and has the policy stage. */
    boolean enforcesPolicy(Link link, String name) {
        Optional<BpfProgram> program = find(link, name);
        if (program.isEmpty()) {
            return false;
        }
        try (BpfProgram found = program.get()) {
            return found.description().mapIds().stream().anyMatch(PortPrograms::holdsSubjects);
        }
    }

    private static boolean holdsSubjects(int mapId) {
        try (BpfMap map = BpfMap.ofId(mapId)) {
            return map.description().name().equals(Table.SUBJECTS.mapName());
        }
    }

    /** Whether a program of that name is attached to a link. */
    boolean has(Link link, String name) {
        Optional<BpfProgram> program = find(link, name);
        program.ifPresent(BpfProgram::close);
        return program.isPresent();
    }

    /** Whether it is this very program. */
    boolean has(Link link, String name, BpfProgram program) {
        Optional<BpfProgram> attached = find(link, name);
        attached.ifPresent(BpfProgram::close);
        return attached.filter(one -> one.description().id() == program.description().id())
                .isPresent();
    }

    /**
     * The program of that name at a link, whoever put it there; the caller closes it. Without TCX a
     * link has one place for each direction, so its filter can be no other.
     */
    Optional<BpfProgram> find(Link link, String name) {
        if (hasTcx) {
            return Tcx.find(name, link.index(), isIngress(name));
        }
        return control.hasClsact(link)
                ? control.filter(link, hook(name), PRIORITY, handle(name))
                        .filter(filter -> isPolicyFilter(filter.name()))
                        .flatMap(filter -> BpfProgram.find(filter.programId()))
                : Optional.empty();
    }

    @Override
    public void close() {
        control.close();
    }
}
