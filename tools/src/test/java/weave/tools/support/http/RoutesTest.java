package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutesTest {
    private final Routes routes =
            new Routes()
                    .add("GET", "/name", answer("list"))
                    .add("GET", "/name/{id}", request -> text("get " + request.part("id")))
                    .add("PUT", "/name/{id}", request -> text("put " + request.part("id")))
                    .add(
                            "GET",
                            "/name/{id}/{address}",
                            request -> text(request.part("id") + " " + request.part("address")))
                    .add("GET", "/name/self", answer("self"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET    | /name           | 200 list",
                "HEAD   | /name           | 200 list",
                "GET    | /name/self      | 200 self",
                "GET    | /name/a%20b     | 200 get a b",
                "PUT    | /name/a?x=y     | 200 put a",
                "GET    | /name/a/10.0.0.1| 200 a 10.0.0.1",
                "GET    | /name/          | 404 404 page not found",
                "GET    | /name/a/        | 404 404 page not found",
                "GET    | /other/a        | 404 404 page not found",
                "GET    | /name/a/b/c     | 404 404 page not found",
                "DELETE | /name/a         | 405 /name/a accepts GET, PUT only",
                "GET    | /name/%         |"
                        + " 400 malformed request: \"%\": a percent sign wants two hex digits"
            })
    void shouldAskTheHandlerOfMethodAndPath(String method, String target, String expected) {
        assertEquals(expected, answerOf(routes, method, target));
    }

    @Test
    void shouldLeaveTheOriginalAloneWhenACopyIsAddedTo() {
        Routes copy = new Routes(routes).add("PUT", "/name", answer("put"));
        assertEquals("200 put", answerOf(copy, "PUT", "/name"));
        assertEquals("200 list", answerOf(copy, "GET", "/name"));
        assertEquals("405 /name accepts GET only", answerOf(routes, "PUT", "/name"));
    }

    @Test
    void shouldAnswerWithTheRefusalOfAHandlerAndFailWithItsFaults() {
        routes.add(
                "GET",
                "/refusing",
                _ -> {
                    throw new RefusalException(Response.CONFLICT, "not\n  now");
                });
        assertEquals("409 not now", answerOf(routes, "GET", "/refusing"));
        routes.add(
                "GET",
                "/broken",
                _ -> {
                    throw new IllegalStateException("a bug");
                });
        CompletionException failure =
                assertThrows(CompletionException.class, () -> answerOf(routes, "GET", "/broken"));
        assertEquals("a bug", failure.getCause().getMessage());
    }

    private static String answerOf(Routes routes, String method, String target) {
        Response response =
                routes.answer(Request.of(method, target, "")).toCompletableFuture().join();
        return response.status() + " " + response.body().strip();
    }

    private static Handler answer(String body) {
        return _ -> text(body);
    }

    private static CompletableFuture<Response> text(String body) {
        return CompletableFuture.completedFuture(Response.text(Response.OK, body));
    }
}
