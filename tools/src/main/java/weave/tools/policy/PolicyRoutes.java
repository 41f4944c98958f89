package weave.tools.policy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import weave.tools.support.http.EventStream;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** The HTTP routes for network policy. */
public final class PolicyRoutes {
    private static final String ENDPOINT_SYNTAX = "a container's name or an IP address";

    private PolicyRoutes() {}

    /**
     * Adds {@code /policy}, {@code /policy/explain} and {@code /policy/log}.
     *
     * @param page the status page
     * @param log the stream of dropped packets, one line for each kind
     */
    public static void addTo(
            Routes routes, Supplier<PolicyState> state, Supplier<String> page, EventStream log) {
        routes.add(
                "GET",
                "/policy",
                request -> {
                    request.expect();
                    return done(Response.text(Response.OK, page.get()));
                });
        addExplain(routes, state);
        routes.add(
                "GET",
                "/policy/log",
                request -> {
                    request.expect();
                    return done(log.answer("begun", () -> ""));
                });
    }

    /** Adds only {@code /policy/explain}, which the live page needs. */
    static void addExplain(Routes routes, Supplier<PolicyState> state) {
        routes.add("GET", "/policy/explain", request -> done(explain(request, state.get())));
    }

    private static CompletionStage<Response> done(Response response) {
        return CompletableFuture.completedStage(response);
    }

    private static Response explain(Request request, PolicyState state) {
        request.expect("from", "to", "port");
        String from = request.one("from", ENDPOINT_SYNTAX);
        String to = request.one("to", ENDPOINT_SYNTAX);
        String port = request.exact("port").stream().findFirst().orElse("");
        try {
            return Response.text(
                    Response.OK, new ConnectionExplainer(state).explain(from, to, port));
        } catch (PolicyException unknown) {
            return Response.refusal(Response.BAD_REQUEST, unknown.getMessage());
        }
    }
}
