package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Policy files at the documented limit, in the daemon and the command with their real heaps. */
@Soak
@Privileged
class LargePolicyFileIT {
    private static final int LENGTH_MAX = 64 << 20;
    private static final int LOAD_MINUTES = 4;
    private static final int THREE_LOADS_MINUTES = 3 * LOAD_MINUTES + 1;
    private static final Duration LOADING = Duration.ofMinutes(LOAD_MINUTES);

    private static final String YAML =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata:
              name: p@
            spec:
              podSelector:
                matchLabels:
                  app: db@
              ingress:
              - from:
                - podSelector:
                    matchLabels:
                      app: web@
                ports:
                - port: 5432
            """;

    private static final String JSON =
            """
            \t{"apiVersion":"networking.k8s.io/v1","kind":"NetworkPolicy","metadata":{"name":"p@"},
            \t"spec":{"podSelector":{},"ingress":[{"from":[{"ipBlock":{"cidr":"%/32"}}]}]}}
            """;

    @RegisterExtension final Lab lab = new Lab();

    /** In an item, {@code @} stands for its number and {@code %} for an address of its own. */
    enum Shape {
        DOCUMENTS("", YAML, "---\n", ""),
        LIST("items:\n", "-\n" + YAML.indent(2), "", "kind: List\n"),
        JSON_THAT_SELECTS_EVERY_CONTAINER("{\"items\":[\n", JSON, ",", "],\"kind\":\"List\"}"),
        SHORTEST("", "{kind: NetworkPolicy,metadata: {name: p@}}\n", "---\n", "");

        private final String head;
        private final String item;
        private final String separator;
        private final String tail;

        Shape(String head, String item, String separator, String tail) {
            this.head = head;
            this.item = item;
            this.separator = separator;
            this.tail = tail;
        }

        /** Returns the number of policies. */
        int write(Path file, int lengthMax, int first) throws IOException {
            Path next = file.resolveSibling("next");
            int count = 0;
            try (Writer out = Files.newBufferedWriter(next)) {
                out.write(head);
                long length = (long) head.length() + tail.length();
                for (String text = item(first);
                        length + text.length() <= lengthMax;
                        text = separator + item(first + ++count)) {
                    out.write(text);
                    length += text.length();
                }
                out.write(tail);
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            return count;
        }

        private String item(int number) {
            String address =
                    "11." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255);
            return item.replace("@", "" + number).replace("%", address);
        }
    }

    private Host startWithContainer() throws IOException {
        Host host = lab.host("one");
        Files.writeString(file(host), "{apiVersion: v1, kind: List, items: []}");
        host.start("--policy=" + file(host));
        lab.attached(host);
        return host;
    }

    private static Path file(Host host) {
        return host.folder().resolve("policy.yaml");
    }

    private static void load(Host host, Shape shape, int length, int first) throws IOException {
        String loaded = "weave_policies " + shape.write(file(host), length, first);
        Await.until(
                () -> loaded + "; " + host.log().getLast(),
                LOADING,
                () -> {
                    assertTrue(host.isRunning(), () -> host.log().getLast());
                    return host.get("/metrics").contains(loaded);
                });
    }

    /** Runs it without its description of each policy. */
    private static List<String> check(Host host) {
        return List.of(
                "sh",
                "-c",
                "\"$0\"/bin/weave policy check \"$1\" 2>&1 | tail -n 1",
                System.getProperty("weave.dist"),
                file(host).toString());
    }

    @Test
    void shouldCheckAndEnforceALongList() throws IOException {
        Host host = startWithContainer();
        load(host, Shape.JSON_THAT_SELECTS_EVERY_CONTAINER, 8 << 20, 0);
        String verdict = host.run(check(host)).orFail();
        assertTrue(verdict.contains("no mistake"), verdict);
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = THREE_LOADS_MINUTES, unit = TimeUnit.MINUTES)
    void shouldReplaceOneFileAtTheLimitWithAnother(Shape shape) throws Exception {
        Host host = startWithContainer();
        load(host, shape, LENGTH_MAX, 0);
        load(host, shape, LENGTH_MAX - 1000, 2_000_000);
        Path output = host.folder().resolve("check");
        assertEquals(0, host.start(output, check(host)).waitFor());
        String verdict = Files.readString(output);
        assertTrue(verdict.contains(shape == Shape.SHORTEST ? "errors: " : "no mistake"), verdict);
    }

    /**
     * The kernel keeps the entries of the last but one file; the heap has no room for its rules.
     */
    @Test
    @Timeout(value = THREE_LOADS_MINUTES, unit = TimeUnit.MINUTES)
    void shouldKeepRunningWhenAFileAtTheLimitIsReplacedTwice() throws IOException {
        Host host = startWithContainer();
        for (int i = 0; i < 3; i++) {
            load(host, Shape.JSON_THAT_SELECTS_EVERY_CONTAINER, LENGTH_MAX - i * 1000, i * 400_000);
        }
    }

    @Test
    void shouldCutContainersOffWhenTheirPoliciesNameTooManyRanges() throws IOException {
        Host host = startWithContainer();
        try (Writer out = Files.newBufferedWriter(file(host))) {
            for (int policy = 0; policy < 2000; policy++) {
                out.write("---\nkind: NetworkPolicy\nmetadata: {name: p" + policy + "}\n");
                out.write("spec:\n ingress:\n - from:\n");
                for (int i = 0; i < 800; i++) {
                    out.write("   - ipBlock: {cidr: '%x:%x::/32'}\n".formatted(policy + 1, i));
                }
            }
        }
        Await.until("the limit", LOADING, () -> host.get("/policy").contains("400000 peers"));
    }

    @Test
    void shouldKeepRunningWhenAFileNeedsTooMuchMemory() throws IOException {
        Host host = startWithContainer();
        load(host, Shape.DOCUMENTS, LENGTH_MAX, 0);
        Files.writeString(file(host), "spec: [" + "{},".repeat(LENGTH_MAX / 4) + "]");
        host.awaitLog("need more than 200 MB of memory", LOADING);
        assertTrue(host.get("/report").contains("PolicyFileRejected"));
    }
}
