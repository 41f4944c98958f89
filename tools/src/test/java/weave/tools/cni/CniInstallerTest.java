package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class CniInstallerTest {
    private Path programs;
    private Path configurations;
    private Path configuration;
    private Path source;
    private CniInstaller installer;
    private boolean needsNftables;

    @BeforeEach
    void createFolders(@TempDir Path folder) throws IOException {
        programs = Files.createDirectory(folder.resolve("bin"));
        configurations = Files.createDirectory(folder.resolve("conf"));
        configuration = configurations.resolve("10-weave.conflist");
        source = Files.writeString(folder.resolve("weave-cni"), "current");
        installer =
                new CniInstaller(
                        new CniFiles(List.of(programs), configurations, true),
                        () -> source,
                        () -> needsNftables);
        install("portmap");
    }

    @Test
    void shouldKeepPortmapOnNftablesWhenIptablesHasLackedItsModules() throws IOException {
        installer.run();
        assertFalse(Files.readString(configuration).contains("backend"));
        for (boolean isLacking : List.of(true, false)) {
            needsNftables = isLacking;
            installer.run();
            assertTrue(Files.readString(configuration).contains("\"backend\": \"nftables\""));
        }
    }

    private void install(String plugin) throws IOException {
        Path program = Files.writeString(programs.resolve(plugin), "#!/bin/sh\n");
        assertTrue(program.toFile().setExecutable(true));
    }

    /** Makes writes of a file fail, also for root. Deleting the result ends that. */
    private static Path obstruct(Path file) throws IOException {
        return Files.createDirectories(file.resolveSibling(file.getFileName() + ".new/x"));
    }

    private String findingsAfterRun() {
        installer.run();
        return installer.findings().stream()
                .map(finding -> finding.reason() + " " + finding.severity())
                .collect(Collectors.joining(", "));
    }

    @Test
    void shouldWriteNoConfigurationWhenThePluginCannotBeInstalled() throws IOException {
        Path obstacle = obstruct(programs.resolve("weave-net"));
        assertEquals("CniPluginNotInstalled FAIL", findingsAfterRun());
        assertFalse(Files.exists(configuration));

        Files.delete(obstacle);
        assertEquals("", findingsAfterRun());
        assertTrue(Files.exists(configuration));
    }

    @Test
    void shouldOnlyWarnWhenAnOlderPluginCannotBeReplaced() throws IOException {
        install("weave-net");
        install("weave-ipam");
        obstruct(programs.resolve("weave-net"));
        assertEquals("CniPluginNotInstalled WARN", findingsAfterRun());

        Files.writeString(programs.resolve("weave-net"), "current");
        assertEquals("", findingsAfterRun());
    }

    @Test
    void shouldRetryWhenTheConfigurationCannotBeWritten() throws IOException {
        Path obstacle = obstruct(configuration);
        assertEquals("CniConfigurationNotWritten FAIL", findingsAfterRun());

        Files.delete(obstacle);
        assertEquals("", findingsAfterRun());
    }

    @Test
    void shouldChainPortmapWhenItIsInstalledLater() throws IOException {
        Files.delete(programs.resolve("portmap"));
        assertEquals("HostPortsUnavailable WARN", findingsAfterRun());

        install("portmap");
        assertEquals("", findingsAfterRun());
        assertFalse(Files.readString(configuration).contains("1.1.0"));

        Files.delete(programs.resolve("portmap"));
        assertEquals("CniPluginMissing WARN", findingsAfterRun());
    }

    @Test
    void shouldAskForACopyWhenPortmapLinksToAFolderThatIsNotMounted() throws IOException {
        Path portmap = programs.resolve("portmap");
        Files.delete(portmap);
        Files.createSymbolicLink(portmap, programs.resolveSibling("k3s/portmap"));
        assertEquals("HostPortsUnavailable WARN", findingsAfterRun());
        String remedy = installer.findings().getFirst().remedy();
        assertTrue(remedy.startsWith("replace the link " + portmap), remedy);

        Files.delete(portmap);
        install("portmap");
        assertEquals("", findingsAfterRun());
    }

    @Test
    void shouldUpdateItsLoopbackOnlyAtTheStartWhenAnotherVersionWroteIt() throws IOException {
        String other = "another version that calls /run/weave/cni.sock";
        install("loopback");
        Path loopback = Files.writeString(programs.resolve("loopback"), other);
        assertEquals("", findingsAfterRun());
        assertEquals("current", Files.readString(loopback));

        Files.writeString(loopback, other);
        assertEquals("", findingsAfterRun());
        assertEquals(other, Files.readString(loopback));
        assertEquals("current", Files.readString(programs.resolve("weave-net")));

        Files.delete(loopback);
        assertEquals("", findingsAfterRun());
        assertEquals("current", Files.readString(loopback));
    }

    @ParameterizedTest
    @CsvSource({
        "program, ''",
        "link to our program, ''",
        "dangling link, CniPluginMissing WARN",
        "incomplete file, CniPluginMissing WARN",
        "folder, CniPluginMissing WARN"
    })
    void shouldKeepLoopbackWhenItIsNotOurCopy(String kind, String expected) throws IOException {
        Path loopback = programs.resolve("loopback");
        Files.writeString(source, "/run/weave/cni.sock");
        switch (kind) {
            case "program" -> install("loopback");
            case "link to our program" -> Files.createSymbolicLink(loopback, Path.of("weave-net"));
            case "dangling link" -> Files.createSymbolicLink(loopback, Path.of("absent"));
            case "incomplete file" -> Files.createFile(loopback);
            default -> Files.createDirectory(loopback);
        }
        String attributes = "unix:ino,size,mode";
        var before = Files.readAttributes(loopback, attributes, LinkOption.NOFOLLOW_LINKS);

        assertEquals(expected, findingsAfterRun());
        assertEquals(before, Files.readAttributes(loopback, attributes, LinkOption.NOFOLLOW_LINKS));
        assertFalse(Files.exists(programs.resolve("absent")));
        assertTrue(Files.exists(configuration));

        Files.delete(loopback);
        assertEquals("", findingsAfterRun());
        assertEquals(-1, Files.mismatch(source, loopback));
    }

    @Test
    void shouldReportBothWhenLoopbackIsUnusableAndTheConfigurationIsRemoved() throws IOException {
        Files.createFile(programs.resolve("loopback"));
        installer.run();
        Files.delete(configuration);

        assertEquals("CniConfigurationMissing FAIL, CniPluginMissing WARN", findingsAfterRun());
    }

    @Test
    void shouldLeaveFilesAloneWhenOthersChangeThemLater() throws IOException {
        installer.run();
        Files.writeString(programs.resolve("weave-net"), "newer");
        Files.delete(configuration);

        assertEquals("CniConfigurationMissing FAIL", findingsAfterRun());
        assertEquals("newer", Files.readString(programs.resolve("weave-net")));

        Files.delete(programs.resolve("weave-net"));
        installer.run();
        assertEquals("current", Files.readString(programs.resolve("weave-net")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    05-other.conflist | {'plugins':[{'type':'x'}]} | CniConfigurationShadowed WARN
                    05-other.json     | {                          | CniConfigurationShadowed WARN
                    05-other.bak      | {'type':'x'}               | ``
                    20-other.conf     | {'type':'x'}               | ``
                    00-multus.conf    | {'type':'multus'}          | ``
                    00-own.conf       | {'type':'weave-net'}       | HostPortsUnavailable WARN
                    10-weave.conflist | ``                         | CniConfigurationInvalid FAIL
                    10-weave.conflist | {'plugins':7}              | CniConfigurationInvalid FAIL
                    10-weave.conflist | {'plugins':[               | CniConfigurationInvalid FAIL
                    10-weave.conflist | {'type':'weave-net','ipam':{'type':'dhcp'}} \
                    | CniPluginMissing WARN, HostPortsUnavailable WARN
                    """)
    void shouldCheckTheFileThatRuntimesUseWhenAnOperatorWritesOne(
            String name, String text, String expected) throws IOException {
        installer.run();
        String generated = Files.readString(configuration);
        Path file = Files.writeString(configurations.resolve(name), text.replace('\'', '"'));
        assertEquals(expected, findingsAfterRun());

        Files.delete(file);
        Files.writeString(configuration, generated);
        assertEquals("", findingsAfterRun());
    }

    @ParameterizedTest
    @CsvSource({
        "--cni-bin-dir=/opt, true, need --setup-cni",
        "--setup-cni --cni-conf-dir=net.d, true, want an absolute path",
        "--setup-cni, flase, want true or false"
    })
    void shouldRefuseWhenASettingIsInvalid(String flags, String hairpin, String message) {
        Environment environment = new Environment(Map.of("HAIRPIN_MODE", hairpin), "host");
        UsageException refusal =
                assertThrows(
                        UsageException.class,
                        () -> Flags.parse(flags.split(" ")).config(environment));
        assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
    }
}
