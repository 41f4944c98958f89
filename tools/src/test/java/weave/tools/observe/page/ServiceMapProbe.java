package weave.tools.observe.page;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** The service map of a daemon in a network namespace, as Chromium shows it. */
public final class ServiceMapProbe implements AutoCloseable {
    private static final String EDGES =
            """
            return [...document.querySelectorAll(".edge")]
                .filter((label) => label.checkVisibility())
                .flatMap(({dataset: {from, to, ports}, innerText}) => {
                    const verdict = innerText.includes("denied") ? " denied" : "";
                    return ports.split(",").map((port) => `${from} -> ${to} ${port}${verdict}`);
                });
            """;

    private final NamespaceRelay relay;
    private final Browser browser;

    /**
     * @param url the page's URL within the namespace, with a port
     * @param folder an empty folder for the browser's profile
     */
    public ServiceMapProbe(NetworkNamespace namespace, String url, Path folder) throws IOException {
        browser = new Browser(folder);
        relay = new NamespaceRelay(namespace, URI.create(url));
        try {
            browser.size(1280, 900);
            browser.open(relay.url());
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** One entry for each edge and port, such as {@code shop/web -> shop/db TCP 5432 denied}. */
    public Set<String> edges() {
        return edges(browser);
    }

    static Set<String> edges(Browser browser) {
        List<?> edges = (List<?>) browser.run(EDGES);
        return edges.stream().map(String::valueOf).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Waits until the map has exactly these edges. */
    public void awaitEdges(Set<String> expected) {
        awaitEdges(_ -> true, expected);
    }

    /** The same, ignoring the edges that do not pass the filter. */
    public void awaitEdges(Predicate<String> filter, Set<String> expected) {
        awaitEdges(browser, filter, expected);
    }

    static void awaitEdges(Browser browser, Predicate<String> filter, Set<String> expected) {
        Await.until(
                () -> expected + ", not " + edges(browser) + ", in: " + browser.text("main"),
                Browser.SOON,
                () ->
                        edges(browser).stream()
                                .filter(filter)
                                .collect(Collectors.toSet())
                                .equals(expected));
    }

    /** Follows the link of a denied edge, and returns the explanation. */
    public String explain(String from, String to) {
        activate(".edge.denied[data-from='%s'][data-to='%s']".formatted(from, to));
        awaitText(".selection h2", from + " → " + to);
        awaitText(".selection .decision", " -> ");
        return browser.text(".selection .decision pre");
    }

    /** Follows a link as soon as it is shown, wherever new traffic moves it meanwhile. */
    public void activate(String selector) {
        browser.activate(selector);
    }

    public void awaitText(String selector, String text) {
        browser.awaitText(selector, text);
    }

    /** How many elements match. */
    public long count(String selector) {
        return browser.count(selector);
    }

    public void screenshot(Path file) throws IOException {
        browser.screenshot(file);
    }

    @Override
    public void close() throws IOException {
        try (relay) {
            browser.close();
        }
    }
}
