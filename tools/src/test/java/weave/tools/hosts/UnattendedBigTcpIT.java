package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Forwarding without a daemon, of packets above 64 KB. */
@Privileged
@Soak
class UnattendedBigTcpIT extends UnattendedCases {
    @Override
    List<String> flags(Host host) {
        return List.of("--datapath=vxlan", BigTcpHosts.FLAG);
    }

    @Override
    void checkAcceleration(Host sender, Container from, Container unattended) throws Exception {
        BigTcpHosts.proveBigPackets(
                sender, from.namespace(), unattended.namespace(), unattended.ip());
    }
}
