package weave.tools.mesh.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.report.FindingLines;

class PeerVersionsTest {
    private static final String BUILD = "0.2.0+20270101150000.27464aa3";

    @Test
    void shouldReadAVersionOnlyWhenTheRunningDaemonHasAnnouncedIt() {
        Map<String, String> labels = AnnouncedVersion.labels(BUILD, -7);
        assertEquals(Optional.of(BUILD), AnnouncedVersion.read(labels, -7));
        assertEquals(Optional.empty(), AnnouncedVersion.read(labels, 8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "unknown", "1\u001b[2J", "1\n2", "1 2"})
    void shouldIgnoreAVersionWhenItIsOtherText(String text) {
        assertEquals(Optional.empty(), AnnouncedVersion.read(AnnouncedVersion.labels(text, 1), 1));
    }

    @Test
    void shouldCountVersionsInTheOverviewOnlyWhenKnownOnesDiffer() {
        assertEquals("", overview(BUILD, BUILD, null));
        assertEquals(
                "\n        Service: versions\n          Hosts: 1 with 0.1.0, 2 with "
                        + BUILD
                        + ", 1 with unknown\n",
                overview(BUILD, "0.1.0", null, BUILD));
    }

    private static String overview(String... versions) {
        return new VersionReport(
                        Arrays.stream(versions)
                                .map(version ->
                                        new VersionReport.PeerVersion("name", "host", version))
                                .toList())
                .overview(new FindingLines(List.of()));
    }
}
