package weave.kernel.endpoint;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.link.Link;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;

/**
 * Inspects the endpoint programs at links, whichever process attached them. Used by one thread, in
 * the links' network namespace.
 */
public final class AttachedPrograms implements AutoCloseable {
    /** The maps of the release whose programs do not know the {@code PortHandover}. */
    private static final Set<String> FIRST_RELEASE_MAPS =
            Set.of(
                    "wp_drops",
                    "wp_flows",
                    "wp_groups",
                    "wp_owners",
                    "wp_ports",
                    "wp_rows",
                    "wp_state",
                    "wp_subjects");

    private final PortPrograms programs;

    /** The last program whose maps were read, and the result; most ports have the same. */
    private int inspectedId;

    private Guard inspected = Guard.NONE;

    /** The programs that a port has. */
    public enum Guard {
        NONE,

        /**
         * Programs that may enforce policy but do not follow the {@code PortHandover}: those of the
         * first release, or a pair of which another process has removed a part.
         */
        POLICY_ONLY,

        /** Programs that follow it. */
        TRACKING,

        /** Programs that also hold connections on the bridge by their addresses. */
        BY_ADDRESS
    }

    public AttachedPrograms() {
        this(new PortPrograms());
    }

    AttachedPrograms(PortPrograms programs) {
        this.programs = programs;
    }

    /**
     * Which programs a port has. The one for frames to the container is attached last. It counts
     * also while it awaits its repair: a datapath skips it at a port that has {@link Guard#NONE},
     * and would go on doing so after the repair, until its next inspection.
     *
     * @param daemon any attacher with the daemon's keeper
     */
    public Guard guard(Link port, ProgramAttacher daemon) {
        Optional<BpfProgram> program = programs.find(port, PortPrograms.TO_CONTAINER);
        if (program.isEmpty()) {
            boolean isKept = daemon.isKept(port, PortPrograms.slot(PortPrograms.TO_CONTAINER));
            return isKept ? Guard.POLICY_ONLY : Guard.NONE;
        }
        try (BpfProgram found = program.get()) {
            return isContainerPort(port) ? inspect(found) : Guard.POLICY_ONLY;
        }
    }

    /** Whether a port has, or is just being given, the programs of a container's port. */
    public boolean isContainerPort(Link port) {
        return programs.has(port, PortPrograms.FROM_CONTAINER);
    }

    /**
     * Attaches the program that {@link PolicyEnforcer#guardHost} has left on the bridge device to
     * another link.
     *
     * @return false if the bridge has none that is meant for other links
     */
    public boolean copyHostProgram(Link bridge, Link link) {
        Optional<BpfProgram> program = programs.find(bridge, PortPrograms.FROM_HOST);
        if (program.isEmpty()) {
            return false;
        }
        try (BpfProgram found = program.get()) {
            boolean isUsable = inspect(found) != Guard.POLICY_ONLY;
            if (isUsable && link.index() != bridge.index()) {
                programs.attach(link, PortPrograms.FROM_HOST, found);
            }
            return isUsable;
        }
    }

    private Guard inspect(BpfProgram program) {
        int id = program.description().id();
        if (id != inspectedId) {
            List<String> maps =
                    program.description().mapIds().stream().map(AttachedPrograms::name).toList();
            Guard tracking =
                    maps.contains(Table.RULE_ROLES.mapName()) ? Guard.BY_ADDRESS : Guard.TRACKING;
            inspected = FIRST_RELEASE_MAPS.containsAll(maps) ? Guard.POLICY_ONLY : tracking;
            inspectedId = id;
        }
        return inspected;
    }

    private static String name(int mapId) {
        try (BpfMap map = BpfMap.ofId(mapId)) {
            return map.description().name();
        }
    }

    @Override
    public void close() {
        programs.close();
    }
}
