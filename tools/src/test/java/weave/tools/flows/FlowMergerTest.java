package weave.tools.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.Flow.Verdict;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowQuery;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.flows.model.FlowReport;
import weave.tools.flows.model.Gateways;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;

/**
 * Each connection counts once, with the right verdict, through selection, encoding and the merge.
 */
class FlowMergerTest {
    private static final FlowEnd WEB = pod("web", 1);
    private static final FlowEnd WEB_2 = pod("web", 2);
    private static final FlowEnd DB = pod("db", 3);
    private static final FlowEnd GATEWAY = pod("gateway", 4);
    private static final FlowEnd OUTSIDER =
            FlowEnd.of(FlowEnd.Kind.EXTERNAL, "203.0.113.9", List.of("203.0.113.9"));
    private static final FlowEnd NODE = FlowEnd.of(FlowEnd.Kind.HOST, "node", List.of("10.32.0.9"));

    private final List<Flow> outbound = new ArrayList<>();
    private final List<Flow> inbound = new ArrayList<>();

    private static FlowEnd pod(String owner, int number) {
        return new FlowEnd(
                FlowEnd.Kind.POD,
                "shop",
                owner,
                "Deployment",
                owner + "-" + number,
                "node",
                List.of("10.32.0." + number),
                Map.of("app", owner, "canary", ""),
                List.of());
    }

    private static Flow flow(FlowEnd source, int port, Verdict verdict, long connections) {
        return new Flow(
                source,
                DB,
                Optional.empty(),
                "",
                port < 0 ? "" : "TCP",
                port,
                verdict,
                List.of(),
                new FlowCounts(connections, 0, connections, 100 * connections),
                1,
                2);
    }

    private void sent(FlowEnd source, int port, long connections) {
        outbound.add(
                flow(source, port, Verdict.ALLOWED, connections)
                        .withNames("shop/sql", List.of("shop/out")));
    }

    private void received(FlowEnd source, int port, long connections) {
        inbound.add(
                flow(source, port, Verdict.ALLOWED, connections).withNames("", List.of("shop/in")));
    }

    private void denied(FlowEnd source, int port, long connections) {
        inbound.add(flow(source, port, Verdict.DENIED_AT_INGRESS, connections));
    }

    private List<Flow> merge(String parameters) throws IOException {
        FlowQuery query = FlowRequests.parseStrictly(Request.of("GET", "/flows?" + parameters, ""));
        assertEquals(query, FlowRequests.parseStrictly(Request.of("GET", query.target(), "")));
        FlowSelection selection = new FlowSelection(query);
        byte[] response = selection.apply(all(), 100).encode();
        return FlowMerger.merge(
                        List.of(HostFlows.decode(response, 1010)), !query.follower().isEmpty())
                .stream()
                .filter(selection::includes)
                .toList();
    }

    private HostFlows all() {
        return new HostFlows(0, 10, outbound, inbound, List.of(), 0, 0);
    }

    private String summary(String parameters) throws IOException {
        return merge(parameters).stream()
                .map(flow ->
                        flow.source().displayName()
                                + (flow.isDenied() ? " denied " : " ")
                                + flow.counts().connections())
                .collect(Collectors.joining(", "));
    }

