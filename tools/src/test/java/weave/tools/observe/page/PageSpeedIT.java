package weave.tools.observe.page;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Whether a large mesh is shown at once, and goes on being shown without effort. */
@Alone
@Soak
@Privileged
class PageSpeedIT {
    private static final int FIRST_MILLIS_MAX = 1_000;
    private static final int UPDATE_MILLIS_MAX = 50;
    private static final int UPDATES = 20;

    @Test
    void shouldShowThreeHundredHostsAtOnce(@TempDir Path folder) throws Exception {
        RecordedStates state = new RecordedStates(1, 300, 10).broken();
        try (PageServer server = new PageServer(state);
                Browser browser = new Browser(folder)) {
            browser.size(1280, 900);
            // Another page of the same kind: what is counted is counted by the same process then.
            browser.open(server.address() + "page/icon.svg");
            double before = browser.workMillis();
            browser.load(server.address() + "#view=map");
            browser.await("all hosts", "document.querySelectorAll('.tile').length === 300");
            double first = browser.workMillis() - before;
            double seen = ((Number) browser.run(SEEN)).doubleValue();
            browser.go("#host=" + RecordedStates.peer(5));
            before = browser.workMillis();
            for (int update = 1; update <= UPDATES; update++) {
                Object drawn = browser.run("return " + DRAWN);
                server.change(change(state, update));
                browser.awaitFrame(DRAWN + " > " + drawn);
            }
            double each = (browser.workMillis() - before) / UPDATES;
            System.out.printf(
                    "300 hosts: seen after %.0f ms, with %.0f ms of work; %.1f ms an update%n",
                    seen, first, each);
            assertTrue(first < FIRST_MILLIS_MAX, "the first view takes " + first + " ms");
            assertTrue(each < UPDATE_MILLIS_MAX, "an update takes " + each + " ms");
        }
    }

    /** When the tiles were there, after the address was entered. */
    private static final String SEEN =
            "return Math.max(...performance.getEntriesByName('weaved')"
                    + ".map(({startTime, duration}) => startTime + duration))";

    private static final String DRAWN = "performance.getEntriesByName('weaved').length";

    /** As a second brings it: new numbers of the selected host, and a container that has come. */
    private static String change(RecordedStates state, int update) {
        Map<String, Object> set = new HashMap<>();
        set.put("rates/" + RecordedStates.peer(5), state.rates(5));
        set.put(
                "container/" + RecordedStates.peer(9) + "/new" + update,
                state.container(9, 100 + update));
        return RecordedStates.change(set, List.of());
    }
}
