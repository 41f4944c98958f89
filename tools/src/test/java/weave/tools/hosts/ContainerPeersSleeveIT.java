package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Containers are refused as peers on sleeve, with its bypass. */
@Privileged
@Soak
class ContainerPeersSleeveIT extends ContainerPeersCases {
    @Override
    List<String> datapath() {
        return List.of("--datapath=sleeve");
    }
}
