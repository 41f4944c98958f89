package weave.tools.support.http;

import java.util.concurrent.CompletionStage;

/** Answers the requests of one route. Called on the control thread and never blocks it. */
@FunctionalInterface
public interface Handler {
    /**
     * The answer, now or, where something slow has to be asked first, later. What is returned is
     * cancelled if the client goes before.
     */
    CompletionStage<Response> handle(Request request);
}
