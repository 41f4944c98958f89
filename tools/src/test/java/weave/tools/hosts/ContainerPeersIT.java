package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;

/** Containers are refused as peers where the kernel's VXLAN carries frames. */
@Privileged
class ContainerPeersIT extends ContainerPeersCases {
    @Override
    List<String> datapath() {
        return List.of("--datapath=vxlan");
    }
}
