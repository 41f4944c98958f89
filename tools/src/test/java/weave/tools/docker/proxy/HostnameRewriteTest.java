package weave.tools.docker.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.regex.PatternSyntaxException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Seed;
import weave.tools.Mutations;

class HostnameRewriteTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            textBlock =
                    """
                    ^[^-]+-(?P<app>[^-]*)-[^-]+$ $app a-web-1 web
                    ^(?P<app_name>.*)_(?<n>\\d)$ ${app_name}x$n.$2 web_1 webx1.1
                    (?:a)(b)(?P<1st>c)(d) $1st$3$0 abcd cdabcd
                    (?P<x>a)|(?P<x>b) <$x> abc <a><b>c
                    (a)|(b) $2 ab b
                    (.*) my-$1 web my-web
                    x* - axxb -a-b-
                    (.*) $$1\\$ web $1\\$
                    (.*) ${1 web ${1
                    ^db$ x web web
                    [[:digit:][:upper:]]+ - a1Bc a-c
                    [^[:^alpha:]] - a1 -1
                    [][(&&]+(a) $1 [(&]a a
                    \\((a)\\Q(\\E(b) $2$1 (a(b ba
                    a{,2}|b{2} - a{,2}bb --
                    (?U)^(.+)-.*$ $1 a-b-c a
                    (?U)^(.+?)-.*$ $1 a-b-c a-b
                    ^(?U:(.+)-)(.+) $2.$1 a-b-c b-c.a
                    (?i)WEB-(\\pN) $1 web-1 1
                    """)
    void shouldFollowGosRulesWhenReplacing(
            String match, String replacement, String name, String expected) {
        assertEquals(expected, new HostnameRewrite(match, replacement).apply(name));
    }

    @Test
    void shouldEndANumberedReferenceAtItsDigitsWhenNoGroupHasTheLongerName() {
        assertEquals("a_bx", new HostnameRewrite("(.)-(.)", "$1_$2x").apply("a-b"));
    }

    @Test
    void shouldRejectWhenAGroupDoesNotExist() {
        for (String replacement : List.of("$2", "$10", "${1x}", "$app_1", "${other}")) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> new HostnameRewrite("(?P<app>.*)", replacement),
                    replacement);
        }
    }

    @Test
    void shouldApplyOrRejectWhenTheFlagsAreDamaged() {
        Random random = new Random(Seed.next(HostnameRewriteTest.class));
        List<String> tokens =
                List.of("(", ")", "[", "]", "(?U)", "(?P<a>", "\\", "\\Q", "{", "$", "${", "[:x:]");
        for (int round = 0; round < Seed.rounds(2_000); round++) {
            String match = Mutations.of("^(?P<app>[[:alpha:]_]+)-(\\d{1,2})$", tokens, random);
            String replacement = Mutations.of("${app}-$2", tokens, random);
            try {
                String _ = new HostnameRewrite(match, replacement).apply("web-1");
            } catch (PatternSyntaxException _) {
                // Reported as a usage error.
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith("has no group"), match);
            }
        }
    }
}
