package weave.tools.observe.page;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.core.policy.Workload;
import weave.gossip.containers.Entry;
import weave.gossip.dns.NameEntry;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.links.LinkExchange;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.topology.Connections;
import weave.tools.daemon.findings.FindingReport;

/**
 * What the daemon knows at one moment. It is gathered on the control loop, so most of it are
 * references to what never changes; whoever shows it does the work.
 *
 * @param atMillis since 1970
 * @param hosts those of the topology, this one too, ascending by name
 * @param own connections and targets of this host; without peers and routes
 * @param links what hosts tell of theirs: this one, and others if somebody looks
 * @param findings the daemon's list
 * @param addresses how they are shared; empty if nobody hands them out
 * @param stock empty if only the mesh was asked for
 */
public record Known(
        long atMillis,
        boolean isReady,
        List<Host> hosts,
        MeshStatus own,
        Map<PeerName, LinkExchange.Heard> links,
        List<FindingReport> findings,
        Optional<IpamStatus> addresses,
        Optional<Stock> stock) {
    public Known {
        hosts = List.copyOf(hosts);
        links = Map.copyOf(links);
        findings = List.copyOf(findings);
    }

    /**
     * A host as it tells of itself.
     *
     * @param connections as it sees them
     */
    public record Host(PeerName name, String nickName, Connections connections) {}

    /**
     * What the hosts have.
     *
     * @param containers those that are announced, by their hosts
     * @param here those of this host, announced or not, and its own addresses
     * @param names everybody's, in no order, deleted ones too
     * @param cluster whom network policies speak of, pods of all hosts among them
     */
    public record Stock(
            Map<PeerName, List<Entry>> containers,
            List<Resident> here,
            List<NameEntry> names,
            Collection<Workload> cluster) {}

    /**
     * Who has addresses on this host.
     *
     * @param who what people call it, like {@code default/web-1}; empty if nobody has said
     * @param isHost whether these are the host's own
     */
    public record Resident(String ident, String who, List<String> addresses, boolean isHost) {}
}
