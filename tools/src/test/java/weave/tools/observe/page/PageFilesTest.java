package weave.tools.observe.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PageFilesTest {
    private static final Path FOLDER = Path.of("src/main/resources/weave/tools/observe/page");
    private static final Pattern USED =
            Pattern.compile("(?:from|href=|src=) ?\"(?:\\./|/page/)([^\"]+)\"");
    private static final int LINES_MAX = 300;

    private final HttpClient client = HttpClient.newHttpClient();
    private PageServer server;

    @BeforeEach
    void serve() throws IOException {
        server = new PageServer(new RecordedStates(1, 3, 1));
    }

    @AfterEach
    void end() {
        client.close();
        server.close();
    }

    @Test
    void shouldServeEveryFileThatIsUsedAndNoOther() throws Exception {
        TreeSet<String> used = new TreeSet<>(List.of("index.html"));
        TreeSet<String> there = new TreeSet<>();
        try (Stream<Path> files = Files.list(FOLDER)) {
            for (Path file : files.toList()) {
                there.add(file.getFileName().toString());
                Matcher uses = USED.matcher(Files.readString(file));
                while (uses.find()) {
                    used.add(uses.group(1));
                }
            }
        }
        assertEquals(there, used);
        assertEquals(there, new TreeSet<>(Arrays.asList(PageFiles.NAMES)));
        for (String name : there) {
            HttpResponse<String> answer = get("page/" + name);
            assertEquals(200, answer.statusCode(), name);
            assertFalse(answer.body().isEmpty(), name);
        }
        assertEquals(404, get("page/none.js").statusCode());
    }

    @Test
    void shouldIncludeTheLicenceWhenServingTheLayoutLibrary() throws Exception {
        String library = get("page/" + PageFiles.LIBRARY).body();
        assertTrue(library.startsWith("// @dagrejs/dagre "));
        assertTrue(library.contains("Permission is hereby granted"));
    }

    @Test
    void shouldForbidWhatTheDocumentDoesNotBring() throws Exception {
        for (String path : List.of("", "page/main.js", "page/page.css")) {
            HttpResponse<String> answer = get(path);
            String policy = answer.headers().firstValue("content-security-policy").orElseThrow();
            assertTrue(policy.startsWith("default-src 'none'; script-src 'self'; "), policy);
            assertFalse(policy.contains("unsafe"), policy);
            assertEquals("nosniff", answer.headers().firstValue("x-content-type-options").get());
            assertEquals("no-referrer", answer.headers().firstValue("referrer-policy").get());
        }
    }

    @Test
    void shouldSendAFileOnceForEachBuild() throws Exception {
        HttpResponse<String> first = get("page/main.js");
        assertEquals("no-cache", first.headers().firstValue("cache-control").get());
        String tag = first.headers().firstValue("etag").orElseThrow();
        assertEquals('"' + PageFiles.build() + '"', tag);
        HttpResponse<String> again = get("page/main.js", "If-None-Match", tag);
        assertEquals(304, again.statusCode());
        assertEquals("", again.body());
        assertEquals(200, get("page/main.js", "If-None-Match", "\"older\"").statusCode());
        assertTrue(get("").body().contains("data-build=\"" + PageFiles.build() + '"'));
    }

    /** What Maven fills in elsewhere has a meaning of its own in scripts. */
    @Test
    void shouldServeScriptsAsTheyWereWritten() throws Exception {
        for (String name : PageFiles.NAMES) {
            if (!name.equals("index.html")) {
                String written = Files.readString(FOLDER.resolve(name));
                assertEquals(written, get("page/" + name).body(), name);
                assertTrue(written.lines().count() <= LINES_MAX, name + " is long");
            }
        }
    }

    private HttpResponse<String> get(String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.address() + path));
        request.header("Accept", "text/html, */*");
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
