package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.Texts;

/** The annotation for audit mode in files. */
class PolicyModeTest {
    private static final String AUDIT = "annotations: {weaved.org/mode: audit}";

    private static LoadedPolicies load(String metadata, String label) {
        String selector = "{matchLabels: {app: " + label + "}}";
        String text =
                Texts.file("shop", "plain", "{podSelector: " + selector + "}")
                        + Texts.tiered(
                                "tiered", "Admin", 1, selector, "egress", "Deny {nodes: {}}");
        return Texts.load(text.replace("metadata: {", "metadata: {" + metadata + ", "));
    }

    private static String digest(LoadedPolicies loaded) {
        return PolicyDigest.of(loaded.policies(), loaded.tiered(), loaded.audited());
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "'not a label'"})
    void shouldEnforceNothingWhenPoliciesAreAuditedEvenIfTheyAreFaulty(String label) {
        LoadedPolicies loaded = load(AUDIT, label);

        assertEquals(List.of(), loaded.policies());
        assertEquals(List.of(), loaded.tiered());
        assertEquals(List.of("shop/plain", "tiered"), loaded.audited().names());
        assertTrue(
                loaded.findings().stream()
                        .allMatch(one -> one.severity() == Finding.Severity.WARN));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "annotations: {weaved.org/mode: Audit}   | expected audit or enforce",
                "annotations: {weaved.org/mode: true}    | metadata.annotations.weaved.org/mode is"
                        + " true",
                "annotations: {weave.org/mode: audit}    | has no effect",
                "annotations: {weaved.org/audit: 'true'} | has no effect",
                "annotations: {weaved.io/mode: audit}    | has no effect",
                "annotations: {weave.works/mode: audit}  | has no effect",
                "annotations: {mode: audit}              | has no effect",
                "labels: {weaved.org/mode: audit}        | has no effect"
            })
    void shouldEnforceAndSaySoWhenTheAnnotationHasAMistake(String metadata, String message) {
        LoadedPolicies loaded = load(metadata, "web");

        assertEquals(AuditedPolicies.NONE, loaded.audited());
        assertEquals(
                2,
                loaded.findings().stream().filter(one -> one.message().contains(message)).count(),
                loaded.findings()::toString);
    }

    @Test
    void shouldRefuseTheFileWhenTheAnnotationIsOnAList() {
        String list = "{apiVersion: v1, kind: List, metadata: {%s}, items: []}";

        PolicyException refusal =
                assertThrows(PolicyException.class, () -> Texts.load(list.formatted(AUDIT)));

        assertTrue(refusal.getMessage().contains("on each item"), refusal::getMessage);
        assertEquals(List.of(), Texts.load(list.replace("{%s}", "''")).policies());
    }

    @Test
    void shouldTellFilesApartWhenTheyDifferOnlyInTheMode() {
        String enforced = digest(load("labels: {}", "web"));

        assertEquals(enforced, digest(load("annotations: {weaved.org/mode: enforce}", "web")));
        assertNotEquals(enforced, digest(load(AUDIT, "web")));
    }
}
