package weave.tools.weaved;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.daemon.config.ServiceRecord;

class InstallationTest {
    private static final long NO_PROCESS = Integer.MAX_VALUE;

    @TempDir private Path folder;

    @Test
    void shouldAdviseTheServiceOnlyWhenItIsInstalled() throws IOException {
        assertEquals("weave launch <peer>...", installation().startCommand());
        configure("");
        assertEquals("systemctl start weaved", installation().startCommand());
        assertEquals(Optional.empty(), Installation.of(Map.of("WEAVE_CONFIG", "")).file());
    }

    @Test
    void shouldPreferTheRunningServicesAddressWhenTheFileWasEdited() throws IOException {
        configure("--http-addr=/run/a.sock --http-addr /run/b.sock");
        ServiceRecord running = ServiceRecord.ofProcess("/run/old.sock");
        running.write(folder.resolve("service"));
        assertEquals(Optional.of("/run/old.sock"), installation().address());
        new ServiceRecord("/run/old.sock", running.namespace(), NO_PROCESS)
                .write(folder.resolve("service"));
        assertEquals(Optional.of("/run/b.sock"), installation().address());
    }

    @Test
    void shouldNotApplyWhenTheServiceRunsInAnotherNamespace() throws IOException {
        configure("--http-addr=/run/a.sock");
        new ServiceRecord("/run/a.sock", "1", ProcessHandle.current().pid())
                .write(folder.resolve("service"));
        assertEquals(Optional.empty(), installation().file());
        assertEquals(Optional.empty(), installation().address());
        new ServiceRecord("/run/a.sock", "1", NO_PROCESS).write(folder.resolve("service"));
        assertEquals(Optional.of("/run/a.sock"), installation().address());
    }

    @Test
    void shouldFindSecretsWhenTheyAreMistyped() throws IOException {
        configure("--pasword=one two 192.0.2.1\nhost2\n--password = three\n--password='a b' host3");
        assertEquals(List.of("one", "two", "", "three", "a b"), installation().secrets());
    }

    @ParameterizedTest
    @CsvSource({
        "Environment=WEAVE_PASSWORD=x, true",
        "EnvironmentFile=/etc/default/weaved, true",
        "ExecStart=/usr/bin/weaved @/etc/weave/weaved.conf --policy=/etc/p, true",
        "ExecStart=/usr/bin/weaved @/etc/weave/weaved.conf, false",
        "ExecStart=/usr/bin/weaved --handover @/etc/weave/weaved.conf, false",
        "ExecStart=, false",
        " #EnvironmentFile=/etc/default/weaved, false",
        "ProtectHome=no, false"
    })
    void shouldReportADropInWhenItConfiguresTheDaemon(String line, boolean isOverride)
            throws IOException {
        configure("");
        Path dropIns = Files.createDirectory(folder.resolve("weaved.service.d"));
        Files.writeString(dropIns.resolve("a.conf"), "[Service]\n" + line + "\nRestart=no\n");
        assertEquals(isOverride, installation().unitOverride().isPresent());
    }

    private void configure(String text) throws IOException {
        Files.writeString(folder.resolve("weaved.conf"), text);
    }

    private Installation installation() {
        return Installation.at(
                folder.resolve("weaved.conf"),
                folder.resolve("service"),
                folder.resolve("weaved.service"));
    }
}
