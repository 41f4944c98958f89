package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CniFilesTest {
    @TempDir private Path folder;

    private Path programs;
    private Path configurations;
    private CniFiles files;

    @BeforeEach
    void make() throws IOException {
        programs = Files.createDirectory(folder.resolve("bin"));
        configurations = Files.createDirectory(folder.resolve("conf"));
        files = new CniFiles(List.of(programs), configurations, true);
    }

    /** Answers VERSION as a standard plugin does. */
    private void install(String plugin, String versions) throws IOException {
        Path program = programs.resolve(plugin);
        Files.writeString(
                program, "#!/bin/sh\necho '{\"supportedVersions\": [" + versions + "]}'\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private JsonNode written() throws IOException {
        return new JsonMapper().readTree(configurations.resolve("10-weave.conflist").toFile());
    }

    @Test
    void shouldChainWhatIsThereInAVersionThatAllKnow() throws IOException {
        install("portmap", "\"0.4.0\", \"1.0.0\"");
        install("bandwidth", "\"1.0.0\", \"1.1.0\"");

        files.installConfiguration();

        assertEquals("1.0.0", written().path("cniVersion").asText());
        assertTrue(written().path("cniVersions").isMissingNode());
        assertEquals(
                List.of("weave-net", "portmap", "bandwidth"),
                written().path("plugins").findValuesAsText("type"));
    }

    @Test
    void shouldDeclareTheBandwidthCapabilityWhenAnEarlierVersionWroteTheFile() throws IOException {
        install("bandwidth", "\"1.0.0\"");
        files.installConfiguration();
        Path file = configurations.resolve("10-weave.conflist");
        Files.writeString(file, Files.readString(file).replace(" \"bandwidth\": true,", ""));
        assertFalse(written().at("/plugins/0/capabilities/bandwidth").asBoolean());

        files.installConfiguration();

        assertTrue(written().at("/plugins/0/capabilities/bandwidth").asBoolean());
    }

    @Test
    void shouldOfferTheNewestVersionWhereAllKnowIt() throws IOException {
        install("portmap", "\"1.0.0\", \"1.1.0\"");

        files.installConfiguration();

        assertEquals("1.1.0", written().path("cniVersions").path(1).asText());
    }

    @Test
    void shouldKeepTheConfigurationThatSomebodyMade() throws IOException {
        Path own = configurations.resolve("10-weave.conflist");
        Files.writeString(own, "{}");

        assertEquals(List.of(own + " is there, and stays as it is"), files.installConfiguration());
        assertEquals("{}", Files.readString(own));
    }

    @Test
    void shouldWriteAgainWhenContainersAreToReachThemselvesOrNot() throws IOException {
        files.installConfiguration();
        assertTrue(written().at("/plugins/0/hairpinMode").asBoolean());

        new CniFiles(List.of(programs), configurations, false).installConfiguration();

        assertFalse(written().at("/plugins/0/hairpinMode").asBoolean(true));
    }

    @Test
    void shouldNameTheFileThatRuntimesReadInPlaceOfOurs() throws IOException {
        files.installConfiguration();
        assertEquals(Optional.empty(), files.precedingConfiguration());

        Path other = Files.createFile(configurations.resolve("10-containerd-net.conflist"));

        assertTrue(files.precedingConfiguration().orElseThrow().contains(other.toString()));
    }
}
