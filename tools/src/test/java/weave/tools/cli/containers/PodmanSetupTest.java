package weave.tools.cli.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodmanSetupTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "5.8.2, netavark, netavark 1.17.2, weave, weave, ''",
        "4.5.0, netavark, '', weave, weave, ''",
        "4.3.1, cni, '', ipvlan, '', ''",
        "4.3.1, netavark, '', ipvlan, weave, Podman 4.3.1 is too old for netavark plugins",
        "4.9.3, netavark, netavark 1.4.0, weave, weave, netavark 1.4.0 is too old",
        "5.8.2, netavark, netavark 2.0.0, ipvlan, weave, Podman does not find the plugin",
        "5.8.2, netavark, netavark 1.6.0, weave, bridge, Podman's network weave has the driver"
    })
    void shouldNameTheProblemWhenPodmanCannotUseThePlugin(
            String podman,
            String backend,
            String netavark,
            String plugin,
            String driver,
            String expected) {
        String info =
                """
                {"host": {"networkBackend": "%s", "networkBackendInfo": {"version": "%s"}},
                 "plugins": {"network": ["bridge", "%s"]}, "version": {"Version": "%s"}}
                """
                        .formatted(backend, netavark, plugin, podman);
        String problem =
                new PodmanSetup(folder, Optional.empty(), _ -> {})
                        .configure(command -> command.contains("info") ? info : driver + "\n")
                        .orElse("");
        assertTrue(expected.isEmpty() ? problem.isEmpty() : problem.startsWith(expected), problem);
    }

    @Test
    void shouldKeepTheNetworkWhenItExists() throws IOException {
        Path network = Files.writeString(folder.resolve("weave.json"), "{}");

        new PodmanSetup(folder, Optional.empty(), _ -> {}).writeNetwork(folder);

        assertEquals("{}", Files.readString(network));
    }
}
