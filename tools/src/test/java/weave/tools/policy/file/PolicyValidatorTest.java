package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.policy.Texts;

class PolicyValidatorTest {
    private final List<String> messages = new ArrayList<>();
    @TempDir private Path folder;

    private boolean passes(String text) throws IOException {
        messages.clear();
        Path file = Files.writeString(folder.resolve("p.yaml"), text);
        return new PolicyCheck(_ -> {}, messages::add).run(file, false);
    }

    @Test
    void shouldGiveTheVerdictsOfTheApiServer() throws IOException {
        List<String> cases = Texts.verdicts("api-server-verdicts.txt");
        List<String> different = new ArrayList<>();
        for (String line : cases) {
            if (passes(line.substring(line.indexOf(' '))) != line.startsWith("accepted")) {
                different.add(line + " " + messages);
            }
        }
        assertTrue(cases.size() > 100);
        assertEquals("", String.join("\n", different));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ingress: [{from: []}]               | from is empty, which allows every peer",
                "ingress: [{ports: []}]              | ports is empty, which allows every port",
                "ingress: [{ports: [{port: http}]}]  | matches only in Kubernetes pods",
                "egress: []                          | add Egress to policyTypes",
                "egress: [{to: [{ipBlock: {cidr: 10.1.2.3/8}}]}] | which means 10.0.0.0/8",
                "egress: [{to: [{podSelector: {matchLabels: {a: ''}}}]}] | only an empty label"
            })
    void shouldWarnWhenALegalFieldMisleads(String field, String warning) throws IOException {
        assertTrue(passes(Texts.file("default", "a", "{podSelector: {}, " + field + "}")));
        assertEquals(1, messages.size(), messages.toString());
        assertTrue(messages.getFirst().contains("line 5: warning: "), messages.toString());
        assertTrue(messages.getFirst().contains(warning), messages.toString());
    }

    @Test
    void shouldWarnWhenASelectorContradictsItself() throws IOException {
        String selector =
                "{matchLabels: {a: b}, matchExpressions: [{key: a, operator: DoesNotExist}]}";
        assertTrue(passes(Texts.file("default", "a", "{podSelector: " + selector + "}")));
        assertTrue(messages.getFirst().endsWith("selects no container"), messages.toString());
    }
}
