package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.NamespacePolicy;
import weave.testkit.Seed;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.Texts;

public class PolicyFileTest {
    private static final String HEAD = "kind: NetworkPolicy\nmetadata: {name: a}\n";
    private static final int MUTANTS = Seed.rounds(3000);

    private static final List<String> ODD =
            List.of(
                    ("null ~ [] {} '' “x” *x &x !!binary !!int !x << 0x 0o9 1_0 -0 1e999 .inf"
                                    + " 99999999999 ? | > --- ... %YAML \"\\U99999999\" 😀 items")
                            .split(" "));

    /** Uses most features of the format. */
    private static final String WHOLE =
            """
            # Who may talk to the database.
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: db, namespace: shop, labels: {a: b}}
            spec:
              podSelector:
                matchLabels: {app: db}
                names: ["db-*"]
                subnets: [10.32.0.0/16]
              policyTypes: [Ingress, Egress]
              ingress:
              - from:
                - podSelector: {matchExpressions: [{key: app, operator: In, values: [web, api]}]}
                  namespaceSelector: {}
                - ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.7/32]}
                ports:
                - {protocol: TCP, port: 5432, endPort: 5440}
                - {port: metrics}
              egress:
              - {}
            ---
            kind: List
            items:
            - {kind: NetworkPolicy, metadata: {name: one}}
            - {kind: NetworkPolicy, metadata: {name: two}, spec: {podSelector: {}}}
            """;

    @TempDir private Path folder;

    private static List<NamespacePolicy> read(String text) {
        return Texts.policies(text);
    }

    private static List<NamespacePolicy> read(Path file) {
        LoadedPolicies loaded = new LoadedPolicies("f");
        PolicyFile.read(file, loaded);
        return loaded.policies();
    }

    private static List<String> names(List<NamespacePolicy> policies) {
        return policies.stream().map(NamespacePolicy::fullName).toList();
    }

    @Test
    void shouldReadAllDocumentsAndListsInOrder() {
        assertEquals(List.of("shop/db", "default/one", "default/two"), names(read(WHOLE)));
        assertEquals(
                List.of("default/a"),
                names(read("{\"kind\":\"NetworkPolicy\",\"metadata\":{\"name\":\"a\"}}")));
        assertEquals(
                List.of("default/a"),
                names(read("kind: NetworkPolicyList\nitems:\n- " + HEAD.replace("\n", "\n  "))));
    }

