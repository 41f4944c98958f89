package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.endpoint.AttachedPrograms;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.VxlanNames;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.OdpNames;
import weave.tools.host.WeaveBridge;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Decides which of one enforcer's programs each link of a bridge gets. Used by one thread at a
 * time.
 *
 * <p>The host program belongs wherever a frame leaves the bridge other than to a container. The
 * guest program verifies sources at every port that is neither the daemon's nor a container's: a
 * virtual machine's TAP, a NIC, a tunnel, or a veth whose container is not identified yet.
 */
final class BridgeGuard {
    private static final Logger LOG = System.getLogger("weaved");

    private final PolicyEnforcer enforcer;
    private final HostState host;

    /** The bridge, and the ports behind which the other hosts are. */
    private final Set<String> ownLinks;

    /** The indexes of the links that have this enforcer's host program. */
    private final Set<Integer> exits = new HashSet<>();

    /** The guests' ports, by index. */
    private final Map<Integer, Guest> guests = new HashMap<>();

    /** The indexes of the ports that {@link #guardContainers} has served. */
    private final Set<Integer> containers = new HashSet<>();

    private Predicate<String> isVerified = _ -> false;

    private enum Guest {
        VERIFIED_BY_PREDECESSOR,
        VERIFIED,
        UNVERIFIED
    }

    /** How far this daemon has replaced its predecessor. */
    enum Phase {
        /**
         * The predecessor's programs enforce its policies, and this enforcer's tables are empty.
         */
        WAITING,

        /** A port that leads to another namespace is about to get a container's programs. */
        TAKING_OVER,

        /** Every identified container has its programs. */
        ENFORCING
    }

    BridgeGuard(PolicyEnforcer enforcer, HostState host, DatapathConfig config) {
        this.enforcer = enforcer;
        this.host = host;
        String bridge = config.bridge();
        ownLinks =
                Set.of(
                        bridge,
                        WeaveBridge.tapName(bridge),
                        OdpNames.of(bridge).bridgeEnd(),
                        VxlanNames.standIn(config.node().port() + VxlanLayout.PORT_OFFSET));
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

    /** Whether any process has left the endpoint programs on a port. */
    static boolean hasPrograms(List<Link> links) {
        try (AttachedPrograms programs = new AttachedPrograms()) {
            return links.stream().anyMatch(programs::isContainerPort);
        }
    }

    /** Sets the names of the guests' ports at which sources are verified; at first none. */
    void verifyGuests(Predicate<String> ports) {
        isVerified = ports;
    }

    /**
     * Attaches the host and guest programs where they are missing.
     *
     * @param links the bridge device, followed by its ports
     */
    void guardOthers(List<Link> links, Phase phase) {
        HostSnapshot snapshot = host.snapshot();
        releaseFormerGuests(snapshot, indexes(links));
        if (!links.isEmpty()) {
            enforcer.describeHost(links.getFirst(), snapshot.links(), snapshot.addresses());
        }
        // The bridge device comes first, as new links inherit its program.
        for (Link link : links) {
            if (phase == Phase.ENFORCING) {
                leaveFailureToRepair(() -> enforcer.reclassifyAsGuest(link));
            }
            // A veth of the Docker plugin joins the bridge before its other end moves.
            if (!enforcer.isContainerPort(link)
                    && (phase == Phase.ENFORCING || !link.leadsToNamespace())) {
                guardOther(links.getFirst(), link, phase);
            }
        }
    }

    private void guardOther(Link bridge, Link link, Phase phase) {
        if (ownLinks.contains(link.name())) {
            unlessGone(() -> guardExit(bridge, link, phase));
            return;
        }
        // Before Linux 6.6, the first may convert an ingress qdisc that the second would use.
        leaveFailureToRepair(() -> guardExit(bridge, link, phase));
        leaveFailureToRepair(() -> guardGuest(link, phase));
    }

    /** One guest's port must not keep the others unguarded. */
    private static void leaveFailureToRepair(Runnable attach) {
        try {
            attach.run();
        } catch (LinuxException refused) {
            // The keeper knows the program, and retries and reports it.
            LOG.log(Level.DEBUG, "cannot guard a guest's port: " + refused.getMessage());
        }
    }

    private void guardExit(Link bridge, Link link, Phase phase) {
        if (!exits.contains(link.index())
                && !(phase == Phase.WAITING && enforcer.inheritHostProgram(bridge, link))) {
            enforcer.guardHost(link);
            if (link.index() == bridge.index()) {
                enforcer.guardInput(bridge);
            }
            exits.add(link.index());
        }
    }

    private void guardGuest(Link port, Phase phase) {
        Guest wanted = isVerified.test(port.name()) ? Guest.VERIFIED : Guest.UNVERIFIED;
        if (wanted == Guest.VERIFIED && phase == Phase.WAITING && enforcer.isGuestPort(port)) {
            guests.putIfAbsent(port.index(), Guest.VERIFIED_BY_PREDECESSOR);
        } else if (wanted != guests.get(port.index())) {
            enforcer.guardGuest(port, wanted == Guest.VERIFIED);
            guests.put(port.index(), wanted);
        }
    }

    /** A NIC that leaves the bridge must receive the other hosts' packets again. */
    private void releaseFormerGuests(HostSnapshot snapshot, Set<Integer> present) {
        for (int index : List.copyOf(guests.keySet())) {
            if (!present.contains(index)) {
                snapshot.link(index).ifPresent(link -> unlessGone(() -> enforcer.release(link)));
                guests.remove(index);
            }
        }
        exits.retainAll(present);
    }

    /**
     * Attaches the programs to the containers' ports, in place of a predecessor's.
     *
     * @return whether any port was new
     */
    boolean guardContainers(List<Link> links) {
        containers.retainAll(indexes(links));
        int before = containers.size();
        for (Link link : links) {
            if (!containers.contains(link.index())
                    && (link.leadsToNamespace() || enforcer.isContainerPort(link))) {
                unlessGone(() -> enforcer.guard(link));
                containers.add(link.index());
            }
        }
        return containers.size() > before;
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
