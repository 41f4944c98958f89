package weave.tools.datapath;

import weave.core.tuning.Tuning;
import weave.tools.daemon.config.NodeConfig;

/** Everything that decides which datapath a host gets and how it is opened. */
public record DatapathConfig(NodeConfig node, DatapathSettings datapath, Tuning tuning) {
    String bridge() {
        return node.bridge();
    }
}
