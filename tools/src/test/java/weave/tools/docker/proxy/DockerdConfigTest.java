package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DockerdConfigTest {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    -D                       | {}                                 | plain
                    --tls=false --tlscert=a  | ''                                 | plain
                    --tlscert --tls          | {}                                 | plain
                    -D                       | {"tls": false}                     | plain
                    --tlsverify              | {}                                 | verify
                    --tlsverify=1            | {}                                 | verify
                    --tlsverify=True         | {}                                 | verify
                    --tls                    | {}                                 | verify
                    --tls=false --tlsverify  | {}                                 | verify
                    -D                       | {"tlsverify": true}                | verify
                    -D                       | {"tls": true}                      | verify
                    -D                       | {"tls": true, "tlsverify": null}   | verify
                    --tlsverify=false        | {}                                 | tls
                    --tls                    | {"tlsverify": false}               | tls
                    """)
    void shouldDecideAsDockerdDoes(String flags, String file, String expected) throws IOException {
        Files.writeString(daemonJson(), file);
        ProxySettings.Tls tls = read(Map.of(), flags.split(" "));
        assertEquals(expected, tls.verifiesClients() ? "verify" : tls.isOn() ? "tls" : "plain");
    }

    @Test
    void shouldMergeFlagsFileAndEnvironmentWhenEachNamesAFile() throws IOException {
        Files.writeString(root.resolve("own.json"), "{\"tls\":true,\"tlskey\":\"/k\"}", UTF_16);
        assertEquals(
                new ProxySettings.Tls(
                        true,
                        true,
                        true,
                        root.resolve("users/a/.docker/ca.pem"),
                        root.resolve("c"),
                        root.resolve("k")),
                read(Map.of("HOME", "/users/a"), "--config-file", "/own.json", "--tlscert", "/c"));
        assertEquals(
                root.resolve("certs/key.pem"),
                read(Map.of("DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", "/certs")).key());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"tlsverify\": secret", "[\"secret\"]"})
    void shouldRefuseWithoutQuotingWhenTheFileIsBroken(String content) throws IOException {
        Files.writeString(daemonJson(), content);
        String message = assertThrows(IOException.class, () -> read(Map.of())).getMessage();
        assertTrue(message.contains("daemon.json is not a JSON object"), message);
        assertFalse(message.contains("secret"), message);
    }

    private Path daemonJson() throws IOException {
        return Files.createDirectories(root.resolve("etc/docker")).resolve("daemon.json");
    }

    private ProxySettings.Tls read(Map<String, String> environment, String... flags)
            throws IOException {
        return DockerdConfig.read(
                        List.of(flags), environment, name -> Path.of(root.toString(), name))
                .tls();
    }
}
