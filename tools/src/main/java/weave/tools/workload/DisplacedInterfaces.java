package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.tools.host.OwnLinks;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.AttachedContainers.Entrance;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Returns an attached container's {@code ethwe} after Docker has moved it to the host.
 *
 * <p>After a live restore, older Docker versions identify an endpoint's interface by its address or
 * by the driver's name prefix, whichever matches first, and our prefix is {@code ethwe}. When the
 * container then leaves the network, Docker removes {@code ethwe} instead of {@code ethwe0}, and
 * gives it the endpoint's name.
 *
 * @param mtu of containers' interfaces
 */
record DisplacedInterfaces(
        HostEnds host,
        int mtu,
        AddressTwins twins,
        AttachmentTracker tracker,
        WorkloadRegistry registry) {
    private static final Logger LOG = System.getLogger("weaved.host");

    /** Whether a link is the port of an attached container, with its other end on the host. */
    static boolean isSuspect(Link port) {
        return port.name().startsWith(OwnLinks.PORT_PREFIX) && port.peerNamespaceId() < 0;
    }

    /**
     * Moves each back with its addresses, or deletes the veth pair if its container has ended.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    void repair(HostSnapshot now) {
        try (Links links = new Links()) {
            for (Link port : now.links()) {
                if (isSuspect(port)) {
                    links.byIndex(port.peerIndex())
                            .filter(end -> end.name().startsWith(OwnLinks.DOCKER_PEER_PREFIX))
                            .ifPresent(end -> repair(links, port, end));
                }
            }
        }
    }

    private void repair(Links links, Link port, Link end) {
        // The endpoint's own pair is still in the container if the driver was down meanwhile.
        String endpoint = end.name().substring(OwnLinks.DOCKER_PEER_PREFIX.length());
        links.deleteIfThere(OwnLinks.DOCKER_PORT_PREFIX + endpoint);
        Map<Long, List<Entrance>> namespaces;
        try (Namespace own = Namespace.current()) {
            namespaces = AttachedContainers.entrances(own);
        }
        // Before the first scan after a start, only the pid in the port's name identifies it.
        OptionalLong known = tracker.namespace(port.index());
        for (Map.Entry<Long, List<Entrance>> found : namespaces.entrySet()) {
            for (Entrance way : found.getValue()) {
                boolean isOwner =
                        known.isPresent()
                                ? known.getAsLong() == found.getKey()
                                : port.name().equals(OwnLinks.PORT_PREFIX + way.pid());
                if (isOwner && way.pid() > 0 && putBack(links, port, end, way.pid())) {
                    return;
                }
            }
        }
        links.deleteIfThere(port.name());
    }

    /** Returns false if the process is not an attached container's, or has a new interface. */
    private boolean putBack(Links links, Link port, Link end, int pid) {
        try (Container container = new ContainerFinder(null).find(Integer.toString(pid))) {
            ContainerPlug plug = new ContainerPlug(container, host, mtu, twins);
            List<Cidr> addresses = addresses(port, container.namespace().inode());
            if (addresses.isEmpty() || plug.portIfThere().isPresent()) {
                return false;
            }
            links.moveToNamespaceOf(end, pid);
            plug.reattach(end.name(), addresses);
            LOG.log(
                    Level.INFO,
                    "restored the interface of {0}, which Docker had moved to the host",
                    Identity.shown(container.ident()));
            return true;
        } catch (AttachException ended) {
            return false;
        }
    }

    private List<Cidr> addresses(Link port, long inode) {
        Set<Cidr> all = new LinkedHashSet<>();
        registry.snapshot().localInterfaces().stream()
                .filter(one -> one.port() == port.index())
                .forEach(one -> all.addAll(one.addresses()));
        Map<String, Set<Cidr>> stored = tracker.record().given();
        for (String ident : AttachedContainers.inNamespace(inode)) {
            all.addAll(stored.getOrDefault(ident, Set.of()));
        }
        return List.copyOf(all);
    }
}
