package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.domains.DomainClient;

/** The manual's steps from an audited allowlist to an enforced one. */
@Privileged
class PolicyRolloutIT {
    private static final int HOUR = 3600;
    private static final String API = "203.0.113.10";
    private static final String OTHER = "203.0.113.11";

    @RegisterExtension final Lab lab = new Lab();

    private DomainLab site;

    @BeforeEach
    void create() throws Exception {
        site = new DomainLab(lab, lab.host("one"));
        site.upstream.set("api.wild.test", HOUR, API).alias("alias.test", "api.wild.test");
        site.upstream.set("other.test", HOUR, OTHER);
    }

    @AfterEach
    void close() throws IOException {
        site.close();
    }

    private String weave(String... arguments) {
        return site.host.weave(arguments).orFail();
    }

    private static void assertHas(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> part + " is missing in:\n" + output);
        }
    }

    @Test
    void shouldInterruptNoAllowedConnectionWhenAnAuditedAllowlistIsEnforced() throws Exception {
        site.start(DomainLab.auditing("*.wild.test"));
        DomainClient client = site.client();
        String name = client.namespace().name();
        List<InetAddress> cached = client.resolve("alias.test", A);
        client.assertAllowedAtOnce(client.resolve("other.test", A));

        try (Socket open = client.connect(API)) {
            String audit = weave("flows", "--would-deny");
            assertHas(
                    audit,
                    "other.test (" + OTHER + ")",
                    "allowed; WOULD BE DENIED at egress by audited");
            assertFalse(audit.contains(API), audit);
            assertEquals("", weave("flows", "--denied"));
            assertHas(
                    weave("policy", "explain", name, OTHER, "443"),
                    "443: passes",
                    "if the audited policies were enforced:",
                    "443: does not pass",
                    "only as other.test");
            assertHas(
                    weave("policy", "suggest"),
                    "domainNames: [api.wild.test]",
                    "Denied by: audited",
                    "domainNames: [other.test]");
            site.awaitFinding(
                    "policies",
                    "PoliciesAudited: these policies are audited, not enforced: audited");

            site.replace(DomainLab.allowing("*.wild.test"), 1);

            DomainClient.assertEchoes(open);
        }
        client.assertAllowedAtOnce(cached);
        DomainLab.assertBlocked(client, OTHER);
        site.awaitNoFinding("policies");
        assertHas(
                weave("flows", "--denied"),
                "other.test (" + OTHER + ")",
                "DENIED at egress by egress");
    }

    @Test
    void shouldAllowTheNameWhenTheRuleSuggestedForItsDeniedFlowIsEnforced() throws Exception {
        site.start(DomainLab.allowing("*.wild.test"));
        DomainClient client = site.client();
        client.resolve("other.test", A);
        DomainLab.assertBlocked(client, OTHER);

        String suggestion = weave("policy", "suggest");

        assertHas(
                suggestion,
                "These names were DENIED",
                "Denied by: egress",
                "domainNames: [other.test]");
        site.edit(suggestion);
        client.assertAllowedAtOnce(client.resolve("other.test", A));
        DomainLab.assertBlocked(client, API);
    }

    @Test
    void shouldNameTheGracePeriodWhenAnAnswerHasExpired() throws Exception {
        site.upstream.set("api.wild.test", 0, API);
        site.start(DomainLab.allowing("*.wild.test"), "--policy-dns-grace=1s");
        DomainClient client = site.client();
        String explain =
                "/policy/explain?port=443&to=" + API + "&from=" + client.namespace().name();
        client.resolve("alias.test", A);
        Await.until(
                "the answer expires",
                Host.SOON,
                () -> site.host.get(explain).contains("has expired"));

        DomainLab.assertBlocked(client, API);

        assertHas(
                site.host.get(explain),
                "answer for api.wild.test has expired",
                "--policy-dns-grace");
        assertHas(
                weave("flows", "--denied"),
                "api.wild.test (" + API + ")",
                "has expired; see --policy-dns-grace");
    }

    @Soak
    @Tag("released")
    @Tag("latest")
    @Test
    void shouldKeepTheAddressesAndNameTheOlderHostWhenOneHostIsUpgradedAndRolledBack()
            throws Exception {
        Host older = lab.host("older").by(Host.releasedWeaved());
        lab.cable(site.host, older);
        site.host.by(Host.releasedWeaved());
        site.start(DomainLab.allowing("*.wild.test"));
        older.start("--peers=" + site.host.address());
        DomainClient client = site.client();
        List<InetAddress> before = client.resolve("api.wild.test", A);

        site.host.terminate();
        site.host.by(Host.WEAVED).start(site.flags());
        site.edit(DomainLab.allowing("*.wild.test"));

        client.assertAllowedAtOnce(before);
        site.awaitFinding("policies", "enforce them if they have them: older");
        site.upstream.set("api.wild.test", HOUR, OTHER);
        List<InetAddress> after = client.resolve("alias.test", A);
        older.terminate();
        older.by(Host.WEAVED).start("--peers=" + site.host.address());
        Await.until(
                "no older host",
                Host.SOON,
                () ->
                        site.host.get("/status/peers").contains("older")
                                && !site.findings("policies").contains("older"));
        site.host.terminate();
        site.host.by(Host.releasedWeaved()).start(site.flags());
        client.assertAllowedAtOnce(before);
        client.assertAllowedAtOnce(after);
    }
}
