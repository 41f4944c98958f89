package weave.tools.datapath;

import java.util.Optional;
import weave.core.tuning.Tuning;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.NodeConfig;

/**
 * Everything that decides which datapath a host gets and how it is opened.
 *
 * @param range {@code --ipalloc-range}; empty if address allocation is off
 */
public record DatapathConfig(
        NodeConfig node, DatapathSettings datapath, Tuning tuning, Optional<Cidr> range) {
    String bridge() {
        return node.bridge();
    }
}
