package weave.tools.kubernetes.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.Shell;

class ExecPluginTest {
    private static final String VERSION = "client.authentication.k8s.io/v1beta1";
    private static final String EXEC = "exec: {apiVersion: " + VERSION + ", command: ./plugin";

    /** The shell function {@code status} prints an ExecCredential with the given status fields. */
    private static final String PRELUDE =
            """
            #!/bin/sh
            cd "$(dirname "$0")"; echo >>runs; run=$(wc -l <runs)
            status() { echo "{'apiVersion':'VERSION','status':{$1}}" | tr "'" '"'; }
            """
                    .replace("VERSION", VERSION);

    @TempDir private Path folder;

    private void writePlugin(String script) throws IOException {
        Files.writeString(folder.resolve("script"), PRELUDE + script);
        // A copy, because a file that this JVM has just written may still be open in a child.
        Shell.run(folder, "install script plugin");
    }

    private Credentials.Provider provider(String user) throws IOException {
        Files.writeString(folder.resolve("ca"), "CA");
        String cluster =
                "server: 'https://s', certificate-authority: ca, extensions:"
                        + " [{name: client.authentication.k8s.io/exec, extension: {audience: a}}]";
        return KubeconfigFile.read(folder, cluster, user).credentials();
    }

    private static String token(Credentials.Provider provider) throws IOException {
        return provider.get().token().orElseThrow();
    }

    @Test
    void shouldPassArgumentsVariablesAndClusterWhenTheyAreConfigured() throws IOException {
        writePlugin("echo \"$KUBERNETES_EXEC_INFO\" >request; status \"'token':'$2-$A'\"");
        String more = ", args: [x y, z], env: [{name: A, value: b}], provideClusterInfo: true}";

        assertEquals("z-b", token(provider(EXEC + more)));

        JsonNode request = new JsonMapper().readTree(folder.resolve("request").toFile());
        assertEquals(VERSION, request.path("apiVersion").asText());
        assertEquals(
                "{'interactive':false,'cluster':{'server':'https://s',"
                        + "'certificate-authority-data':'Q0E=','config':{'audience':'a'}}}",
                request.path("spec").toString().replace('"', '\''));
    }

    @ParameterizedTest
    @CsvSource({"2001-01-01T00:00:00Z,t2", "2999-01-01T00:00:00+02:00,t1"})
    void shouldRunAgainOnlyWhenTheCredentialsHaveExpired(String expiry, String second)
            throws IOException {
        writePlugin("status \"'token':'t$run','expirationTimestamp':'" + expiry + "'\"");
        Credentials.Provider provider = provider(EXEC + "}");

        assertEquals(List.of("t1", second), List.of(token(provider), token(provider)));
    }

    @Test
    void shouldRunAgainWhenTheServerRejectsTheToken() throws IOException {
        writePlugin("status \"'token':'t$run'\"");
        try (FakeApiServer api =
                FakeApiServer.start((request, answer) -> {
                    boolean isValid = request.headers().get("authorization").equals("Bearer t2");
                    answer.whole(isValid ? 200 : 401, "{}");
                })) {
            ApiClient client = FakeApiServer.client(folder, api.serverField(""), EXEC + "}");

            assertThrows(ApiException.class, () -> client.get("/", _ -> null));
            client.get("/", _ -> null);
            client.get("/", _ -> null);
        }
    }

    @Test
    void shouldIgnoreThePluginWhenTheUserHasAToken() throws IOException {
        assertEquals("own", token(provider(EXEC + "}, token: own")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    echo hush; echo hush >&2; exit 3 | failed: exit status 3
                    echo hush | expected JSON
                    true | expected an ExecCredential
                    yes hush | output is too long
                    status "'clientKeyData':'hush'" | a certificate with its key
                    status "'token':'hush hush'" | empty or malformed
                    status "'token':'t','expirationTimestamp':'hush'" | RFC 3339
                    """)
    void shouldReportOneLineWithoutTheOutputWhenThePluginFails(String script, String complaint)
            throws IOException {
        writePlugin(script);

        IOException failure = assertThrows(IOException.class, provider(EXEC + "}")::get);

        assertTrue(failure.getMessage().contains(complaint), failure.getMessage());
        assertEquals(1, failure.getMessage().lines().count());
        for (Throwable each = failure; each != null; each = each.getCause()) {
            assertFalse(each.toString().contains("hush"), each.toString());
        }
    }

    @Test
    void shouldTakeTheTokenWhenAChildKeepsTheOutputOpen() throws IOException {
        writePlugin("sleep 600 & echo $! >pid; status \"'token':'t'\"; sleep 0.2");
        try {
            assertEquals("t", token(provider(EXEC + "}")));
        } finally {
            Shell.run(folder, "kill $(cat pid)");
        }
    }

    @Test
    void shouldShowTheInstallHintWhenThePluginIsMissing() throws IOException {
        Credentials.Provider provider = provider(EXEC + ", installHint: \"get\\nit\"}");

        String message = assertThrows(IOException.class, provider::get).getMessage();

        assertTrue(message.matches("cannot start the exec plugin .*plugin: .*; get it"), message);
    }

    @Test
    void shouldKillThePluginWhenItTimesOut() {
        ExecPluginConfig config =
                new ExecPluginConfig(VERSION, List.of("sleep", "987"), Map.of(), "");

        IOException failure =
                assertThrows(
                        IOException.class, new ExecPlugin(config, Duration.ofMillis(100))::get);

        assertEquals("the exec plugin sleep timed out", failure.getMessage());
        Await.until(
                "the plugin has ended",
                Duration.ofSeconds(20),
                () ->
                        ProcessHandle.current()
                                .children()
                                .noneMatch(child ->
                                        child.info().commandLine().orElse("").endsWith(" 987")));
    }
}
