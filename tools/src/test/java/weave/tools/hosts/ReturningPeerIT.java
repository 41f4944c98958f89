package weave.tools.hosts;

import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A returning peer, on the VXLAN datapath. */
@Soak
@Privileged
class ReturningPeerIT extends ReturningPeerCases {
    @Override
    String flag() {
        return "--datapath=vxlan";
    }

    @Override
    void kill(Host victim, Host neighbour) {
        UnattendedCases.kill(victim, neighbour);
    }
}
