package weave.tools.support.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;

/**
 * Which handler answers which method and path. A part of a path in braces, as in {@code
 * /name/{container}}, stands for any one part. Immutable once serving.
 */
public final class Routes {
    private final Map<String, Map<String, Route>> routes = new LinkedHashMap<>();

    private record Route(Body body, Handler handler) {}

    public Routes() {}

    /** A copy that can be added to. */
    public Routes(Routes base) {
        base.routes.forEach((path, methods) -> routes.put(path, new LinkedHashMap<>(methods)));
    }

    /** A route that takes parameters, in the query or a form. */
    public Routes add(String method, String path, Handler handler) {
        return add(method, path, Body.FORM, handler);
    }

    /**
     * @param body what the route takes; all else is refused before {@code handler} is asked
     */
    public Routes add(String method, String path, Body body, Handler handler) {
        routes.computeIfAbsent(path, _ -> new LinkedHashMap<>())
                .put(method, new Route(body, handler));
        return this;
    }

    /** A route that only root may call, and only over a unix socket. */
    public Routes addForRoot(String method, String path, Body body, Handler handler) {
        return add(
                method,
                path,
                body,
                request ->
                        request.isFromRoot()
                                ? handler.handle(request)
                                : refusal(
                                        Response.FORBIDDEN,
                                        "only root may manage members, and not over TCP; run the"
                                                + " weave command with sudo on the daemon's host"));
    }

    /** Whether there is a route for this method and pattern. */
    public boolean has(String method, String path) {
        return routes.getOrDefault(path, Map.of()).containsKey(method);
    }

    /**
     * A copy in which routes that are not allowed respond with {@code refusal}.
     *
     * @param isAllowed takes the method and the pattern of a route
     */
    public Routes restricted(BiPredicate<String, String> isAllowed, Response refusal) {
        Route refused = new Route(Body.UNREAD, _ -> CompletableFuture.completedStage(refusal));
        Routes copy = new Routes(this);
        copy.routes.forEach((path, methods) ->
                methods.replaceAll(
                        (method, route) -> isAllowed.test(method, path) ? route : refused));
        return copy;
    }

    /** What may come with a request; anything where there is no route, as nobody reads it. */
    Body body(String method, String target) {
        Map.Entry<String, Map<String, Route>> found = find(Request.path(target));
        Route route = found == null ? null : found.getValue().get(served(method));
        return route == null ? Body.UNREAD : route.body();
    }

    /** Never throws: what a handler throws becomes a refusal. */
    public CompletionStage<Response> answer(Request request) {
        Map.Entry<String, Map<String, Route>> found = find(request.path());
        if (found == null) {
            return refusal(Response.NOT_FOUND, "404 page not found");
        }
        try {
            Request named = request.withParts(named(found.getKey(), request.path()));
            Route route = found.getValue().get(served(request.method()));
            if (route == null) {
                String accepted = String.join(", ", found.getValue().keySet());
                return refusal(
                        Response.METHOD_NOT_ALLOWED,
                        request.path() + " accepts " + accepted + " only");
            }
            return Objects.requireNonNull(route.handler().handle(named));
        } catch (RefusalException e) {
            return CompletableFuture.completedStage(e.response());
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private static String served(String method) {
        return method.equals("HEAD") ? "GET" : method;
    }

    /** The path itself, or else the first pattern that fits; {@code null} if none does. */
    private Map.Entry<String, Map<String, Route>> find(String path) {
        Map<String, Route> exact = routes.get(path);
        if (exact != null) {
            return Map.entry(path, exact);
        }
        String[] parts = path.split("/", -1);
        for (Map.Entry<String, Map<String, Route>> route : routes.entrySet()) {
            if (fits(route.getKey().split("/", -1), parts)) {
                return route;
            }
        }
        return null;
    }

    private static boolean fits(String[] pattern, String[] parts) {
        boolean fits = pattern.length == parts.length;
        for (int i = 0; fits && i < parts.length; i++) {
            fits = isVariable(pattern[i]) ? !parts[i].isEmpty() : pattern[i].equals(parts[i]);
        }
        return fits;
    }

    private static Map<String, String> named(String route, String path) {
        String[] pattern = route.split("/", -1);
        String[] parts = path.split("/", -1);
        Map<String, String> named = new LinkedHashMap<>();
        for (int i = 0; i < parts.length; i++) {
            if (isVariable(pattern[i])) {
                named.put(pattern[i].substring(1, pattern[i].length() - 1), parts[i]);
            }
        }
        return named;
    }

    private static boolean isVariable(String part) {
        return part.startsWith("{");
    }

    private static CompletionStage<Response> refusal(int status, String reason) {
        return CompletableFuture.completedStage(Response.refusal(status, reason));
    }
}
