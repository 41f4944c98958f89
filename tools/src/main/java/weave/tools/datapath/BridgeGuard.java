package weave.tools.datapath;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.endpoint.AttachedPrograms;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Keeps one enforcer's programs on the links of a bridge. Its host program belongs wherever a frame
 * leaves the bridge other than to a container: on the bridge device, the TAP, the stand-in, the
 * veth to Open vSwitch and any interface that an operator has added. Used by one thread at a time.
 */
final class BridgeGuard {
    private final PolicyEnforcer enforcer;
    private final HostState host;

    /** The indexes of the links that have this enforcer's host program. */
    private final Set<Integer> exits = new HashSet<>();

    /** The indexes of the ports that {@link #guardContainers} has served. */
    private final Set<Integer> containers = new HashSet<>();

    BridgeGuard(PolicyEnforcer enforcer, HostState host) {
        this.enforcer = enforcer;
        this.host = host;
    }

    /**
     * Gives a link the predecessor's host program, before it joins the bridge: the containers'
     * programs rely on it while no daemon runs, and until this one has its policies.
     */
    static void inherit(String bridge, String link) {
        try (Links links = new Links();
                AttachedPrograms programs = new AttachedPrograms()) {
            Optional<Link> device = links.byName(bridge);
            Optional<Link> port = links.byName(link);
            if (device.isPresent() && port.isPresent()) {
                programs.copyHostProgram(device.get(), port.get());
            }
        }
    }

    static boolean leadsToContainer(Link port) {
        return port.peerNamespaceId() >= 0;
    }

    /** Whether any process has left the endpoint programs on a port. */
    static boolean hasPrograms(List<Link> links) {
        try (AttachedPrograms programs = new AttachedPrograms()) {
            return links.stream().anyMatch(programs::isContainerPort);
        }
    }

    /**
     * Attaches the host program where it is missing.
     *
     * @param links the bridge device, followed by its ports
     * @param keepsPredecessor whether a predecessor's program is to be used if there is one
     */
    void guardExits(List<Link> links, boolean keepsPredecessor) {
        exits.retainAll(indexes(links));
        if (!links.isEmpty()) {
            HostSnapshot snapshot = host.snapshot();
            enforcer.describeHost(links.getFirst(), snapshot.links(), snapshot.addresses());
        }
        try (AttachedPrograms programs = new AttachedPrograms()) {
            // The bridge device comes first, as new links inherit its program.
            for (Link link : links) {
                unlessGone(() -> guardExit(programs, links.getFirst(), link, keepsPredecessor));
            }
        }
    }

    private void guardExit(
            AttachedPrograms programs, Link bridge, Link link, boolean keepsPredecessor) {
        // A veth of the Docker plugin joins the bridge before its other end moves to the container.
        if (leadsToContainer(link) || programs.isContainerPort(link)) {
            if (exits.remove(link.index())) {
                programs.removeHostProgram(link);
            }
        } else if (!exits.contains(link.index())
                && !(keepsPredecessor && programs.copyHostProgram(bridge, link))) {
            enforcer.guardHost(link);
            if (link.index() == bridge.index()) {
                enforcer.guardInput(bridge);
            }
            exits.add(link.index());
        }
    }

    /**
     * Attaches the programs to the containers' ports, in place of a predecessor's.
     *
     * @return whether any port was new
     */
    boolean guardContainers(List<Link> links) {
        containers.retainAll(indexes(links));
        int before = containers.size();
        try (AttachedPrograms programs = new AttachedPrograms()) {
            for (Link link : links) {
                if (!containers.contains(link.index())
                        && (leadsToContainer(link) || programs.isContainerPort(link))) {
                    unlessGone(() -> enforcer.guard(link));
                    containers.add(link.index());
                }
            }
        }
        return containers.size() > before;
    }

    /** The bridge device, followed by those of its ports that lack a program. */
    static List<Link> incomplete(List<Link> links) {
        List<Link> found = new ArrayList<>();
        try (AttachedPrograms programs = new AttachedPrograms()) {
            for (Link link : links) {
                unlessGone(() -> {
                    if (found.isEmpty()
                            || !(leadsToContainer(link)
                                    ? programs.hasContainerPrograms(link)
                                    : programs.hasHostProgram(link))) {
                        found.add(link);
                    }
                });
            }
        }
        return found;
    }

    /**
     * Attaches the programs that another process has removed.
     *
     * @param links the result of {@link #incomplete}
     * @param policyPorts the ports at which policies are enforced; empty without network policy
     * @return the names of the links that lacked a program
     */
    List<String> repair(List<Link> links, Optional<Set<Integer>> policyPorts) {
        List<String> repaired = new ArrayList<>();
        Set<Integer> guarded = policyPorts.orElse(containers);
        try (AttachedPrograms programs = new AttachedPrograms()) {
            for (Link link : links) {
                boolean hasInput = policyPorts.isPresent() && link.equals(links.getFirst());
                unlessGone(() -> {
                    if (guarded.contains(link.index())
                            ? repairPort(programs, link)
                            : repairExit(programs, link, hasInput)) {
                        repaired.add(link.name());
                    }
                });
            }
        }
        return repaired;
    }

    private boolean repairPort(AttachedPrograms programs, Link port) {
        if (programs.hasContainerPrograms(port)) {
            return false;
        }
        enforcer.guard(port);
        return true;
    }

    private boolean repairExit(AttachedPrograms programs, Link link, boolean hasInput) {
        if (!exits.contains(link.index())
                || programs.hasHostProgram(link) && (!hasInput || programs.hasInputProgram(link))
                // Without TCX a container's program would be replaced.
                || programs.isContainerPort(link)) {
            return false;
        }
        enforcer.guardHost(link);
        if (hasInput) {
            enforcer.guardInput(link);
        }
        return true;
    }

    private static Set<Integer> indexes(List<Link> links) {
        return links.stream().map(Link::index).collect(Collectors.toSet());
    }

    private static void unlessGone(Runnable attach) {
        try {
            attach.run();
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.ENODEV) {
                throw refused;
            }
        }
    }
}
