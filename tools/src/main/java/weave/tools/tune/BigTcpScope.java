package weave.tools.tune;

import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;
import weave.linux.LinuxException;

/** The paths on which a kernel has BIG TCP for IPv4. Probed, because distributions backport it. */
public enum BigTcpScope {
    NONE,
    ROUTED,

    /** With direct routing; this process may not create the device that shows it for VXLAN. */
    AT_LEAST_ROUTED,

    ROUTED_AND_VXLAN;

    private static final long TRIAL_MAC = 0x02_00_00_00_00_01L;
    private static final int TRIAL_MTU = 1500;
    private static final int TRIAL_PORT = 4789;

    static BigTcpScope probe() {
        try (Links links = new Links()) {
            return links.byName("lo")
                    .flatMap(BigTcpScope::offloads)
                    .filter(LinkOffloads.State::hasIpv4Limits)
                    .map(_ -> probeVxlan())
                    .orElse(NONE);
        } catch (LinuxException refused) {
            return NONE;
        }
    }

    private static BigTcpScope probeVxlan() {
        try (Namespace trial = Namespace.create()) {
            return trial.call(() -> {
                try (Links links = new Links()) {
                    return offloads(links.createVxlan("trial", TRIAL_MAC, TRIAL_MTU, TRIAL_PORT))
                            .filter(state -> state.sizeMax() > OffloadLimits.LEGACY)
                            .map(_ -> ROUTED_AND_VXLAN)
                            .orElse(ROUTED);
                }
            });
        } catch (LinuxException refused) {
            return AT_LEAST_ROUTED;
        }
    }

    private static Optional<LinkOffloads.State> offloads(Link link) {
        try (LinkOffloads offloads = new LinkOffloads()) {
            return offloads.read(link);
        }
    }
}
