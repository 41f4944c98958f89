package weave.tools.membership;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import weave.gossip.membership.Membership;
import weave.tools.daemon.report.ReportJson;
import weave.tools.support.http.Response;
import weave.tools.support.task.Failures;

/**
 * The response to a command that may change the membership log or a signed document.
 *
 * @param text the result, for standard output
 * @param notes lines for standard error
 * @param isStored whether the change is on disk; it is in effect either way
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record Outcome(String text, List<String> notes, boolean isStored) {
    /** Responds once the change has been written, or could not be. */
    public static CompletableFuture<Response> onceSaved(
            Membership own, String text, List<String> notes) {
        return own.saved()
                .handle((_, failure) ->
                        failure == null
                                ? new Outcome(text, notes, true)
                                : new Outcome(text, withFailure(notes, failure), false))
                .thenApply(Outcome::response);
    }

    private static List<String> withFailure(List<String> notes, Throwable failure) {
        String line =
                "the change is in effect and goes to the connected members, but is not stored"
                        + " here: %s; weaved keeps trying, so do not restart it yet"
                                .formatted(Failures.cause(failure).getMessage());
        return Stream.concat(notes.stream(), Stream.of(line)).toList();
    }

    public Response response() {
        return Response.json(ReportJson.renderValue(this));
    }
}
