package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.kernel.vxlan.NeighbourPath;

/**
 * The largest GSO packets that reach every neighbour whole.
 *
 * @param peer the neighbour that prevents BIG TCP, if one does
 * @param obstacle why the sizes are the default, continuing after that peer's name; else empty
 */
record Allowance(GsoSizes sizes, Optional<PeerName> peer, String obstacle) {
    /** IPv6 and TCP with all options, so that the number of segments is not underestimated. */
    private static final int HEADERS_MAX = 100;

    static final Allowance STARTING = none("starting");

    static final Allowance NO_NEIGHBOUR = none("no neighbour is connected");

    static Allowance none(String obstacle) {
        return new Allowance(GsoSizes.DEFAULT, Optional.empty(), obstacle);
    }

    /** Whether no path has been judged yet. */
    boolean isUnknown() {
        return equals(STARTING) || equals(NO_NEIGHBOUR);
    }

    /**
     * @param paths not empty
     * @param devices the links that a path's packets pass; empty if it has no route
     * @param vxlanMax the highest GSO limit of a VXLAN device on this kernel
     * @param mtu of containers
     */
    static Allowance of(
            List<NeighbourPath> paths,
            Function<NeighbourPath, List<UplinkOffloads>> devices,
            int vxlanMax,
            int mtu) {
        GsoSizes sizes = new GsoSizes(Integer.MAX_VALUE, Integer.MAX_VALUE);
        for (NeighbourPath path : paths) {
            Allowance own = of(path, devices.apply(path), vxlanMax, mtu);
            if (!own.sizes.isRaised()) {
                return own;
            }
            sizes = sizes.min(own.sizes);
        }
        return new Allowance(sizes, Optional.empty(), "");
    }

    private static Allowance of(
            NeighbourPath path, List<UplinkOffloads> devices, int vxlanMax, int mtu) {
        String obstacle =
                switch (path.kind()) {
                    case USER_SPACE -> "is not reached by the kernel datapath";
                    case ESP -> "has an encrypted connection";
                    case VXLAN ->
                            vxlanMax > LEGACY
                                    ? ""
                                    : "uses VXLAN, which has no BIG TCP before Linux 7.3";
                    case DIRECT -> "";
                };
        if (!obstacle.isEmpty() || devices.isEmpty()) {
            return by(path, obstacle.isEmpty() ? "has no route" : obstacle);
        }
        int size = Integer.MAX_VALUE;
        for (UplinkOffloads device : devices) {
            long ofSegments = (long) device.state().segmentsMax() * (mtu - HEADERS_MAX);
            size = Math.min(size, device.state().limits().gso(path.isIpv6()));
            size = (int) Math.min(size, ofSegments);
            if (size <= LEGACY) {
                return by(path, "is reached by " + device.name() + ", " + device.whyLimited(path));
            }
        }
        int inVxlan = Math.min(size, vxlanMax);
        int ofIpv4 = path.kind() == NeighbourPath.Kind.DIRECT ? size : inVxlan;
        return new Allowance(new GsoSizes(ofIpv4, inVxlan), Optional.empty(), "");
    }

    private static Allowance by(NeighbourPath path, String obstacle) {
        return new Allowance(GsoSizes.DEFAULT, Optional.of(new PeerName(path.peer())), obstacle);
    }
}
