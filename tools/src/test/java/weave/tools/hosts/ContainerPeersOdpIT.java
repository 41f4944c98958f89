package weave.tools.hosts;

import java.util.List;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Containers are refused as peers where Open vSwitch carries frames. */
@InKernelLab
@Soak
class ContainerPeersOdpIT extends ContainerPeersCases {
    @Override
    List<String> datapath() {
        return List.of("--datapath=odp");
    }
}
