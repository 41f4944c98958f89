package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Wireshark reads what two hosts say under a password, with the keys that one of them wrote. */
@Privileged
class KeyLogIT {
    private static final String PASSWORD = "--password=wfvAwt7sj-and-some-more";
    private static final Pattern KEY = Pattern.compile("[0-9a-f]{64}");

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldShowWhatIsEncryptedWhenTheCipherIsTheDefault() throws IOException {
        requireDecrypted("auto", Lab.Stack.IPV4);
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"aes-256-gcm, IPV6", "secretbox, IPV4"})
    void shouldShowWhatIsEncryptedWhenKeysAreLogged(String cipher, Lab.Stack stack)
            throws IOException {
        requireDecrypted(cipher, stack);
    }

    private void requireDecrypted(String cipher, Lab.Stack stack) throws IOException {
        Host one = lab.host("one", stack);
        Host two = lab.host("two", stack);
        lab.cable(one, two);
        Path capture = Tshark.capture(one, "eth0");
        Path keys = one.folder().resolve("keys.log");
        one.start(PASSWORD, "--frame-cipher=" + cipher, "--key-log=" + keys);
        two.start(PASSWORD, "--peers=" + one.address());
        assertDecrypted(one, two, capture, keys, "keyring");
    }

    @Soak
    @Test
    void shouldShowMembersTrafficWhenTheDaemonHasStartedUnencrypted() throws IOException {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Path capture = Tshark.capture(one, "eth0");
        Path keys = one.folder().resolve("keys.log");
        one.start("--key-log=" + keys);
        two.start();
        assertFalse(Files.exists(keys));
        MemberHosts.join(two, MemberHosts.invite(one));
        assertDecrypted(one, two, capture, keys, "membership");
    }

    private void assertDecrypted(Host one, Host two, Path capture, Path keys, String message)
            throws IOException {
        one.awaitConnectedTo(two);
        Container left = lab.attached(one);
        Container right = lab.attached(two);

        String asked = "[one > two] Echo (ping) request";
        String answered = "[two > one] Echo (ping) reply";
        Await.until(
                () -> "both are in " + read(capture, keys, "icmp"),
                Host.SOON,
                () -> {
                    // A packet's summary names only the last frame of its datagram.
                    left.awaitReaches(right, Host.SOON);
                    String shown = read(capture, keys, "icmp");
                    return shown.contains(asked) && shown.contains(answered);
                });
        String said = read(capture, keys, "weave");
        assertTrue(said.contains("features of two"), said);
        assertTrue(said.contains("gossip topology from one"), said);
        assertTrue(said.contains(message), said);
        assertTrue(Files.readString(keys).contains("\nfeatures "));
        assertEquals("", read(capture, keys, "_ws.lua.error || weave.unreadable"));
        assertSecret(one, keys);
        assertNothingIsShownWithout(Tshark.snapshot(capture), keys);
    }

    /** The warning is there, and the keys are nowhere else. */
    private static void assertSecret(Host host, Path keys) throws IOException {
        String warning = "keys of all connections are written to " + keys;
        assertTrue(host.weave("status").orFail().contains(warning));
        host.awaitLog(warning, Host.SOON);
        String all = String.join("\n", host.log()) + host.get("/report") + host.get("/status");
        List<String> secrets =
                KEY.matcher(Files.readString(keys)).results().map(found -> found.group()).toList();
        assertFalse(secrets.isEmpty());
        secrets.forEach(secret -> assertFalse(all.contains(secret)));
    }

    /** Other keys, and a file cut off in the middle, are as good as none. */
    private static void assertNothingIsShownWithout(Path capture, Path keys) throws IOException {
        String encrypted = Tshark.read(capture, "-Y", "weave || weave_sleeve");
        String text = Files.readString(keys);
        Path others = keys.resolveSibling("others.log");
        for (String wrong :
                List.of(
                        KEY.matcher(text).replaceAll("ab".repeat(32)),
                        text.replaceAll("( [0-9a-f]{64} )[0-9a-f]{64}", "$1" + "0".repeat(64)),
                        text.substring(0, text.length() - 20),
                        "\"IPv4\",\"\n\0session \nsession x y z\n")) {
            Files.writeString(others, wrong);
            assertEquals(encrypted, read(capture, others, "weave || weave_sleeve"));
        }
    }

    private static String read(Path capture, Path keys, String filter) {
        return Tshark.read(capture, "-o", "weave.key_log:" + keys, "-Y", filter);
    }

    @Test
    void shouldNotStartWhenTheFileCannotBeWritten() {
        Host host = lab.host("one");
        Path keys = host.folder().resolve("missing/keys.log");
        host.launch("--name=" + host.peerName(), PASSWORD, "--key-log=" + keys);
        host.awaitExit();
        host.awaitLog("cannot write " + keys + ": no such file or directory", Host.SOON);
    }
}