    private void entered(FlowEnd source, Verdict verdict, long connections) {
        inbound.add(flow(source, 80, verdict, connections).through(Gateways.entering(GATEWAY)));
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "false, by=workload", "true, by=workload"})
    void shouldKeepAGatewaysOwnConnectionsWhenItAlsoForwards(boolean masquerades, String query)
            throws IOException {
        sent(WEB, 80, 5);
        entered(WEB, Verdict.ALLOWED, 5);
        sent(GATEWAY, 80, 7);
        received(GATEWAY, 80, masquerades ? 7 : 2);
        if (!masquerades) {
            received(WEB, 80, 5);
        }
        assertEquals("shop/web 5, shop/gateway 2", summary(query).replaceAll("-\\d", ""));
        Flow forwarded = merge(query).getFirst();
        assertEquals(masquerades, forwarded.masqueradedAs().isPresent());
        assertEquals(1, forwarded.gateways().left().size());
        assertEquals(forwarded.gateways().left(), forwarded.gateways().entered());
        assertEquals(Gateways.NONE, merge(query).getLast().gateways());
    }

    @Test
    void shouldUseTheGatewaysViewWhenItDeniesOrTheClientsHostIsMissing() throws IOException {
        sent(WEB, 80, 5);
        entered(WEB, Verdict.DENIED_AT_INGRESS, 5);
        entered(WEB_2, Verdict.ALLOWED, 2);
        assertEquals("shop/web-1 denied 5, shop/web-2 2", summary(""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5|0|203.0.113.9 5",
                "7|2|203.0.113.9 5, shop/gateway-4 2",
                "9|9|shop/gateway-4 9, 203.0.113.9 5",
                "9|8|shop/gateway-4 9, 203.0.113.9 5",
                "9|0|shop/gateway-4 9, 203.0.113.9 5"
            })
    void shouldTakeAContainerForAGatewayOnlyWhenExternalClientsExplainItsCount(
            int sent, int received, String expected) throws IOException {
        received(OUTSIDER, 80, 5);
        sent(GATEWAY, 80, sent);
        if (received > 0) {
            received(GATEWAY, 80, received);
        }
        assertEquals(expected, summary(""));
    }

    @Test
    void shouldTakeNoContainerForAGatewayWhenTheServersHostBeganRecordingLater() {
        sent(WEB, 80, 5);
        received(OUTSIDER, 80, 5);
        List<HostFlows> hosts =
                List.of(
                        new HostFlows(0, 90_000, outbound, List.of(), List.of(), 0, 0),
                        new HostFlows(60_000, 90_000, List.of(), inbound, List.of(), 0, 0));
        assertEquals(2, FlowMerger.merge(hosts, false).size());
    }

    @Test
    void shouldJoinBothViewsWhenBothEndsHaveCounted() throws IOException {
        sent(WEB, 80, 5);
        received(WEB, 80, 5);
        Flow expected = outbound.getFirst().withNames("shop/sql", List.of("shop/in", "shop/out"));
        assertEquals(
                List.of(expected.withCounts(expected.counts(), 1001, 1002)), merge("details=true"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "by=workload|shop/web 7",
                "by=workload&expand=shop/web|shop/web-1 5, shop/web-2 2",
                "from=web-2|shop/web-2 2",
                "from=10.32.0.0/31&to=shop/db|shop/web-1 5",
                "by=workload&to=sql&namespace=shop&port=80|shop/web 7",
                "namespace=default|''",
                "port=81|''",
                "from=db|''",
                "denied=true|''"
            })
    void shouldSelectAndGroupWhenTheQueryHasParameters(String parameters, String expected)
            throws IOException {
        sent(WEB, 80, 5);
        sent(WEB_2, 80, 2);
        received(WEB, 80, 5);
        assertEquals(expected, summary(parameters));
    }

    @Test
    void shouldUseTheServersCountWhenTheClientsDaemonHasRestarted() throws IOException {
        sent(WEB, 80, 2);
        received(WEB, 80, 9);
        received(NODE, 80, 1);
        assertEquals("shop/web-1 9, node 1", summary(""));
        assertEquals("shop/web-1 2, node 1", summary("follower=a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "to=shop/sql"})
    void shouldNotShowAttemptsAsAllowedWhenTheServerHasDeniedThem(String filter)
            throws IOException {
        sent(WEB, 80, 5);
        received(WEB, 80, 2);
        denied(WEB, 80, 3);
        sent(WEB_2, 80, 1);
        denied(WEB_2, 80, 0);
        assertEquals("shop/web-1 denied 3, shop/web-1 2", summary(filter));
    }

    @Test
    void shouldLeaveTheHostItsOwnConnectionsWhenItMasqueradesOthers() throws IOException {
        outbound.add(flow(WEB, 80, Verdict.ALLOWED, 5).withEnds(WEB, DB, Optional.of(NODE)));
        denied(NODE, 80, 7);
        assertEquals("shop/web-1 denied 5, node denied 2", summary(""));
        assertEquals("shop/web-1 denied 5", summary("from=web"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountAScanOnceWhenItsEndsHaveSummedDifferentPorts(boolean isDenied)
            throws IOException {
        Verdict verdict = isDenied ? Verdict.DENIED_AT_INGRESS : Verdict.ALLOWED;
        sent(WEB, 1, 1);
        sent(WEB, Flow.MANY_PORTS, 99);
        inbound.addAll(List.of(flow(WEB, 2, verdict, 1), flow(WEB, Flow.MANY_PORTS, verdict, 99)));
        assertEquals(100, FlowSums.connections(merge("")));
        assertEquals(List.of(verdict, verdict), merge("").stream().map(Flow::verdict).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port=0",
                "since=3601",
                "by=host",
                "from=a&from=b",
                "denied=yes",
                "form=a",
                "from=10.32.1.999",
                "to=10.32.1.0/33"
            })
    void shouldRefuseAQueryWhenAParameterIsInvalid(String parameters) {
        assertThrows(RefusalException.class, () -> merge(parameters));
    }

    @Test
    void shouldReportAGapWhenAHostHasRestartedWithinThePeriod() {
        HostFlows restarted = new HostFlows(600_000, 700_000, outbound, inbound, List.of(), 0, 0);
        assertEquals(
                List.of(new FlowReport.Gap("b", "recording began at 1970-01-01T00:10:00Z")),
                MeshFlows.lateStarts(List.of(Map.entry("a", all()), Map.entry("b", restarted))));
    }

    @Test
    void shouldThrowOnlyIoExceptionsWhenAResponseIsCorrupt() throws IOException {
        sent(WEB, 80, 5);
        received(WEB, 80, 5);
        byte[] plain;
        try (var in = new InflaterInputStream(new ByteArrayInputStream(all().encode()))) {
            plain = in.readAllBytes();
        }
        Random random = new Random(47);
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            byte[] corrupt = plain.clone();
            corrupt[random.nextInt(plain.length)] = plain[random.nextInt(plain.length)];
            try (var in = new DeflaterInputStream(new ByteArrayInputStream(corrupt))) {
                FlowMerger.merge(List.of(HostFlows.decode(in.readAllBytes(), 0)), false);
            } catch (IOException _) {
                refused++;
            }
        }
        assertTrue(refused > 0 && refused < 3000, refused + " refused");
    }

    @Test
    void shouldCountEachConnectionOnceWhenTheServersAuditWouldDenySome() throws IOException {
        FlowRemarks audit = new FlowRemarks(Verdict.DENIED_AT_INGRESS, List.of("shop/next"), false);
        sent(WEB, 80, 5);
        received(WEB, 80, 3);
        inbound.add(flow(WEB, 80, Verdict.ALLOWED, 2).withRemarks(audit));

        for (String query : List.of("", "to=shop/sql")) {
            assertEquals("shop/web-1 2, shop/web-1 3", summary(query));
            assertEquals(
                    List.of(audit, FlowRemarks.NONE),
                    merge(query).stream().map(Flow::remarks).toList());
        }
    }
}
