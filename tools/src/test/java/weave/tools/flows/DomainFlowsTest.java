package weave.tools.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.FlowSample;
import weave.kernel.endpoint.LearnedName;
import weave.tools.cli.flows.FlowTable;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowReport;
import weave.tools.policy.TieredHost;
import weave.tools.support.http.Request;

/** Domain names in flows, from the attribution to the table. */
class DomainFlowsTest {
    private static final String SERVER = "203.0.113.7";
    private static final FlowEnd WEB = FlowEnd.of(FlowEnd.Kind.CONTAINER, "web", List.of());

    private final TieredHost host =
            new TieredHost()
                    .tier(
                            "Admin",
                            "names",
                            "egress: [{action: Accept, to: [{domainNames: ['*.example.com']}]}]")
                    .tier(
                            "Baseline",
                            "closed",
                            "egress: [{action: Deny, to: [{networks: [203.0.113.0/24]}]}]");
    private final PolicyAttribution attribution =
            new PolicyAttribution(Optional.of(host.state()), host.names());
    private final FlowHistory history = new FlowHistory((_, _) -> {});
    private final EndRef client = new EndRef(WEB);
    private final EndRef server = new EndRef(ExternalEnds.of(TieredHost.address(SERVER)));
    private long now;

    private void record(String to, int connections, boolean isDenied) {
        AddressPrefix address = TieredHost.address(to);
        var totals = new FlowSample.Totals(connections, 0, 0, 0, 1, 100);
        var sample =
                new FlowSample(
                        TieredHost.PORT,
                        FlowSample.Client.CONTAINER,
                        Optional.of(address),
                        Optional.of(new FlowSample.Target(6, 443, address, 443)),
                        isDenied,
                        false,
                        true,
                        totals);
        history.advance(++now, List.of());
        FlowKey key = new FlowKey(client, server, true, isDenied, false, "", "TCP", 443);
        history.add(key, totals, attribution.cause(sample));
        history.trimIfDue();
    }

    private List<String> recorded() {
        return history.after(0).stream()
                .map(one -> one.key().domain() + one.policies() + one.counts().packets())
                .sorted()
                .toList();
    }

    @Test
    void shouldKeepTheNameWhenAConnectionOutlivesIt() {
        record(SERVER, 1, true);
        LearnedName first = new LearnedName("a.example.com", 5);
        host.resolved(SERVER, first);
        record(SERVER, 1, false);
        host.resolved(SERVER, new LearnedName(first.name(), 0));
        record(SERVER, 0, false);
        host.resolved(SERVER);
        record(SERVER, 0, false);
        host.resolved(SERVER, new LearnedName("b.example.com", 60), first);
        record(SERVER, 0, false);
        record(SERVER, 1, false);
        assertEquals(
                List.of("[closed]1", "a.example.com[names]4", "b.example.com[names]1"), recorded());
    }

    @Test
    void shouldShowNoNameWhenANewConnectionIsAllowedWithoutTheExpiredOne() {
        host.resolved("192.0.2.99", new LearnedName("a.example.com", 0));
        record("192.0.2.99", 1, false);
        record("192.0.2.99", 0, false);
        assertEquals(List.of("[]2"), recorded());
    }

    @Test
    void shouldStayBoundedWhenEveryConnectionHasAnotherName() {
        String label = ("\377".repeat(60) + ".").repeat(3);
        for (int i = 0; i < 2000; i++) {
            host.resolved(SERVER, new LearnedName(label + i + ".example.com", 5));
            record(SERVER, 1, false);
        }
        List<FlowHistory.Entry> entries = history.after(0);
        assertTrue(entries.size() <= 2 * FlowHistory.PORTS_PER_PEER, entries.size() + " flows");
        assertEquals(2000, entries.stream().mapToLong(one -> one.counts().connections()).sum());
        assertTrue(entries.stream().allMatch(one -> one.key().domain().matches("[!-~]{0,253}")));
    }

    private static Flow flow(String address, String domain) {
        return new Flow(
                        WEB,
                        ExternalEnds.of(TieredHost.address(address)),
                        Optional.empty(),
                        "",
                        "TCP",
                        443,
                        Flow.Verdict.ALLOWED,
                        List.of(),
                        new FlowCounts(1, 0, 1, 1),
                        0,
                        0)
                .withDomain(domain);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "to=A.example.com.|a.example.com (203.0.113.7), a.example.com (203.0.113.8)",
                "to=*.org|?[2J.org (203.0.113.7)",
                "by=workload|?[2J.org, a.example.com, public",
                "by=workload&expand=public|203.0.113.9, ?[2J.org, a.example.com",
                "by=workload&to=*.com&expand=a.example.com|a.example.com (203.0.113.7),"
                        + " a.example.com (203.0.113.8)"
            })
    void shouldPrintNamesWhenAnotherHostReportsThem(String parameters, String expected)
            throws IOException {
        List<Flow> sent =
                List.of(
                        flow(SERVER, "a.example.com"),
                        flow("203.0.113.8", "a.example.com"),
                        flow(SERVER, "\033[2J.org"),
                        flow("203.0.113.9", ""));
        var query = FlowRequests.parseStrictly(Request.of("GET", "/flows?" + parameters, ""));
        byte[] response =
                new FlowSelection(query)
                        .apply(new HostFlows(0, 0, sent, List.of(), List.of(), 0, 0), 10)
                        .encode();
        StringWriter table = new StringWriter();
        new FlowTable(new PrintWriter(table))
                .print(FlowMerger.merge(List.of(HostFlows.decode(response, 0)), false));
        List<String> destinations =
                table.toString()
                        .lines()
                        .skip(1)
                        .map(line -> line.split(" {2,}", -1)[2])
                        .sorted()
                        .toList();
        assertEquals(expected, String.join(", ", destinations));
    }

    @Test
    void shouldKeepTheReleasedFormatWhenAFlowHasNoName() throws IOException {
        var report =
                new FlowReport(
                        0, 0, List.of(flow(SERVER, "")), 1, List.of(), 0, 0, List.of(), Map.of());
        byte[] json = FlowJson.write(report);
        assertFalse(new String(json, StandardCharsets.UTF_8).contains("domain"));
        assertEquals(report, FlowJson.read(json));
    }

    @Test
    void shouldShowTheLatestNameUnlessAnAllowedOneHasExpiredWhenAFlowIsDenied() {
        host.resolvedLast(SERVER, "other.net", 60);
        record(SERVER, 1, true);
        host.resolved(SERVER, new LearnedName("a.example.com", -100));
        record(SERVER, 1, true);
        host.resolvedLast(SERVER, "a.example.com", -100);
        record(SERVER, 1, true);

        assertEquals(List.of("a.example.com[closed]1", "other.net[closed]2"), recorded());
        history.after(0)
                .forEach(one ->
                        assertEquals(
                                one.key().domain().startsWith("a."),
                                one.key().remarks().isAnswerExpired()));
    }
}
