package weave.kernel.endpoint;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.attach.ProgramSlot;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.link.Link;
import weave.kernel.tc.Hook;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/**
 * The slots of the endpoint programs at a link, by the programs' names. Used by one thread, in the
 * links' network namespace.
 */
public final class PortPrograms implements AutoCloseable {
    static final String FROM_CONTAINER = ProgramSlot.ENDPOINT_PREFIX + "_o";
    static final String TO_CONTAINER = ProgramSlot.ENDPOINT_PREFIX + "_i";
    static final String FROM_HOST = ProgramSlot.ENDPOINT_PREFIX + "_h";
    static final String TO_HOST = ProgramSlot.ENDPOINT_PREFIX + "_n";
    static final String FROM_GUEST = ProgramSlot.ENDPOINT_PREFIX + "_g";
    static final String PAST_PORT = ProgramSlot.ENDPOINT_PREFIX + "_p";

    private static final List<String> ATTACHED =
            List.of(FROM_CONTAINER, TO_CONTAINER, FROM_HOST, TO_HOST, FROM_GUEST);

    /** Before the filters that redirect frames. */
    private static final int PRIORITY = 6783;

    private final ProgramAttacher attacher;

    /** The indexes of the ports whose container programs are a predecessor's. */
    private final Set<Integer> inherited = new HashSet<>();

    /** For inspecting and removing programs. */
    PortPrograms() {
        this(new ProgramKeeper());
    }

    PortPrograms(ProgramKeeper keeper) {
        attacher = new ProgramAttacher(keeper);
    }

    /** Whether a program at a port is an endpoint program, by its name. */
    public static boolean isPolicy(String programName) {
        return programName.startsWith(ProgramSlot.ENDPOINT_PREFIX);
    }

    /** Whether a filter at a port has an endpoint program, by its name. */
    public static boolean isPolicyFilter(String filterName) {
        return filterName.equals(ProgramSlot.ENDPOINT_FILTER);
    }

    /** Without TCX, the two egress programs share one filter. */
    static ProgramSlot slot(String name) {
        return switch (name) {
            case FROM_CONTAINER -> slot(name, Hook.INGRESS, 1);
            case TO_HOST -> slot(name, Hook.INGRESS, 2);
            case FROM_GUEST -> slot(name, Hook.INGRESS, 3);
            default -> slot(name, Hook.EGRESS, 1);
        };
    }

    private static ProgramSlot slot(String name, Hook hook, int handle) {
        return new ProgramSlot(
                ProgramSlot.Role.ENDPOINT,
                hook,
                name,
                ProgramSlot.ENDPOINT_FILTER,
                PRIORITY,
                handle);
    }

    /** Attaches a program, in place of a predecessor's if there is one. */
    void attach(Link link, String name, BpfProgram program) {
        noteInherited(link, name, false);
        attacher.attach(link, slot(name), program);
    }

    /** Attaches a program wherever this object has attached the outdated one. */
    void replace(BpfProgram outdated, BpfProgram program) {
        attacher.replace(outdated, program);
    }

    /** Keeps a predecessor's programs in their slots until they are replaced. */
    void adopt(Link link) {
        for (String name : ATTACHED) {
            Optional<BpfProgram> program = find(link, name);
            if (program.isPresent()) {
                try (BpfProgram found = program.get()) {
                    attacher.adopt(link, slot(name), found);
                    noteInherited(link, name, true);
                }
            }
        }
    }

    private void noteInherited(Link link, String name, boolean isInherited) {
        if (name.equals(FROM_CONTAINER) && isInherited) {
            inherited.add(link.index());
        } else if (name.equals(FROM_CONTAINER)) {
            inherited.remove(link.index());
        }
    }

    /** Whether a port still has the container programs that {@link #adopt} found. */
    boolean isInherited(Link port) {
        return inherited.contains(port.index());
    }

    /** Whether this object has attached or adopted that program. Does not query the kernel. */
    boolean isKept(Link link, String name) {
        return attacher.isKept(link, slot(name));
    }

    /** Removes all of them. Returns whether there was one. */
    boolean detach(Link link) {
        boolean had = false;
        for (String name : ATTACHED) {
            had |= detach(link, name);
        }
        return had;
    }

    /** Returns whether the link had that program. */
    boolean detach(Link link, String name) {
        noteInherited(link, name, false);
        attacher.release(link, slot(name));
        return has(link, name) && attacher.detach(link, slot(name));
    }

    /** Removes the guest program from links that have left their bridge while no daemon ran. */
    void detachFromFormerGuests(List<Link> links) {
        for (Link link : links) {
            if (has(link, FROM_GUEST)
                    && links.stream()
                            .filter(master -> master.index() == link.masterIndex())
                            .noneMatch(master -> has(master, FROM_HOST))) {
                detach(link);
            }
        }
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
        return ProgramAttacher.describeAndClose(find(link, name)).isPresent();
    }

    /** The program of that name at a link, whichever process attached it; the caller closes it. */
    Optional<BpfProgram> find(Link link, String name) {
        Optional<BpfProgram> program = attacher.find(link, slot(name));
        if (program.isPresent() && !program.get().description().name().equals(name)) {
            program.get().close();
            return Optional.empty();
        }
        return program;
    }

    @Override
    public void close() {
        attacher.close();
    }
}
