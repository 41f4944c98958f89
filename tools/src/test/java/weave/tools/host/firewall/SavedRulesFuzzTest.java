package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;
import weave.tools.Mutations;

class SavedRulesFuzzTest {
    private static final String TABLE =
            """
            *filter
            :INPUT DROP [0:0]
            :WEAVE - [0:0]
            -A INPUT -m comment --comment "%s" -j WEAVE
            -A WEAVE -j ACCEPT
            COMMIT
            """;

    private static final List<String> TOKENS =
            List.of(":", " ", "\n", "\r", "\n: ", "\n-A ", " -j ", "\"", "\\E", "(", "\u0085");

    private final Random random = new Random(Seed.next(SavedRulesFuzzTest.class));

    @Test
    void shouldParseWhenTextIsDamaged() {
        for (int round = 0; round < Seed.rounds(5_000); round++) {
            String text = Mutations.of(TABLE.formatted("a"), TOKENS, random);
            SavedRules saved = SavedRules.parse(text);
            assertTrue(saved.count() <= text.lines().count(), text);
            saved.chains().stream().limit(4).forEach(saved::referring);
        }
    }

    /** Other programs choose the comments; iptables-save escapes only quotes and backslashes. */
    @Test
    void shouldFindTheSameRulesWhateverACommentHolds() {
        for (int round = 0; round < Seed.rounds(5_000); round++) {
            String comment = Mutations.of("a\n-A WEAVE -j DROP\n:OTHER -", TOKENS, random);
            comment = comment.substring(0, Math.min(255, comment.length()));
            String text = TABLE.formatted(comment.replace("\\", "\\\\").replace("\"", "\\\""));
            SavedRules saved = SavedRules.parse(text);
            assertEquals(List.of("INPUT", "WEAVE"), List.copyOf(saved.chains()), text);
            assertEquals(List.of("-j ACCEPT"), saved.rules("WEAVE"), text);
            assertEquals(1, saved.referring("WEAVE").size(), text);
        }
    }
}
