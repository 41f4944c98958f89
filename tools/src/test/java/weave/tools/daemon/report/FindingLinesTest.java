package weave.tools.daemon.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.kubernetes.ClusterReport;

class FindingLinesTest {
    private static FindingReport warn(String area, String reason, String subject, String message) {
        return FindingReport.of(area, Finding.warn(reason, subject, message, "fix " + subject));
    }

    @Test
    void shouldOnlyAddLinesWhenFindingsHaveReleasedLines() {
        Report released =
                Samples.troubled()
                        .with(new ClusterReport("one", 1, List.of("ranges differ")))
                        .withTroubles(List.of(new ServiceReport("dns", "port 53 is taken")));
        List<FindingReport> findings =
                List.of(
                        warn("dns", "ServiceTrouble", "dns", "port 53 is taken"),
                        warn("kubernetes", "PodRangeDiffers", "range", "ranges differ"),
                        warn("host", "HostUnreachable", "two", "two is not reachable"),
                        warn("connection", "PeerNotConnected", "hots1", "hots1:6783 failed"));

        String page = StatusPage.overview(released.withFindings(findings));

        assertEquals(
                StatusPage.overview(released) + "\n        Finding: two is not reachable\n",
                page.replaceAll(" +(Reason|Remedy): .*\n", ""));
        assertTrue(page.contains("no such host\n         Reason: PeerNotConnected (warn)\n"), page);
        assertTrue(page.contains("differ\n         Reason: PodRangeDiffers (warn)\n"), page);
        assertTrue(page.contains("taken\n         Reason: ServiceTrouble (warn)\n"), page);
        assertTrue(page.endsWith("HostUnreachable (warn)\n         Remedy: fix two\n"), page);
    }

    @Test
    void shouldCountTheRestWhenThereAreMany() {
        List<FindingReport> many =
                IntStream.range(0, 1_000)
                        .mapToObj(host -> warn("host", "HostUnreachable", "h" + host, "gone"))
                        .toList();
        String page = StatusPage.overview(Samples.alone().withFindings(many));
        assertEquals(10, page.lines().filter(line -> line.contains("Finding:")).count());
        assertTrue(page.endsWith("Findings: 990 more; see weave check\n"), page);
    }

    @Test
    void shouldReplaceControlCharactersWhenANicknameHasThem() {
        assertEquals("a??[2J<b>", warn("host", "Any", "", "a\n\033[2J<b>").message());
    }

    @Test
    void shouldLeaveTheKeyOutWhenThereAreNoFindings() {
        assertFalse(ReportJson.render(Samples.alone()).contains("Findings"));
    }
}
