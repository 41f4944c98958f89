package weave.tools.cluster;

import java.util.Optional;
import weave.tools.cluster.Scenario.Host;
import weave.tools.cluster.Scenario.Service;
import weave.tools.cluster.Scenario.Transport;

/**
 * A connection to try.
 *
 * @param owner the host that has the address; empty for a cluster IP or an external address
 */
record Probe(
        Host client,
        Kind kind,
        Transport transport,
        String address,
        int port,
        Optional<Host> owner,
        Optional<Service> service) {
    enum Kind {
        POD,
        /** A server on a node's own network, or outside. */
        HOST,
        CLUSTER_IP,
        NODE_PORT,
        /** An address in {@code externalIPs}, or of a load balancer. */
        EXTERNAL
    }

    @Override
    public String toString() {
        return "%s (%s) to %s %s %s:%d%s"
                .formatted(
                        client.name(),
                        client.address(),
                        kind,
                        transport,
                        address,
                        port,
                        service.map(one -> " of " + one.name()).orElse(""));
    }
}