    @Test
    void shouldTakeAFileOfCommentsForNoPolicies() {
        assertEquals(List.of(), read("# none yet\n"));
        assertEquals(List.of(), read(PolicyFile.NO_POLICIES));
        assertEquals(List.of(), read("kind: List\nitems: []"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", " \t\r\n", "\uFEFF", "---\n---\n", "null", "kind: List\n"})
    void shouldNotTakeABlankFileForNoPolicies(String text) {
        assertThrows(PolicyFile.Blank.class, () -> read(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadTheSameWhateverTheEncodingAndLineEnds(String charset) {
        String json =
                """
                {
                \t"items": [{
                \t\t"kind":\t"NetworkPolicy",
                \t\t"metadata": {"name": "j"}
                \t}],
                \t"kind": "List"
                }
                """;
        // Some of these surrogate pairs fall at the end of the parser's buffer.
        String emoji = "# " + "😀x".repeat(3000) + "\n";
        for (String text : List.of(WHOLE, json, emoji + json + "---\n" + WHOLE)) {
            for (String mark : List.of("", "\uFEFF")) {
                for (String end : List.of("\n", "\r\n")) {
                    byte[] bytes =
                            (mark + text.replace("\n", end)).getBytes(Charset.forName(charset));
                    assertEquals(words(read(text)), words(Texts.load(bytes).policies()));
                }
            }
        }
    }

    private static List<List<String>> words(List<NamespacePolicy> policies) {
        return policies.stream().map(PolicyFormatter::describe).toList();
    }

    @Test
    void shouldNameTheLineWhenTheEncodingIsUnknown() {
        byte[] bytes = (HEAD + "# für\n").getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
                "f cannot be read: line 3 has a control character or another encoding: save the"
                        + " file as UTF-8",
                assertThrows(PolicyException.class, () -> Texts.load(bytes)).getMessage());
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                Arguments.of("", "f is blank: for no policies, write {apiVersion: v1, kind: List,"),
                Arguments.of(
                        HEAD + "spec\n\n\nx: y", "f: cannot be read at line 3: could not find"),
                Arguments.of(
                        HEAD + "x: " + "y".repeat(2 << 20), "f cannot be read: line 3 has a value"),
                Arguments.of(HEAD + "#".repeat(2 << 20), "f cannot be read: line 3 has a value"),
                Arguments.of("x: |\n" + " y\n".repeat(2 << 20), "f cannot be read: line "),
                Arguments.of("a: b: c", "f: cannot be read at line 1: "),
                Arguments.of("kind: List\n\tx", "f: cannot be read at line "),
                Arguments.of(
                        "- kind: NetworkPolicy", "f, line 1: kind is \"\": expected NetworkPolicy"),
                Arguments.of(
                        HEAD + "---\nkind: Pod",
                        "f, line 4: kind is \"Pod\": expected NetworkPolicy"),
                Arguments.of(
                        "kind: List\n"
                                + "items: [{kind: NetworkPolicy, metadata: {name: a}}, {kind: X}]",
                        "f, line 2: kind is \"X\": expected NetworkPolicy"),
                Arguments.of(
                        "kind: List\nitem: []",
                        "f, line 2: unknown field item: expected one of apiVersion, kind,"
                                + " metadata, items"),
                Arguments.of(
                        "kind: List\nitems: {a: {kind: X}}",
                        "f, line 2: items is {\"a\":{\"kind\":\"X\"}}: expected a list"),
                Arguments.of(HEAD + "---\n" + HEAD, "f, line 4: default/a is defined twice"),
                Arguments.of(
                        HEAD + "spec: {podSelector: {}, podSelector: {matchLabels: {a: b}}}",
                        "f: cannot be read at line 3: Duplicate field 'podSelector'"),
                Arguments.of(
                        HEAD + "spec: {podSelector: {matchLabels: {a: &x web, b: *x}}}",
                        "f: cannot be read at line 3: alias *x is not supported:"
                                + " write out its value"),
                Arguments.of(
                        "x: &x {a: b}\n" + HEAD + "spec: {podSelector: {matchLabels: {<<: *x}}}",
                        "f: cannot be read at line 4: alias *x is not supported"),
                Arguments.of(
                        "[".repeat(5_000), "f: cannot be read at line 1: it is nested too deeply"),
                Arguments.of(
                        "{a: ".repeat(5_000),
                        "f: cannot be read at line 1: it is nested too deeply"),
                Arguments.of("kind: NetworkPolicy", "f, line 1: metadata is missing"),
                Arguments.of(
                        "kind: NetworkPolicy\nmetadata: {namespace: x}",
                        "f, line 2: metadata: name is missing"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("refusals")
    void shouldSayInOneLineWhereAFileIsWrong(String text, String begin) {
        PolicyException refused = assertThrows(PolicyException.class, () -> read(text));
        assertTrue(refused.getMessage().startsWith(begin), refused.getMessage());
        assertEquals(1, refused.getMessage().lines().count(), refused.getMessage());
    }

    @Test
    void shouldSayWhatIsWrongWithTheFileItself() throws IOException {
        Path missing = folder.resolve("missing");
        assertEquals(
                missing + ": there is no such file",
                assertThrows(PolicyException.class, () -> read(missing)).getMessage());
        assertEquals(
                folder + " cannot be read: Is a directory",
                assertThrows(PolicyException.class, () -> read(folder)).getMessage());
        Path large = folder.resolve("large");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength((64 << 20) + 1);
        }
        assertEquals(
                large + " is larger than 64 MB",
                assertThrows(PolicyException.class, () -> read(large)).getMessage());
    }

    @Test
    void shouldReadMoreThanParsersAllowByThemselves() throws IOException {
        Path many = folder.resolve("many");
        Files.writeString(many, "\n".repeat(4 << 20) + HEAD);
        assertEquals(List.of("default/a"), names(read(many)));
    }

    @Test
    void shouldReadOrRefuseWhateverItIsGiven() {
        Random random = new Random(Seed.next(PolicyFileTest.class));
        List<String> words = List.of(WHOLE.split("(?<=\\W)|(?=\\W)"));
        int read = 0;
        for (int i = 0; i < MUTANTS; i++) {
            String text = mutant(random, words);
            read +=
                    assertTimeoutPreemptively(
                            Duration.ofSeconds(60),
                            () -> {
                                try {
                                    LoadedPolicies loaded = Texts.load(text);
                                    loaded.policies().forEach(PolicyFormatter::describe);
                                    for (Finding finding : loaded.findings()) {
                                        assertTrue(
                                                finding.message().matches("f, line \\d+: .*"),
                                                text);
                                    }
                                    return 1;
                                } catch (PolicyException refused) {
                                    assertEquals(1, refused.getMessage().lines().count(), text);
                                    return 0;
                                }
                            },
                            text);
        }
        assertTrue(read > 0 && read < MUTANTS, read + " were read");
    }

    /** The file with some words duplicated, removed or swapped, or a character corrupted. */
    public static String mutant(Random random, List<String> words) {
        List<String> all = new ArrayList<>(words);
        for (int i = random.nextInt(3); i >= 0; i--) {
            int at = random.nextInt(all.size());
            String other = words.get(random.nextInt(words.size()));
            switch (random.nextInt(6)) {
                case 0 -> all.remove(at);
                case 1 -> all.add(at, other);
                case 2 -> all.set(at, other);
                case 3 -> all.set(at, (char) random.nextInt(256) + "");
                case 4 -> all.set(at, ODD.get(random.nextInt(ODD.size())));
                default -> all.subList(at, Math.min(all.size(), at + random.nextInt(30))).clear();
            }
        }
        return String.join("", all);
    }
}
