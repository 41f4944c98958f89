package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.policy.Direction;
import weave.core.policy.Workload;
import weave.kernel.endpoint.LearnedName;
import weave.kernel.endpoint.maps.Drop;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.report.ConnectionExplainer;
import weave.tools.policy.report.OutsiderFindings;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;
import weave.tools.policy.report.ServiceFindings;

/** What explain, status, the log and the findings report about tiers and domain names. */
class TierExplanationTest {
    private static final String OUTSIDE = "203.0.113.7";
    private static final String DENY_ALL =
            "egress: [{name: rest, action: Deny, to: [{networks: [0.0.0.0/0]}]}]";
    private static final String DENY_PODS = "egress: [{action: Deny, to: [{namespaces: {}}]}]";
    private static final String NO_EGRESS = "{podSelector: {}, policyTypes: [Egress]}";

    private final TieredHost host = new TieredHost();

    private String explain(String from, String to, String port) {
        return new ConnectionExplainer(host.state(), host.names()).explain(from, to, port);
    }

    private String leaves(String to, String port) {
        return explain("web", to, port).lines().toList().get(1).replace("  leaves:  ", "");
    }

    private String notes(String from, String to, String port) {
        return String.join("\n", explain(from, to, port).lines().skip(3).toList())
                .replace("  note: ", "");
    }

    private void allowOnlyNames() {
        host.tier(
                        "Admin",
                        "names",
                        """
                        egress: [{name: api, action: Accept,
                          to: [{domainNames: ['*.example.com', example.org]}],
                          protocols: [{tcp: {destinationPort: {number: 443}}}]}]
                        """)
                .tier("Baseline", "closed", DENY_ALL);
    }

    @Test
    void shouldNameEveryPassWhenALaterStageDecides() {
        String pass = "egress: [{name: go, action: Pass, to: [{namespaces: {}}]}]";
        host.tier("Admin", "first", pass)
                .tier("Admin", "skipped", DENY_ALL)
                .tier("Baseline", "last", pass);
        assertEquals(
                "yes, as no tier decides and no NetworkPolicy isolates shop/web (10.32.0.1); after"
                    + " Pass by Admin policy first, rule go, and by Baseline policy last, rule go",
                leaves("db", "80"));
        assertEquals("no, by Admin policy skipped, rule rest", leaves(OUTSIDE, "80"));
        host.networkPolicy("quiet", NO_EGRESS);
        assertEquals(
                "no, as no rule in shop/quiet matches; after Pass by Admin policy first, rule go",
                leaves("db", "80"));
    }

    @Test
    void shouldLetATierDenyTheOwnNodeWhenTheFlagAllowsIt() {
        host.networkPolicy("quiet", NO_EGRESS);
        assertEquals("yes, as --allow-egress-to-node is on", leaves("192.0.2.11", "22"));
        assertEquals(Set.of("policies of before"), dropReasons("192.0.2.11", 22));
        host.tier("Admin", "guard", DENY_ALL);
        assertEquals("no, by Admin policy guard, rule rest", leaves("192.0.2.11", "22"));
        assertEquals(Set.of("Admin policy guard, rule rest"), dropReasons("192.0.2.11", 22));
    }

    @Test
    void shouldSaySoWhenADenyMatchesOnlyAnUnknownPod() {
        host.tier("Admin", "pods", DENY_PODS);
        assertEquals("no, by Admin policy pods, rule egress[0]", leaves("db", "80"));
        assertEquals(
                "no, by Admin policy pods, rule egress[0], as the address has no known owner and"
                        + " may be a new pod's",
                leaves("10.32.9.9", "80"));
    }

