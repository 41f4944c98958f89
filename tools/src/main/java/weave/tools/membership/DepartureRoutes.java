package weave.tools.membership;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import weave.gossip.mesh.MeshRouter;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/** The steps of {@code weave reset} that concern the other members. */
record DepartureRoutes(MeshRouter mesh) {
    /** Responds with a line, or with nothing. */
    CompletionStage<Response> warning(Request request) {
        request.expect();
        String text = mesh.membership().current().flatMap(Departure::warning).orElse("");
        return CompletableFuture.completedStage(Response.text(Response.OK, text));
    }

    /** Responds with a line if no member could be told. */
    CompletionStage<Response> announce(Request request) {
        request.expect();
        return mesh.membership()
                .current()
                .filter(Departure::isDue)
                .map(own ->
                        mesh.membership()
                                .depart()
                                .thenApply(isTaken -> isTaken ? "" : Departure.unannounced(own)))
                .orElse(CompletableFuture.completedFuture(""))
                .thenApply(line -> Response.text(Response.OK, line));
    }
}
