package weave.tools.hosts;

import java.util.List;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Forwarding without a daemon, between IPv6-only hosts. Direct routing leaves them to VXLAN. */
@Privileged
@Soak
class UnattendedIpv6IT extends UnattendedCases {
    @Override
    List<String> flags(Host host) {
        return List.of("--datapath=vxlan", DirectHosts.FLAG);
    }

    @Override
    Lab.Stack stack() {
        return Lab.Stack.IPV6;
    }
}
