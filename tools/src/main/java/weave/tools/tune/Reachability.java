package weave.tools.tune;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;

/** Tests whether gateways and peers respond. */
public final class Reachability {
    private static final int TIMEOUT_MILLIS = 1500;
    static final int MESH_PORT = 6783;

    private Reachability() {}

    /** The addresses of the gateways and peers that respond now. */
    public static List<String> responding(HostAccess host, List<Route> routes, List<String> peers) {
        Stream<String> gateways =
                Stream.concat(routes.stream(), Route.defaults(host).stream())
                        .filter(route -> !route.gateway().isEmpty())
                        .map(route ->
                                route.gateway().startsWith("fe80:")
                                        ? route.gateway() + "%" + route.device()
                                        : route.gateway());
        Stream<String> routed = routes.stream().map(Route::peer).filter(peer -> !peer.isEmpty());
        List<String> all =
                Stream.of(gateways, routed, peers.stream()).flatMap(s -> s).distinct().toList();
        List<String> silent = silent(all);
        return all.stream().filter(address -> !silent.contains(address)).toList();
    }

    /** Those of the IP addresses that do not respond. */
    static List<String> silent(List<String> addresses) {
        return Concurrently.filter(addresses, address -> !responds(address));
    }

    /** A peer's firewall may drop ICMP, but passes the mesh port. */
    private static boolean responds(String address) {
        try (Socket socket = new Socket()) {
            InetAddress ip = InetAddress.getByName(address);
            if (!ip.isReachable(TIMEOUT_MILLIS)) {
                socket.connect(new InetSocketAddress(ip, MESH_PORT), TIMEOUT_MILLIS);
            }
            return true;
        } catch (IOException e) {
            return e instanceof ConnectException
                    && String.valueOf(e.getMessage()).contains("refused");
        }
    }
}
