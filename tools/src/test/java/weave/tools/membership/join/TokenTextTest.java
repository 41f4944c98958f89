package weave.tools.membership.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.peer.PeerName;
import weave.gossip.membership.Administration.TokenTerms;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.tools.cli.WeaveCommand;

class TokenTextTest {
    private final String token;

    TokenTextTest() throws MembershipException {
        Random random = new Random(1);
        HostIdentity founder = HostIdentity.found(new PeerName(2), "host1", Instant.EPOCH, random);
        TokenTerms terms = new TokenTerms(Duration.ofHours(1), false, false, List.of("192.0.2.1"));
        token =
                new Membership(
                                founder,
                                List.of(),
                                _ -> CompletableFuture.completedFuture(null),
                                InstantSource.fixed(Instant.EPOCH))
                        .administration()
                        .invite(terms, random)
                        .reveal();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s%s",
                "weave join %s%s\r\n",
                "host2# sudo weave join '%s%s' # from host1",
                "\u201Cweave join %s\r\n  %s\u201D.",
                "weave join %s\\\n%s\nand more text",
                "> weave join %s\n> %s",
                "weave: token 12ab admits one host\nweave join %s\u200B%s\n"
            })
    void shouldFindTheTokenWhenItIsPastedWithOtherText(String form) throws Exception {
        String text = form.formatted(token.substring(0, 50), token.substring(50));
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            byte[] file = ("\uFEFF" + text).getBytes(charset);
            assertEquals(token, TokenText.read(new ByteArrayInputStream(file)).reveal());
        }
    }

    @Test
    void shouldSayWhatIsWrongWhenThereIsNoWholeToken() {
        assertTrue(failure("").contains("weave invite"));
        assertTrue(failure("weave join <token>").contains("weave invite"));
        assertTrue(failure(token.substring(0, token.length() - 3)).contains("copy it again"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s%s",
                "jion %s%s",
                "connect %s%s",
                "launch %s%s",
                "join --token=%s%s",
                "join --%s%s",
                "join --token-file=%s%s",
                "join --token-file=/none %s%s",
                "join --help=%s%s",
                "join %s -%s",
                "--http-addr=%s%s join",
                "invite %s%s"
            })
    void shouldPrintNoPartOfTheSecretWhenTheCommandIsMistaken(String form) {
        String[] arguments =
                form.formatted(token.substring(0, 50), token.substring(50)).split(" ", -1);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);

        int status = WeaveCommand.run(arguments, Map.of("WEAVE_CONFIG", ""), out, out);

        assertTrue(status != 0, text::toString);
        assertEquals(1, text.toString().lines().count(), text::toString);
        assertFalse(text.toString().contains(token.substring(62, 70)), text::toString);
    }

    private static String failure(String text) {
        return assertThrows(JoinException.class, () -> TokenText.parse(text)).getMessage();
    }
}
