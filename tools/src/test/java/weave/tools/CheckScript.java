package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs bash with the functions of {@code tools/check}. The script must succeed. */
final class CheckScript {
    private static final String PRELUDE =
            """
            set -euo pipefail
            program=test checkout=$1 top=$2 arguments=()
            cd "$top"
            . "$checkout/tools/setup.sh"
            for part in "$checkout"/tools/src/check/*.sh; do . "$part"; done
            """;

    private static final String TEMPORARY_WORK =
            """
            work=$(mktemp -d)
            trap 'rm -rf "$work"' EXIT
            """;

    private static final String OWN_TOP =
            """
            work=$top/work
            mkdir -p "$work" tools/src
            cp -rn "$checkout/tools/src/check" tools/src/
            touch "$work/problems" "$work/omitted"
            """;

    private CheckScript() {}

    /** In the checkout, which the script must not change; returns the lines of its output. */
    static List<String> run(String script) throws IOException, InterruptedException {
        return run(TidyTest.top(), TEMPORARY_WORK + script);
    }

    /** In a folder that stands for a checkout, and gets a copy of {@code tools/src/check}. */
    static List<String> runIn(Path top, String script) throws IOException, InterruptedException {
        return run(top, OWN_TOP + script);
    }

    private static List<String> run(Path top, String script)
            throws IOException, InterruptedException {
        String checkout = TidyTest.top().toString();
        Process bash =
                new ProcessBuilder("bash", "-c", PRELUDE + script, "bash", checkout, top.toString())
                        .redirectErrorStream(true)
                        .start();
        bash.getOutputStream().close();
        List<String> lines = bash.inputReader().readAllLines();
        assertEquals(0, bash.waitFor(), lines::toString);
        return lines;
    }
}
