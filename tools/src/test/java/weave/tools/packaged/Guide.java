package weave.tools.packaged;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the code blocks of a page of the manual. A block is a file, if the paragraph before it ends
 * like "as `path` on host1 and host2:". Otherwise it has commands after prompts such as "host1# ",
 * each followed by all its output, in which "…" stands for any text.
 */
final class Guide {
    private static final Pattern FILE = Pattern.compile("as `([^`]+)` on (\\w+( and \\w+)*):$");
    private static final Pattern COMMAND = Pattern.compile("(\\w+)# ((?:.*\\\\\n)*.*)\n((?s).*)");

    /** Commands that change nothing, and may have to wait for the network. */
    private static final Pattern REPEATABLE = Pattern.compile("\\b(ping|explain) ");

    private record Block(String introduction, String text) {}

    private final String page;
    private final Map<String, Shell> shells = new HashMap<>();
    private final Map<String, List<Block>> sections = new LinkedHashMap<>();
    private final List<String> unused;

    Guide(String name) {
        page = assertDoesNotThrow(() -> Files.readString(Path.of("../docs/operating", name)));
        String heading = "";
        String previous = "";
        for (String paragraph : page.strip().split("\n\n", -1)) {
            if (paragraph.startsWith("#")) {
                heading = paragraph.replaceFirst("#+ ", "");
            } else if (paragraph.startsWith("    ")) {
                sections.computeIfAbsent(heading, _ -> new ArrayList<>())
                        .add(new Block(previous.replace('\n', ' '), paragraph.indent(-4)));
            }
            previous = paragraph;
        }
        unused = new ArrayList<>(sections.keySet());
    }

    /** Sets where the commands after this prompt run. */
    Guide on(String prompt, Shell shell) {
        shells.put(prompt, shell);
        return this;
    }

    /** Runs the blocks under these headings. */
    void follow(String... headings) {
        for (String heading : headings) {
            assertNotNull(sections.get(heading), () -> "no code block under: " + heading);
            sections.get(heading).forEach(this::follow);
            unused.remove(heading);
        }
    }

    /** The headings whose blocks have not run. */
    List<String> unused() {
        return List.copyOf(unused);
    }

    /** Returns the words, after checking that the page has them. */
    String quote(String words) {
        assertTrue(page.replaceAll("\\s+", " ").contains(words), () -> "the page lacks: " + words);
        return words;
    }

    private void follow(Block block) {
        Matcher file = FILE.matcher(block.introduction());
        if (file.find()) {
            String save =
                    "mkdir -p $(dirname %1$s); cat >%1$s <<'END'\n%2$sEND"
                            .formatted(file.group(1), block.text());
            Stream.of(file.group(2).split(" and ", -1)).forEach(host -> shell(host).run(save));
            return;
        }
        for (String step : block.text().split("(?m)^(?=\\w+# )", -1)) {
            Matcher parts = COMMAND.matcher(step);
            assertTrue(parts.matches(), () -> "neither a file nor a command: " + step);
            Runnable attempt = () -> run(shell(parts.group(1)), parts.group(2), parts.group(3));
            if (REPEATABLE.matcher(parts.group(2)).find()) {
                Shell.eventually(attempt);
            } else {
                attempt.run();
            }
        }
    }

    private Shell shell(String prompt) {
        assertNotNull(shells.get(prompt), () -> "unknown machine " + prompt);
        return shells.get(prompt);
    }

    private static void run(Shell shell, String command, String shown) {
        // A terminal would show no progress meter of curl.
        String output = shell.run("curl() { command curl -sS \"$@\"; }\n" + command);
        String pattern =
                Stream.of(shown.strip().split("…", -1)).map(Pattern::quote).collect(joining(".*"));
        assertTrue(
                output.strip().matches("(?s)" + pattern),
                () -> command + "\nprinted:\n" + output + "but the page shows:\n" + shown);
    }
}
