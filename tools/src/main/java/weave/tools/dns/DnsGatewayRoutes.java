package weave.tools.dns;

import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import weave.tools.host.DockerBridge;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** The route that picks an address for containers when the DNS server listens on all addresses. */
public final class DnsGatewayRoutes {
    private DnsGatewayRoutes() {}

    /**
     * @param bridges the bridges through which containers reach this host, the preferred one first
     */
    public static void addTo(Routes routes, List<String> bridges) {
        Executor slowWork = Executors.newVirtualThreadPerTaskExecutor();
        routes.add(
                "GET",
                "/dns-gateway",
                _ -> CompletableFuture.supplyAsync(() -> gateway(bridges), slowWork));
    }

    /** Looked up for each request: Docker creates its bridge after the daemon has started. */
    private static Response gateway(List<String> bridges) {
        try {
            for (String bridge : bridges) {
                Optional<String> address = DockerBridge.address(bridge);
                if (address.isPresent()) {
                    return Response.text(Response.OK, address.get());
                }
            }
        } catch (SocketException e) {
            return Response.refusal(
                    Response.INTERNAL_SERVER_ERROR,
                    "cannot read the host's addresses: " + e.getMessage());
        }
        return Response.refusal(
                Response.CONFLICT,
                "containers have no address to reach the DNS server at: neither "
                        + String.join(" nor ", bridges)
                        + " has one; start Docker, run weave expose, or set --dns-listen-address");
    }
}
