package weave.tools.observe.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.flows.model.FlowReport;
import weave.tools.support.http.Response;

/** The service map in Chromium, with generated flows. Saves screenshots in {@code target}. */
@Privileged
class ServiceMapIT {
    private static final String POSITIONS =
            """
            return [...document.querySelectorAll(".node, .edge")]
                .map((one) => one.hash + JSON.stringify(one.getBoundingClientRect()));
            """;
    private static final String OVERLAPS =
            """
            const boxes = [...document.querySelectorAll(".node, .edge")]
                .map((one) => [one.title, one.getBoundingClientRect()]);
            const meet = (a, b) =>
                a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            const found = boxes
                .filter(([, box], at) => boxes.slice(0, at).some(([, other]) => meet(box, other)))
                .map(([title]) => title);
            return document.documentElement.scrollWidth > innerWidth ? ["the window"] : found;
            """;
    private static final String DENIAL =
            """
            shop/web-1 (10.40.0.1) -> shop/db-1 (10.40.2.1), TCP/5432: does not pass
              leaves:  yes, as no policy isolates shop/web-1 (10.40.0.1)
              arrives: no, as no rule in shop/db matches
            """;

    private static Browser browser;
    private PageServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        browser = new Browser(folder);
        browser.size(1280, 960);
    }

    @AfterAll
    static void quit() {
        browser.close();
    }

    @BeforeEach
    void serve() throws IOException {
        server = new PageServer(new RecordedStates(1, 3, 4));
        server.answerPolicy(Map.of("outcome", "blocked", "side", "ingress", "text", DENIAL));
    }

    @AfterEach
    void end() {
        browser.open("about:blank");
        server.close();
        assertEquals(
                List.of(),
                browser.complaints().stream()
                        .filter(one -> !one.contains("status of 503"))
                        .toList());
    }

    @Test
    void shouldExplainADeniedEdgeWhenItIsClicked() throws IOException {
        open(RecordedFlows.shop());
        browser.click(".edge.denied");
        browser.awaitText(".selection", "no rule in shop/db matches");
        assertTrue(server.asked().contains("explain [10.40.0.1] [10.40.2.1] [tcp/5432]"));
        assertEquals(1, browser.count(".selection tbody tr"));

        browser.open(browser.address());
        browser.awaitText(".selection", "Blocked by network policy.");
        assertReadable("page");
        assertEquals(List.of(), browser.barriers());
        browser.scheme("dark");
        assertEquals(List.of(), browser.faintTexts());
    }

    @Test
    void shouldKeepLayoutAndFocusWhenNumbersChange() {
        open(RecordedFlows.threeTiers(10));
        browser.run("document.querySelector('.selection td a').focus()");
        Object positions = browser.run(POSITIONS);
        server.answerFlows(RecordedFlows.threeTiers(120_000_000)::respond);
        browser.awaitText(".graph", "120 MB/s");
        assertEquals(positions, browser.run(POSITIONS));
        assertEquals("Denied at ingress", browser.text(":focus"));
    }

    @Test
    void shouldExpandAWorkloadWhenOnlyTheKeyboardIsUsed() {
        open(RecordedFlows.threeTiers(1_000));
        browser.run("document.querySelector('[name=zoom]').focus()");
        browser.press(Keys.TAB, Keys.ARROW_LEFT, Keys.ARROW_LEFT, Keys.ENTER);
        browser.awaitText(".selection h2", "shop/web");
        browser.press(Keys.TAB, Keys.ENTER);
        ServiceMapProbe.awaitEdges(
                browser,
                _ -> true,
                Set.of(
                        "web-1 -> shop/api TCP 8080",
                        "web-2 -> shop/api TCP 8080",
                        "web-1 -> shop/db TCP 5432 denied",
                        "web-2 -> shop/db TCP 5432 denied",
                        "shop/api -> shop/db TCP 5432"));
        assertEquals("Collapse", browser.text(":focus"));
        browser.press(Keys.ESCAPE);
        browser.awaitText(".selection h2", "Flows");
        assertTrue(browser.address().endsWith("#expand=shop%2Fweb"), browser.address());
    }

    @Test
    void shouldRequestFlowsOnlyWhenTheMapIsShown() {
        browser.open(server.address() + "#view=news&since=900");
        browser.awaitText("h1", "All is well");
        browser.go("#view=news&since=60");
        browser.click("a[data-view=services]");
        Await.until(
                "a request without inventory",
                Browser.SOON,
                () -> server.asked().contains("flows [60] []"));
        assertEquals(
                "flows [60] [true]",
                server.asked().stream()
                        .filter(one -> one.startsWith("flows"))
                        .findFirst()
                        .orElseThrow());
        browser.awaitText(".services", "No traffic in this period.");
    }

    @Test
    void shouldGiveTheReasonWhenFlowsAreMissing() {
        List<FlowReport.Gap> gaps = List.of(new FlowReport.Gap("host2", RecordedStates.SCRIPT));
        server.answerFlows(_ ->
                RecordedFlows.response(
                        new FlowReport(0, 0, List.of(), 0, gaps, 7, 9, List.of(), Map.of())));
        browser.open(server.address());
        browser.awaitText(".services", "Flows are unavailable.");
        browser.awaitText(".notes", "missing from host2: " + RecordedStates.SCRIPT);
        browser.awaitText(".notes", "omits 7 flows");
        browser.awaitText(".notes", "9 packets not counted");

        open(RecordedFlows.threeTiers(1_000).deny("shop/db", "shop/web", Flow.MANY_PORTS));
        browser.awaitText(".notes", "port scan");
        server.answerFlows(_ -> Response.refusal(Response.SERVICE_UNAVAILABLE, "busy"));
        browser.awaitText(".notes", "Not updated since");
        assertTrue(
                ServiceMapProbe.edges(browser).contains("shop/db -> shop/web many ports denied"));
    }

    @Test
    void shouldShowNamesAsTextWhenTheyLookLikeCode() throws IOException {
        String name = RecordedStates.SCRIPT + "%20&\"";
        String hostile = "__proto__/" + name;
        server.show(new RecordedStates(1, 3, 4).lost(3));
        open(
                RecordedFlows.threeTiers(1_000)
                        .workload("__proto__", name, 2)
                        .call("shop/db", "shop/db", 7000, 1_000)
                        .deny("shop/db", "shop/db", 22)
                        .call("shop/api", "shop/web", 80, 1_000)
                        .call(hostile, "shop/api", 80, 1_000));
        browser.activate(".node[title^=__proto__]");
        browser.awaitText(".selection h2", hostile);
        browser.activate(".expand");
        browser.awaitText(".graph", name + "-2\nunreachable");
        browser.awaitText(".graph", "web\n1 unreachable");
        browser.awaitText(".notes", "Flows are missing from host3: unreachable");
        assertEquals(0, browser.count("img"));
        assertReadable("names");
    }

    @Soak
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayReadableWhenThereAreTwoHundredWorkloads(boolean isOneNamespace)
            throws IOException {
        String name = isOneNamespace ? "one-namespace" : "many-namespaces";
        server.show(new RecordedStates(1, 30, 100));
        open(RecordedFlows.large(isOneNamespace, 1));
        assertEquals(2, browser.count(".edge.denied"));
        assertEquals(2, browser.count(".denials a"));
        assertEquals(200, browser.count(".directory a, .node[data-level=workload]"));
        assertReadable(name);

        Object positions = browser.run(POSITIONS);
        String rates = browser.text(".graph");
        server.answerFlows(RecordedFlows.large(isOneNamespace, 2)::respond);
        Await.until("other rates", Browser.SOON, () -> !browser.text(".graph").equals(rates));
        assertEquals(positions, browser.run(POSITIONS));

        if (!isOneNamespace) {
            browser.activate(".node[title^=billing]");
            browser.awaitText(".graph", "billing-db");
            assertReadable(name + "-opened");
        }
        browser.activate(".services a[title*='/billing-store']:not(.edge)");
        browser.activate(".expand");
        browser.awaitText(".graph", "billing-store-15");
        assertReadable(name + "-expanded");
    }

    @Test
    void shouldStillDrawOtherTrafficWhenOneWorkloadScansAll() {
        RecordedFlows flows = RecordedFlows.threeTiers(1_000).workload("shop", "scanner", 1);
        for (int at = 0; at < 60; at++) {
            flows.workload("shop", "target" + at, 1).deny("shop/scanner", "shop/target" + at, 22);
        }
        open(flows);
        Set<String> edges = ServiceMapProbe.edges(browser);
        assertTrue(edges.contains("shop/api -> shop/db TCP 5432"), edges::toString);
        assertTrue(edges.contains("shop/web -> shop/db TCP 5432 denied"), edges::toString);
    }

    @Test
    void shouldDrawEachDomainNameWhenADomainRuleMatched() throws IOException {
        String hostile = RecordedStates.SCRIPT + ".example.com";
        open(
                RecordedFlows.shop()
                        .callDomain("shop/api", "api.example.com")
                        .callDomain("shop/web", hostile));
        browser.awaitText(".graph", hostile);
        assertEquals(0, browser.count("img"));
        assertReadable("domains");
        browser.activate(".node[title^='api.example.com']");
        browser.awaitText(".selection tbody", "api.example.com");
        browser.activate(".expand");
        browser.awaitText(".graph", "203.0.113.2");
    }

    @Test
    void shouldNameThePolicyAndTheGracePeriodWhenAnAuditWouldDenyAnExpiredName() {
        FlowRemarks remarks =
                new FlowRemarks(Flow.Verdict.DENIED_AT_EGRESS, List.of("sites"), true);
        open(RecordedFlows.shop().callDomain("shop/api", "api.example.com", remarks));
        browser.awaitText(".graph", "api.example.com");

        browser.activate(".node[title^='api.example.com']");

        browser.awaitText(".selection tbody", "Would be denied at egress by sites");
        browser.awaitText(".selection tbody", "has expired; see --policy-dns-grace");
    }

    @Test
    void shouldDrawOneNodeForAllNamesWhenThereAreHundreds() {
        RecordedFlows flows = RecordedFlows.threeTiers(1_000);
        for (int at = 0; at < 300; at++) {
            flows.callDomain("shop/api", at + ".example.com");
        }
        open(flows);
        browser.awaitText(".graph", "(domains)\n300 names");
        browser.awaitText(".graph", "web");
        browser.activate(".node[data-level=group]");
        browser.awaitText(".graph", ".example.com");
    }

    private void open(RecordedFlows flows) {
        server.answerFlows(flows::respond);
        browser.open(server.address());
        browser.await("the map", "document.querySelector('.edge')");
    }

    private static void assertReadable(String name) throws IOException {
        browser.await("the map", "document.querySelector('.edge')");
        for (String scheme : List.of("dark", "light")) {
            browser.scheme(scheme);
            browser.screenshot(Path.of("target", "screenshots", name + "-" + scheme + ".png"));
        }
        assertEquals(List.of(), browser.run(OVERLAPS), name);
    }
}
