package weave.tools.observe.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Whether everything can be read, on phones and on walls, of small meshes and large ones. */
@Soak
@Privileged
class PageLayoutIT {
    /**
     * Texts that end in dots and have no title, texts of the map that lie on others, and what is
     * wider than the window.
     */
    private static final String UNREADABLE =
            """
            const found = [];
            const all = [...document.querySelectorAll("main *")];
            const seen = all.filter((one) => one.checkVisibility());
            for (const one of seen) {
                const isCut = getComputedStyle(one).textOverflow === "ellipsis"
                    && one.scrollWidth > one.clientWidth;
                if (isCut && !one.closest("[title]")) {
                    found.push("cut off: " + one.textContent);
                }
            }
            const texts = [...document.querySelectorAll(".tile b, .tile small, .heads span")]
                .map((one) => {
                    const range = document.createRange();
                    range.selectNodeContents(one);
                    const text = range.getBoundingClientRect();
                    const box = one.getBoundingClientRect();
                    return {
                        name: one.textContent,
                        left: Math.max(text.left, box.left),
                        right: Math.min(text.right, box.right),
                        top: Math.max(text.top, box.top),
                        bottom: Math.min(text.bottom, box.bottom),
                    };
                })
                .sort((one, other) => one.top - other.top);
            texts.forEach((one, at) => {
                for (let next = at + 1; texts[next]?.top < one.bottom - 1; next++) {
                    const other = texts[next];
                    if (one.left < other.right - 1 && other.left < one.right - 1) {
                        found.push(one.name + " lies on " + other.name);
                    }
                }
            });
            if (document.documentElement.scrollWidth > innerWidth) {
                found.push("wider than the window");
            }
            return found.slice(0, 10);
            """;

    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path folder) {
        browser = new Browser(folder);
    }

    @AfterAll
    static void quit() {
        browser.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30, 300, 1000})
    void shouldHaveEveryNameToRead(int hosts) throws Exception {
        RecordedStates state = new RecordedStates(1, hosts, 5).longNamed(2).measured(1);
        try (PageServer server = new PageServer(hosts < 10 ? state : state.broken())) {
            browser.open(server.address());
            browser.awaitText("h1", " ");
            for (int width : List.of(360, 1280, 2560)) {
                browser.size(width, 1000);
                String host = width == 1280 ? "&host=" + RecordedStates.peer(1) : "";
                browser.go("#view=map" + host);
                browser.await("all", "document.querySelectorAll('.tile').length === " + hosts);
                assertEquals(List.of(), browser.run(UNREADABLE), String.valueOf(width));
            }
            browser.open("about:blank");
        }
        assertEquals(List.of(), browser.complaints());
    }
}
