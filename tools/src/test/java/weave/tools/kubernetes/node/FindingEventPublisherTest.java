package weave.tools.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWarning;

class FindingEventPublisherTest {
    private final FakeCluster cluster = new FakeCluster();
    private volatile boolean isRefused;
    private FakeApiServer api;

    @BeforeEach
    void start() throws IOException {
        api =
                FakeApiServer.start((request, answer) -> {
                    if (isRefused) {
                        answer.whole(403, "{}");
                    } else {
                        cluster.handle(request, answer);
                    }
                });
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private FindingEventPublisher events() throws IOException {
        return new FindingEventPublisher(
                new NodeReporter(new ApiClient(api.access()), Clock.systemUTC()), 0);
    }

    private static long at(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    private static FindingReport finding(String area, String reason, String subject, String text) {
        return FindingReport.of(area, Finding.warn(reason, subject, text, "fix it"));
    }

    private List<String> messages() {
        return cluster.all("/api/v1/namespaces/default/events").stream()
                .map(event -> event.path("message").asText())
                .toList();
    }

    @Test
    void shouldPublishOnceWhenAFindingLastsAndItsMessageChanges() throws IOException {
        FindingEventPublisher events = events();
        for (int second = 0; second < 60; second += 3) {
            String text = "try " + second;
            events.publishDue(
                    "n1", List.of(finding("cni", "ServiceTrouble", "cni", text)), at(second));
        }
        assertEquals(List.of("cni: try 3: fix it"), messages());
        assertEquals(1, api.requests().size());
    }

    @Test
    void shouldPublishNothingWhenAPeerOnlyRestarts() throws IOException {
        FindingEventPublisher events = events();
        List<FindingReport> dead = List.of(finding("host", "HostUnreachable", "two", "gone"));
        events.publishDue("n1", dead, at(0));
        events.publishDue("n1", dead, at(6));
        events.publishDue("n1", List.of(), at(9));
        events.publishDue("n1", dead, at(12));
        assertEquals(List.of(), messages());
    }

    @Test
    void shouldMakeOneEventWhenEveryNodeMissesTheSameHost() throws IOException {
        for (String node : List.of("n1", "n2", "n3")) {
            List<FindingReport> dead = List.of(finding("host", "HostUnreachable", "two", node));
            FindingEventPublisher events = events();
            events.publishDue(node, dead, at(0));
            events.publishDue(node, dead, at(10));
        }
        assertEquals(List.of("n1: fix it"), messages());
    }

    @Test
    void shouldPublishAnAdvisoryOnceInTheClusterWhenOtherFindingsAreRepeated() throws IOException {
        List<FindingReport> list =
                List.of(
                        finding("ipam", "ClaimDenied", "10.32.0.1", "denied"),
                        finding("hardening", "NoPassword", "--password-file", "open"));
        for (String node : List.of("n1", "n2")) {
            FindingEventPublisher events = events();
            for (int second : List.of(0, 3, 4_000, 8_000)) {
                events.publishDue(node, list, at(second));
            }
        }
        assertEquals(
                List.of("denied: fix it", "denied: fix it", "open: fix it"),
                messages().stream().sorted().toList());
        assertEquals(2 * (3 + 1), api.requests().size(), "a node sends an advisory only once");
    }

    @Test
    void shouldGiveACloneItsOwnEventWhenOthersHaveReportedIt() throws IOException {
        for (String node : List.of("n1", "n2", "clone")) {
            Finding finding =
                    node.equals("clone")
                            ? Finding.fail("DuplicatePeerName", "name", node, "")
                            : Finding.warn("DuplicatePeerName", "name", node, "");
            FindingEventPublisher events = events();
            events.publishDue(node, List.of(FindingReport.of("identity", finding)), at(0));
            events.publishDue(node, List.of(FindingReport.of("identity", finding)), at(3));
        }
        assertEquals(List.of("clone", "n1"), messages().stream().sorted().toList());
    }

    @Test
    void shouldBoundEventsWhenThereAreManyFindings() throws IOException {
        List<FindingReport> many =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> finding("ipam", "Reason" + i / 100, "s" + i, "m" + i))
                        .toList();
        FindingEventPublisher events = events();
        events.publishDue("n1", many, at(0));
        assertFalse(events.publishDue("n1", many, at(3)));
        assertEquals(20, messages().size());
        events.publishDue("n1", many, at(13));
        assertEquals(21, messages().size());
        events.publishDue("n1", many, at(250));
        events.publishDue("n1", many, at(500));
        assertEquals(50, api.requests().size(), "five of each reason");
    }

    @Test
    void shouldTryAgainWhenTheServerRefuses() throws IOException {
        List<FindingReport> list = List.of(finding("ipam", "ClaimDenied", "10.32.0.1", "denied"));
        FindingEventPublisher events = events();
        events.publishDue("n1", list, at(0));
        isRefused = true;
        assertThrows(IOException.class, () -> events.publishDue("n1", list, at(3)));
        isRefused = false;
        events.publishDue("n1", list, at(6));
        assertEquals(List.of("denied: fix it"), messages());
    }

    @Test
    void shouldGiveAnObjectOneEventInItsNamespaceWhenEveryNodeWarnsAboutIt() throws IOException {
        var target =
                new ObjectWarning.Target(
                        "networking.k8s.io/v1", "NetworkPolicy", "shop", "db", "7");
        List<ObjectWarning> list =
                List.of(new ObjectWarning(target, "DomainNamesUnsupported", "old kernel", true));
        for (String node : List.of("n1", "n2")) {
            FindingEventPublisher events = events();
            for (int second : List.of(0, 3, 6)) {
                events.publishDueWarnings(node, list, at(second));
            }
        }

        assertEquals(
                List.of("7 node n1: old kernel"),
                cluster.all("/api/v1/namespaces/shop/events").stream()
                        .map(event ->
                                event.at("/involvedObject/uid").asText()
                                        + " "
                                        + event.path("message").asText())
                        .toList());
        assertEquals(2, api.requests().size());
    }
}
