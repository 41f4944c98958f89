package weave.tools.tune;

import com.fasterxml.jackson.annotation.JsonValue;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import weave.gossip.mesh.AddressText;

/**
 * The longest IP packet that is known to reach a peer.
 *
 * @param peer empty for a default route, which cannot be measured
 * @param device that of the route; empty in the daemon's own list
 * @param mtu 0 if the path was not measured
 * @param exact whether longer packets do not arrive or cannot be sent; else it is a lower bound
 */
public record PathMtu(String peer, String device, int mtu, boolean exact, Source source) {
    /** Where the value comes from. */
    public enum Source {
        PROBE,
        DAEMON,
        /** Nothing answered. */
        NONE,
        /** Nothing was sent. */
        SKIPPED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int PEERS_NAMED_MAX = 3;

    /** The result of a complete search along a route; 0 if nothing answered. */
    static PathMtu probed(Route route, int mtu) {
        Source source = mtu > 0 ? Source.PROBE : Source.NONE;
        return new PathMtu(route.peer(), route.device(), mtu, mtu > 0, source);
    }

    static PathMtu skipped(Route route) {
        return new PathMtu(route.peer(), route.device(), 0, false, Source.SKIPPED);
    }

    /** This value as a lower bound. */
    PathMtu orMore() {
        return new PathMtu(peer, device, mtu, false, source);
    }

    /** Measures all routes at once. The result has one element for each, in their order. */
    static List<PathMtu> of(HostAccess host, List<Route> routes, DaemonFacts daemon) {
        return Concurrently.map(
                routes,
                route -> {
                    PathMtu probed = host.probe().apply(route);
                    // The daemon does not tell which of several next hops sets its limit.
                    boolean isMultipath =
                            routes.stream().filter(one -> one.peer().equals(route.peer())).count()
                                    > 1;
                    return isMultipath && probed.exact ? probed : probed.with(daemon, route);
                });
    }

    private PathMtu with(DaemonFacts daemon, Route route) {
        PathMtu best = this;
        InetAddress address = AddressText.literal(peer);
        for (PathMtu known : daemon.pathMtus()) {
            // Sleeve reports the link's MTU until its probes have refuted that.
            boolean isAssumed = known.exact && known.mtu >= route.mtu();
            if (!isAssumed && address != null && address.equals(AddressText.literal(known.peer))) {
                best = best.combined(known.along(route));
            }
        }
        return best;
    }

    private PathMtu along(Route route) {
        int sendable = Math.min(mtu, route.mtu());
        return new PathMtu(route.peer(), route.device(), sendable, exact, source);
    }

    /** Of two limits the lower holds, because flows may take different paths. */
    private PathMtu combined(PathMtu other) {
        if (exact && other.exact) {
            return other.mtu < mtu ? other : this;
        }
        if (exact || other.exact) {
            PathMtu limit = exact ? this : other;
            PathMtu bound = exact ? other : this;
            // The daemon's traffic refutes a limit that only probes meet, but not the reverse.
            return bound.source == Source.DAEMON && bound.mtu > limit.mtu ? bound : limit;
        }
        return other.mtu > mtu ? other : this;
    }

    /** What an inspection says about paths that could not be measured. */
    static List<String> notes(List<PathMtu> paths) {
        List<String> peers =
                paths.stream()
                        .filter(path -> !path.exact && path.source != Source.SKIPPED)
                        .map(path -> path.mtu > 0 ? path.peer + " beyond " + path.mtu : path.peer)
                        .distinct()
                        .toList();
        if (peers.isEmpty()) {
            return List.of();
        }
        if (peers.contains("")) {
            return List.of("no path MTU was measured, so no larger --mtu is advised: name a peer");
        }
        int named = Math.min(peers.size(), PEERS_NAMED_MAX);
        return List.of(
                "cannot measure the path MTU to %s%s, so a larger --mtu may not fit: %s"
                        .formatted(
                                String.join(", ", peers.subList(0, named)),
                                peers.size() > named
                                        ? " and " + (peers.size() - named) + " more"
                                        : "",
                                "allow ping there, and run this as root"));
    }
}
