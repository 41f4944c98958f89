package weave.tools.docker.proxy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** {@code GET /proxyaddrs}, from which {@code weave env} learns the proxy's addresses. */
final class ProxyRoutes {
    private ProxyRoutes() {}

    /**
     * @param addresses in the format of {@code DOCKER_HOST}
     */
    static void addTo(Routes routes, Supplier<List<String>> addresses) {
        routes.add(
                "GET",
                "/proxyaddrs",
                request -> {
                    request.expect();
                    return CompletableFuture.completedStage(
                            Response.text(
                                    Response.OK,
                                    addresses.get().stream()
                                            .map(address -> address + "\n")
                                            .collect(Collectors.joining())));
                });
    }
}