    @Test
    void shouldNameTheDomainWhenTheContainerHasResolvedTheAddress() {
        allowOnlyNames();
        host.resolved(OUTSIDE, new LearnedName("a\033 b.example.com", 9));
        assertEquals(
                "yes, by Admin policy names, rule api, for the domain name"
                        + " a\\027\\032b.example.com (*.example.com)",
                leaves(OUTSIDE, "443"));
        assertEquals("", notes("web", OUTSIDE, "443"));
        assertEquals("no, by Baseline policy closed, rule rest", leaves(OUTSIDE, "80"));
        assertEquals(
                "the source has resolved it as a\\027\\032b.example.com",
                notes("web", OUTSIDE, "80"));
        assertTrue(explain("web", OUTSIDE, "").contains(": passes: TCP/443\n"));
    }

    @Test
    void shouldSayWhenTheNameHasExpired() {
        allowOnlyNames();
        host.resolved(OUTSIDE, new LearnedName("example.org", 0));
        assertEquals("no, by Baseline policy closed, rule rest", leaves(OUTSIDE, "443"));
        for (String port : List.of("443", "")) {
            assertTrue(notes("web", OUTSIDE, port).contains("for example.org has expired"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "web, 203.0.113.7, the source has not resolved this address",
        "db, 203.0.113.7, only the source's host knows",
        "web, 169.254.1.1, names never allow",
        "web, 10.32.0.2, names never allow",
        "web, 192.0.2.11, names never allow"
    })
    void shouldGiveTheReasonWhenADomainRuleDoesNotApply(String from, String to, String reason) {
        allowOnlyNames();
        host.resolved("169.254.1.1", new LearnedName("example.org", 9));
        String note = notes(from, to, "443");
        assertTrue(
                note.startsWith("Admin policy names, rule api allows domain names, but " + reason),
                note);
    }

    @Test
    void shouldEvaluateAnOutsideAddressWhenTheDestinationIsADomainName() {
        host.tier("Admin", "private", "egress: [{action: Deny, to: [{networks: [10.0.0.0/8]}]}]");
        allowOnlyNames();
        for (String source : List.of("web", "db")) {
            assertTrue(
                    explain(source, "Example.ORG.", "443")
                            .contains(
                                    """
                                    -> example.org, TCP/443: passes
                                      leaves:  yes, by Admin policy names, rule api, for the \
                                    domain name example.org
                                    """));
        }
        assertEquals("no, by Baseline policy closed, rule rest", leaves("example.com", "443"));
        assertTrue(explain("web", "a.b.example.com", "").contains(": passes: TCP/443\n"));

        host.cannotLearn("too old");
        assertEquals("no, by Baseline policy closed, rule rest", leaves("example.org", "443"));
        for (String to : List.of("example.org", OUTSIDE)) {
            assertTrue(notes("web", to, "443").contains("allow nothing on this host: too old"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dbb",
                "shop/dbb",
                "shop.db",
                "db.1",
                "10.32.0.999",
                "db.weave.local",
                "db.weave.local.",
                "db.shop.svc.cluster.local.",
                "node2.example.net",
                "*.example.com",
                "a..example.com"
            })
    void shouldRefuseTheDestinationWhenItIsAMistypedName(String name) {
        allowOnlyNames();
        String message =
                assertThrows(PolicyException.class, () -> leaves(name, "443")).getMessage();
        assertTrue(message.startsWith("no container is named " + name), message);
    }

    @Test
    void shouldNoteAFindingWhenItConcernsTheSourcesWayOut() {
        allowOnlyNames();
        host.report(
                Finding.warn(
                        "EgressBypassesPolicy", "shop/web", "it has another route", "remove it"));
        for (String to : List.of("example.org", OUTSIDE)) {
            assertTrue(
                    notes("web", to, "443")
                            .contains("it has another route (EgressBypassesPolicy)"));
        }
        assertFalse(notes("web", "db", "443").contains("another route"));
        assertFalse(notes("db", OUTSIDE, "443").contains("another route"));
    }

    @Test
    void shouldNameTheDenyWhenNoPortIsAskedFor() {
        host.tier("Admin", "ssh", denyPort(22));
        assertEquals(
                "  denied at egress by Admin policy ssh, rule egress[0]", notes("web", "db", ""));
    }

    private static String denyPort(int port) {
        return DENY_PODS.replace(
                "to:", "protocols: [{tcp: {destinationPort: {number: " + port + "}}}], to:");
    }

    @Test
    void shouldSumTheRestWhenHundredsOfRulesHaveDropped() {
        List<Drop> drops = new ArrayList<>();
        for (int port = 1; port <= 250; port++) {
            host.tier("Admin", "a" + port, denyPort(port));
            drops.add(drop("10.32.0.2", port));
        }
        DropWatch watch = new DropWatch(() -> drops, () -> 0, host::state, _ -> Optional.empty());
        watch.poll();
        assertEquals(50, watch.byPolicy().get("other policies"));
    }

    private static Drop drop(String to, int port) {
        return new Drop(
                TieredHost.PORT,
                true,
                TieredHost.address(to),
                Direction.EGRESS,
                6,
                port,
                1,
                1,
                false);
    }

    private Set<String> dropReasons(String to, int port) {
        DropWatch watch =
                new DropWatch(
                        () -> List.of(drop(to, port)), () -> 0, host::state, _ -> Optional.empty());
        watch.poll();
        return watch.byPolicy().keySet();
    }

    @Test
    void shouldNameTheBackendsRuleWhenAFrontendIsDropped() {
        host.tier("Admin", "pods", DENY_PODS);
        assertEquals(Set.of("Admin policy pods, rule egress[0]"), dropReasons("10.96.0.1", 80));
        host.tier("Baseline", "closed", DENY_ALL);
        assertEquals(Set.of("Admin policy pods, rule egress[0]"), dropReasons("10.96.0.1", 80));
        assertEquals(Set.of("Baseline policy closed, rule rest"), dropReasons("10.96.0.1", 81));
    }

    private String statusLine() {
        return PolicyStatus.of(host.state(), Optional.empty()).lines().toList().getLast();
    }

    @Test
    void shouldKeepTheStatusShortWhenHundredsOfTieredPoliciesSelectAContainer() {
        for (int i = 0; i < 300; i++) {
            host.tier("Admin", "a" + i, DENY_PODS);
        }
        host.tier("Baseline", "b", DENY_ALL);
        String start = "  shop/web (10.32.0.1)  incoming: everything  outgoing: ";
        String admin = "Admin policies a0, a1, a2, a3, a4, and 295 more";
        assertEquals(
                start + "allowed unless denied by " + admin + "; Baseline policy b", statusLine());
        assertEquals(List.of(), host.state().containers().getFirst().egress());
        host.networkPolicy("quiet", NO_EGRESS);
        assertEquals(start + "by shop/quiet; after " + admin, statusLine());
    }

    @Test
    void shouldAdviseNoIpBlockWhenATierDeniesAServiceAddressOnTheNode() {
        host.tier("Admin", "pods", DENY_PODS.replace("Deny", "Accept"))
                .tier("Admin", "closed", DENY_ALL);
        PolicyState.Enforced enforced = host.state().enforced();
        String findings = ServiceFindings.of(enforced.network(), enforced.tables()).toString();
        assertTrue(
                findings.contains("accept 10.96.0.10 with networks before Admin policy closed"),
                findings);
    }

    @Test
    void shouldNameThePassWhenItLetsAnOutsiderPastADeny() {
        host.tier("Admin", "pods", DENY_PODS.replace("Deny", "Pass"))
                .tier("Admin", "closed", DENY_ALL);
        Workload outsider = Texts.workload("default", "legacy", "10.32.0.9").asOutsider(true);
        assertEquals(
                List.of("pods"),
                OutsiderFindings.of(host.state().enforced().tables(), List.of(outsider)).stream()
                        .map(Finding::subject)
                        .toList());
    }
}
