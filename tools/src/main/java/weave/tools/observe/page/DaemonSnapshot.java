package weave.tools.observe.page;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.dns.NameEntry;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.links.LinkExchange;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.topology.Connections;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.workload.registry.Workload;

/**
 * The daemon's state at one instant. It is collected on the control loop, so it consists mostly of
 * references to immutable data; the page's thread does the processing.
 *
 * @param atMillis milliseconds since the epoch
 * @param hosts the peers in the topology, including this one, sorted by name
 * @param own this host's connections and targets, without peers and routes
 * @param links link reports: this host's, and those of other hosts while a client is connected
 * @param findings the daemon's findings
 * @param addresses the division of the allocation range; empty if IPAM is off
 * @param inventory without addresses and names while no client is connected
 */
public record DaemonSnapshot(
        long atMillis,
        boolean isReady,
        List<Host> hosts,
        MeshStatus own,
        Map<PeerName, LinkExchange.Heard> links,
        List<FindingReport> findings,
        Optional<IpamStatus> addresses,
        Inventory inventory) {
    public DaemonSnapshot {
        hosts = List.copyOf(hosts);
        links = Map.copyOf(links);
        findings = List.copyOf(findings);
    }

    /**
     * A peer as it advertises itself in the topology.
     *
     * @param connections the connections that it reports
     */
    public record Host(PeerName name, String nickName, Connections connections) {}

    /**
     * The containers of all hosts.
     *
     * @param workloads from the registry; evaluated later, off the control loop
     * @param exposed this host's own addresses
     * @param names the DNS table, unordered and including tombstones
     */
    public record Inventory(
            Supplier<List<Workload>> workloads, List<Cidr> exposed, List<NameEntry> names) {}
}
