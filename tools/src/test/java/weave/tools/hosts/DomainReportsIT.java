package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;

import java.net.Socket;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.tools.domains.DomainClient;

/** Explain, status and flows with the names that the kernel has learned. */
@Privileged
class DomainReportsIT {
    private static final String SITE = "203.0.113.10";
    private static final String SHORT_LIVED = "203.0.113.11";

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldNameTheDomainOnEveryHostWhenAContainerHasResolvedIt() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        try (DomainLab site = new DomainLab(lab, one)) {
            site.upstream.set("api.wild.test", 3600, SITE).set("old.wild.test", 0, SHORT_LIVED);
            site.start(DomainLab.allowing("*.wild.test"), "--policy-dns-grace=2s");
            DomainClient client = site.client();
            String name = client.namespace().name();
            two.start("--peers=" + one.address());

            DomainLab.assertBlocked(client, SITE);
            assertHas(
                    explain(one, name, SITE),
                    "leaves:  no, by Admin policy egress, rule rest",
                    "rule names allows domain names, but the source has not resolved");
            assertHas(
                    one.weave("policy", "explain", name, "any.wild.test", "443").orFail(),
                    "TCP/443: passes");
            client.assertAllowedAtOnce(client.resolve("API.wild.test", A));
            assertHas(
                    explain(one, name, SITE),
                    "yes, by Admin policy egress, rule names, for the domain name api.wild.test");

            try (Socket established = connectWhileResolving(client)) {
                await(() -> explain(one, name, SHORT_LIVED), "for old.wild.test has expired");
                DomainClient.assertEchoes(established);
            }
            await(() -> two.get("/flows?to=api.wild.test"), "\"domain\":\"api.wild.test\"");
            String flows = two.weave("flows", "--port=443").orFail();
            assertHas(
                    flows,
                    "DENIED at egress by egress",
                    "api.wild.test (" + SITE + ")",
                    "old.wild.test (" + SHORT_LIVED + ")");
            assertFalse(
                    flows.lines()
                            .anyMatch(line ->
                                    line.contains("  " + SHORT_LIVED) && line.contains("allowed")),
                    flows);
            await(() -> one.get("/policy"), " blocked by Admin policy egress, rule rest");
            assertHas(one.get("/policy"), "outgoing: allowed unless denied by Admin policy egress");
        }
    }

    /** On a busy machine, a single answer could expire before the SYN is sent. */
    private static Socket connectWhileResolving(DomainClient client) throws Exception {
        client.resolve("old.wild.test", A);
        FutureTask<Socket> connection = new FutureTask<>(() -> client.connect(SHORT_LIVED));
        Thread.ofPlatform().start(connection);
        while (true) {
            try {
                return connection.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException _) {
                client.resolve("old.wild.test", A);
            }
        }
    }

    private static String explain(Host host, String from, String to) {
        return host.get("/policy/explain?port=443&from=" + from + "&to=" + to);
    }

    private static void await(Supplier<String> output, String text) {
        Await.until(
                () -> text + " in:\n" + output.get(), Host.SOON, () -> output.get().contains(text));
    }

    private static void assertHas(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> part + " is missing in:\n" + output);
        }
    }
}
