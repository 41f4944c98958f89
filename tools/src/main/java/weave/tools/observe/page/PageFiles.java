package weave.tools.observe.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import weave.gossip.hash.Sha256;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/**
 * Serves the page's document, style sheets and scripts from the class path, loading them on the
 * first request. They share one {@link #build} ID, by which a page that was loaded from an older
 * daemon detects the upgrade and reloads.
 */
public final class PageFiles {
    /** The document served at {@code /}. */
    private static final String DOCUMENT = "index.html";

    private static final String BUILD = "BUILD";

    /** Placeholder for the preload links, which let browsers fetch all scripts in parallel. */
    private static final String MODULES = "<!-- MODULES -->";

    private static final int BUILD_LENGTH = 16;

    /** Forbids other origins and inline scripts, so names from other hosts cannot inject code. */
    private static final Map<String, String> HEADERS =
            Map.of(
                    "content-security-policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                            + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'",
                    "x-content-type-options",
                    "nosniff",
                    "referrer-policy",
                    "no-referrer",
                    "cache-control",
                    "no-cache");

    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml");

    /** Listed here because a class path directory cannot be enumerated. */
    static final String[] NAMES = {
        DOCUMENT,
        "base.css",
        "graph.css",
        "icon.svg",
        "map.css",
        "matrix.css",
        "page.css",
        "path.css",
        "services.css",
        "table.css",
        "views.css",
        "address.js",
        "decision.js",
        "directory.js",
        "dom.js",
        "filters.js",
        "findings.js",
        "flows.js",
        "graph-layout.js",
        "graph-routes.js",
        "graph-view.js",
        "graph.js",
        "health.js",
        "host.js",
        "layout.js",
        "lines.js",
        "list.js",
        "main.js",
        "map.js",
        "matrix.js",
        "mesh.js",
        "model.js",
        "names.js",
        "news.js",
        "path.js",
        "policy.js",
        "poller.js",
        "relation.js",
        "scale.js",
        "search.js",
        "selection.js",
        "services.js",
        "store.js",
        "stream.js",
        "table.js",
        "top.js",
        "words.js"
    };

    /** The layout library, which the build fetches. An offline build may lack it. */
    static final String LIBRARY = "dagre.js";

    private PageFiles() {}

    /** Lazily loaded file contents. */
    private static final class Files {
        private static final Map<String, byte[]> ALL = read();
        private static final String ID = id(ALL);

        static {
            String scripts =
                    ALL.keySet().stream()
                            .filter(name -> name.endsWith(".js"))
                            .map(name -> "<link rel=\"modulepreload\" href=\"/page/" + name + "\">")
                            .collect(Collectors.joining("\n"));
            String document = new String(ALL.get(DOCUMENT), StandardCharsets.UTF_8);
            ALL.put(
                    DOCUMENT,
                    document.replace(MODULES, scripts)
                            .replace(BUILD, ID)
                            .getBytes(StandardCharsets.UTF_8));
        }

        private static Map<String, byte[]> read() {
            Map<String, byte[]> files = new LinkedHashMap<>();
            List<String> names = new ArrayList<>(List.of(NAMES));
            if (PageFiles.class.getResource(LIBRARY) != null) {
                names.add(LIBRARY);
            }
            for (String name : names) {
                try (InputStream file = PageFiles.class.getResourceAsStream(name)) {
                    files.put(name, file.readAllBytes());
                } catch (IOException e) {
                    throw new UncheckedIOException("cannot read " + name, e);
                }
            }
            return files;
        }

        private static String id(Map<String, byte[]> files) {
            byte[] hash = Sha256.of(files.values().toArray(byte[][]::new));
            return HexFormat.of().formatHex(hash).substring(0, BUILD_LENGTH);
        }
    }

    /** A hash of all files; the page compares it with the one it was loaded with. */
    public static String build() {
        return Files.ID;
    }

    /** Adds {@code /} and {@code /page/<file>}. */
    public static void addTo(Routes routes) {
        routes.add("GET", "/", request -> done(document(request)));
        routes.add(
                "GET",
                "/page/{file}",
                request -> {
                    request.expect();
                    return done(file(request, request.part("file")));
                });
    }

    /** Only browsers get the document. Other clients get the released 404. */
    private static Response document(Request request) {
        boolean isBrowser = request.header("accept").orElse("").contains("text/html");
        return isBrowser ? file(request, DOCUMENT) : notFound();
    }

    private static Response notFound() {
        return Response.refusal(Response.NOT_FOUND, "404 page not found");
    }

    private static Response file(Request request, String name) {
        byte[] content = Files.ALL.get(name);
        if (content == null) {
            return notFound();
        }
        String tag = '"' + build() + '"';
        boolean isCached = request.header("if-none-match").orElse("").contains(tag);
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        Response response =
                isCached
                        ? new Response(Response.NOT_MODIFIED, type, "")
                        : new Response(Response.OK, type, content);
        for (Map.Entry<String, String> header : HEADERS.entrySet()) {
            response = response.with(header.getKey(), header.getValue());
        }
        return response.with("etag", tag);
    }

    private static CompletionStage<Response> done(Response response) {
        return CompletableFuture.completedStage(response);
    }
}
