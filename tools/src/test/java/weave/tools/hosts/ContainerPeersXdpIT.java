package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Containers are refused as peers with AF_XDP on the uplink. */
@Privileged
@Soak
class ContainerPeersXdpIT extends ContainerPeersCases {
    @Override
    List<String> datapath() {
        return List.of("--datapath=xdp", "--uplink=eth0");
    }
}
