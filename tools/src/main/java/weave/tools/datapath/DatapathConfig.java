package weave.tools.datapath;

import java.util.Optional;
import java.util.function.IntSupplier;
import weave.core.tuning.Tuning;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.NodeConfig;

/**
 * Everything that decides which datapath a host gets and how it is opened.
 *
 * @param range {@code --ipalloc-range}; empty if address allocation is off
 * @param mtu the containers' current MTU
 */
public record DatapathConfig(
        NodeConfig node,
        DatapathSettings datapath,
        Tuning tuning,
        Optional<Cidr> range,
        IntSupplier mtu) {
    public DatapathConfig withMtu(IntSupplier current) {
        return new DatapathConfig(node, datapath, tuning, range, current);
    }

    String bridge() {
        return node.bridge();
    }
}
