package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.gossip.membership.JoinToken;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;

/** Steps that the tests of members share. */
final class MemberHosts {
    private MemberHosts() {}

    /** Returns a token for any number of hosts; the first call founds the network. */
    static String invite(Host issuer, String... options) {
        Stream<String> command = Stream.of("invite", "--reusable", "--address=" + issuer.address());
        String printed =
                weave(issuer, Stream.concat(command, Stream.of(options)).toArray(String[]::new))
                        .orFail();
        return printed.substring(printed.indexOf(JoinToken.PREFIX)).strip();
    }

    static void join(Host host, String token) {
        weave(host, "join", token).orFail();
    }

    static void revoke(Host administrator, Host victim) {
        weave(administrator, "revoke", victim.nickname()).orFail();
    }

    /** These commands need the daemon's unix socket. */
    static Result weave(Host host, String... arguments) {
        return host.run(Stream.concat(Stream.of(Host.WEAVE), Stream.of(arguments)).toList());
    }

    static void awaitMembers(Host host, String pattern) {
        Await.until(
                () -> pattern + " in " + host.weave("members", "--all"),
                Host.SOON,
                () -> isFound(pattern, host.weave("members", "--all").stdout()));
    }

    static void awaitStatus(Host host, String pattern) {
        Await.until(
                () -> pattern + " in " + host.get("/status"),
                Host.SOON,
                () -> isFound(pattern, host.get("/status")));
    }

    static void awaitStatusWithout(Host host, String pattern) {
        Await.until(
                () -> "no " + pattern + " in " + host.get("/status"),
                Host.SOON,
                () -> !isFound(pattern, host.get("/status")));
    }

    static void assertRefused(String pattern, Result result) {
        assertEquals(1, result.exit(), result.toString());
        assertEquals(1, result.stderr().lines().count(), result.stderr());
        assertFound(pattern, result.stderr());
    }

    static void assertFound(String pattern, String text) {
        assertTrue(isFound(pattern, text), pattern + " in:\n" + text);
    }

    private static boolean isFound(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).find();
    }
}
