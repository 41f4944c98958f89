package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

import java.util.ArrayList;
import java.util.List;
import weave.kernel.link.Link;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.vxlan.NeighbourPath;
import weave.tools.host.monitor.HostSnapshot;

/** An uplink, or a link below one, with its limits. */
record UplinkOffloads(Link link, LinkOffloads.State state) {
    /**
     * Reads a link and those below it: the parent of a VLAN or macvlan, and the members of a bond
     * or bridge. Each of them cuts a packet above its own limit.
     *
     * @return lowest first; empty if the link is gone
     */
    static List<UplinkOffloads> stack(HostSnapshot host, LinkOffloads kernel, int index) {
        List<Link> links = new ArrayList<>(host.link(index).stream().toList());
        for (int i = 0; i < links.size(); i++) {
            Link upper = links.get(i);
            links.addAll(
                    host.links().stream()
                            .filter(lower -> isBelow(lower, upper) && !links.contains(lower))
                            .toList());
        }
        List<UplinkOffloads> devices = new ArrayList<>();
        for (Link link : links.reversed()) {
            kernel.read(link).ifPresent(state -> devices.add(new UplinkOffloads(link, state)));
        }
        return devices;
    }

    private static boolean isBelow(Link lower, Link upper) {
        boolean hasParent = upper.peerNamespaceId() < 0 && !upper.kind().equals("veth");
        return lower.masterIndex() == upper.index()
                || (hasParent && lower.index() == upper.peerIndex());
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
