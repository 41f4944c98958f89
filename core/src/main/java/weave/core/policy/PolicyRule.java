package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Connections that a policy is about.
 *
 * @param peers of which one must be at the other end; none for anybody
 * @param ports of which one must be the destination's; none for all protocols and ports
 */
public record PolicyRule(List<Peer> peers, List<PolicyPort> ports) {
    boolean fits(String home, Remote remote, Map<String, Map<String, String>> namespaces) {
        for (Peer peer : peers) {
            if (peer.fits(home, remote, namespaces)) {
                return true;
            }
        }
        return peers.isEmpty();
    }

    PortSet ports(List<Workload.NamedPort> named) {
        return ports.isEmpty()
                ? PortSet.ALL
                : PortSet.of(ports.stream().map(port -> port.at(named)).toList());
    }

    /** The domain names among its peers. */
    public Stream<DomainPattern> patterns() {
        return peers.stream()
                .filter(Peer.Domain.class::isInstance)
                .map(peer -> ((Peer.Domain) peer).pattern());
    }

    boolean hasPatterns() {
        for (Peer peer : peers) {
            if (peer instanceof Peer.Domain) {
                return true;
            }
        }
        return false;
    }

    boolean hasNames() {
        return ports.stream().anyMatch(PolicyPort.Name.class::isInstance);
    }
}
