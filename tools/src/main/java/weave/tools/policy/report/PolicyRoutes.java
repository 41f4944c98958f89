package weave.tools.policy.report;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import weave.core.policy.PortSet;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFormatter;
import weave.tools.support.http.EventStream;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Threads;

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
            Routes routes,
            Supplier<PolicyState> state,
            LearnedNames names,
            Supplier<String> page,
            EventStream log) {
        routes.add(
                "GET",
                "/policy",
                request -> {
                    request.expect();
                    return done(Response.text(Response.OK, page.get()));
                });
        addExplain(routes, state, names);
        routes.add(
                "GET",
                "/policy/log",
                request -> {
                    request.expect();
                    return done(log.answer("begun", () -> ""));
                });
    }

    /** Adds only {@code /policy/explain}, which the live page needs. */
    public static void addExplain(Routes routes, Supplier<PolicyState> state, LearnedNames names) {
        routes.add("GET", "/policy/explain", request -> explain(request, state.get(), names));
    }

    private static CompletionStage<Response> done(Response response) {
        return CompletableFuture.completedStage(response);
    }

    private static CompletionStage<Response> explain(
            Request request, PolicyState state, LearnedNames names) {
        request.expect("from", "to", "port", "json");
        String from = request.one("from", ENDPOINT_SYNTAX);
        String to = request.one("to", ENDPOINT_SYNTAX);
        String port = request.exact("port").stream().findFirst().orElse("");
        boolean isJson = request.flag("json");
        Supplier<Response> response =
                () -> {
                    try {
                        ConnectionExplainer explainer = new ConnectionExplainer(state, names);
                        return isJson
                                ? json(explainer.explanations(from, to, port))
                                : Response.text(Response.OK, explainer.explain(from, to, port));
                    } catch (PolicyException unknown) {
                        return Response.refusal(Response.BAD_REQUEST, unknown.getMessage());
                    }
                };
        // Reading the learned names waits for an update of the tables; the control loop must not.
        return state.readsNames()
                ? CompletableFuture.supplyAsync(response, Threads.perJob("weaved-explain"))
                : done(response.get());
    }

    /** The result for the first address family, and the text for all. */
    private static Response json(List<Explanation> all) {
        Explanation first = all.getFirst();
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("outcome", first.outcome().name().toLowerCase(Locale.ROOT));
        if (first.outcome() == Explanation.Outcome.BLOCKED) {
            body.put("side", first.blocksEgress() ? "egress" : "ingress");
        }
        first.ports()
                .filter(ports -> !ports.isEmpty() && !ports.equals(PortSet.ALL))
                .ifPresent(ports -> {
                    body.put("ports", PolicyFormatter.ports(ports));
                    if (ports.containsOthers()) {
                        body.put("icmp", true);
                    }
                });
        return Response.json(body.put("text", Explanation.text(all)).toString());
    }
}
