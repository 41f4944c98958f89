package weave.tools.policy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import weave.tools.support.http.EventStream;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** What operators ask about network policy. */
public final class PolicyRoutes {
    private static final String PLACE = "a container's name or an IP address";

    private PolicyRoutes() {}

    /**
     * Adds {@code /policy}, {@code /policy/explain} and {@code /policy/log}.
     *
     * @param page what is in force, for people
     * @param log a line for each kind of packet that is dropped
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
        routes.add("GET", "/policy/explain", request -> done(explain(request, state.get())));
        routes.add(
                "GET",
                "/policy/log",
                request -> {
                    request.expect();
                    return done(log.answer("begun", () -> ""));
                });
    }

    private static CompletionStage<Response> done(Response response) {
        return CompletableFuture.completedStage(response);
    }

    private static Response explain(Request request, PolicyState state) {
        request.expect("from", "to", "port");
        String from = request.one("from", PLACE);
        String to = request.one("to", PLACE);
        String port = request.exact("port").stream().findFirst().orElse("");
        try {
            return Response.text(Response.OK, new Explanation(state).of(from, to, port));
        } catch (PolicyException unknown) {
            return Response.refusal(Response.BAD_REQUEST, unknown.getMessage());
        }
    }
}
