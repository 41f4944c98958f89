package weave.tools.tune;

import java.util.List;

/**
 * The longest IP packet that is known to reach a peer.
 *
 * @param mtu 0 if the path could not be measured
 */
public record PathMtu(String peer, int mtu) {
    /** The result of a probe along a route. */
    static PathMtu probed(Route route, int mtu) {
        return new PathMtu(route.peer(), mtu);
    }

    /** Measures the paths of the routes that lead to a peer. */
    static List<PathMtu> of(HostAccess host, List<Route> routes, DaemonFacts daemon) {
        return routes.stream().map(host.probe()).toList();
    }

    /** What an inspection says about paths that could not be measured. */
    static List<String> notes(List<PathMtu> paths) {
        return List.of();
    }
}
