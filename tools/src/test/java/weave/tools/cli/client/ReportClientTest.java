package weave.tools.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.Samples;
import weave.tools.daemon.report.ServedReport;
import weave.tools.ipam.IpamReport;
import weave.tools.workload.HostReport;

class ReportClientTest {
    private static final IpamReport ADDRESSES =
            new IpamReport(
                    new IpamReport.Paxos(true, 2, 3),
                    "10.32.0.0/12",
                    1_048_576,
                    2,
                    "10.32.0.0/16",
                    List.of(
                            new IpamReport.Entry(
                                    "10.32.0.0", 4_294_967_296L, Samples.SELF, "one", true, 7)),
                    List.of(new IpamReport.Claim("c1", "10.32.0.1/12")),
                    List.of("c2"),
                    List.of(new IpamReport.Waiting("c2", "10.32.0.0/12", "space from \"two\"")),
                    List.of(new IpamReport.Conflict("two", "says so", List.of("10.32.0.0/30"))),
                    "No space left on device",
                    new IpamReport.Ipv6("fd48::/64", "fd48::a20:0/108", true, false));
    private static final IpamReport FRESH =
            new IpamReport(null, "", 0, 0, "", null, null, null, List.of(), List.of(), null, null);

    @TempDir private Path folder;

    @Test
    void shouldGiveTheRecordsThatTheDaemonHas() throws IOException {
        HostReport host = new HostReport("br7", "bridge", null, null, "");
        Report report = Samples.busy().with(ADDRESSES).with(host);
        try (ServedReport daemon = new ServedReport(folder.resolve("http"), report)) {
            ReportClient client = new ReportClient(daemon.client());
            assertEquals(Optional.of(report.version()), client.version());
            assertEquals(Optional.of("br7"), client.bridge());
            assertEquals(report.router().connections(), client.connections());
            assertEquals(Map.of(Samples.SELF, "host1", Samples.OTHER, "host2"), client.nickNames());
            assertEquals(Optional.of(ADDRESSES), client.ipam());
        }
    }

    @Test
    void shouldGiveNothingOfWhatTheDaemonDoesWithout() throws IOException {
        Path socket = folder.resolve("http");
        try (ServedReport daemon = new ServedReport(socket, Samples.alone())) {
            ReportClient client = new ReportClient(daemon.client());
            assertEquals(Optional.empty(), client.bridge());
            assertEquals(List.of(), client.connections());
            assertEquals(Optional.empty(), client.ipam());
        }
        try (ServedReport daemon = new ServedReport(socket, Samples.alone().with(FRESH))) {
            assertEquals(Optional.of(FRESH), new ReportClient(daemon.client()).ipam());
        }
    }
}
