package weave.tools.docker.proxy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** The route that tells Docker's clients where to ask. */
public final class ProxyRoutes {
    private ProxyRoutes() {}

    /**
     * Adds it.
     *
     * @param addresses as {@code DOCKER_HOST} has them
     */
    public static void addTo(Routes routes, Supplier<List<String>> addresses) {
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
