package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Forwarding without a daemon, between hosts that routed directly. */
@Privileged
@Soak
class UnattendedDirectIT extends UnattendedCases {
    @Override
    List<String> flags(Host host) {
        return List.of("--datapath=vxlan", DirectHosts.FLAG);
    }

    @Override
    String overlay() {
        return "direct";
    }
}
