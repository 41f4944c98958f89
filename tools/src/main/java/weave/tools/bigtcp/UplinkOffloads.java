package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

import java.util.List;
import weave.kernel.link.Link;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.vxlan.NeighbourPath;
import weave.tools.host.monitor.HostSnapshot;

/** An uplink, or a link below one, with its limits. */
record UplinkOffloads(Link link, LinkOffloads.State state) {
    /** Reads a link and those below it, lowest first; empty if the link is gone. */
    static List<UplinkOffloads> stack(HostSnapshot host, LinkOffloads kernel, int index) {
        DeviceGraph devices = DeviceGraph.of(host.links());
        return host.link(index).stream()
                .flatMap(top -> devices.limits(top, kernel).entrySet().stream())
                .map(device -> new UplinkOffloads(device.getKey(), device.getValue()))
                .toList();
    }

    String name() {
        return link.name();
    }

    /** Whether its kernel and driver allow a limit above 64 KB. */
    boolean isCapable() {
        return state.hasIpv4Limits() && state.sizeMax() > LEGACY;
    }

    /** Why it takes no packet above 64 KB on this path, as a relative clause. */
    String whyLimited(NeighbourPath path) {
        if (!state.hasIpv4Limits()) {
            return "which has no BIG TCP before Linux 6.3";
        }
        if (!isCapable()) {
            return "whose driver has no BIG TCP";
        }
        int limit = state.limits().gso(path.isIpv6());
        return limit > LEGACY
                ? "whose gso_max_segs is " + state.segmentsMax()
                : "whose "
                        + (path.isIpv6() ? "gso_max_size" : "gso_ipv4_max_size")
                        + " is "
                        + limit;
    }
}
