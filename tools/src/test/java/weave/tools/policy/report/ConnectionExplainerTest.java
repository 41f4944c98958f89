package weave.tools.policy.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.Workload;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Routes;

class ConnectionExplainerTest {
    private static final Workload WEB = Texts.workload("shop", "web", "10.32.0.1", "fd00::1");
    private static final Workload DB = Texts.workload("shop", "db", "10.32.0.2");
    private static final PolicyState STATE =
            Texts.state(
                    Texts.policies(
                            Texts.file(
                                    "shop",
                                    "db",
                                    "{podSelector: {matchLabels: {app: db}}, ingress: [{from:"
                                            + " [{podSelector: {matchLabels: {app: web}}}],"
                                            + " ports: [{port: 5432}]}]}"),
                            Texts.file(
                                    "shop",
                                    "quiet",
                                    "{podSelector: {matchLabels: {app: db}}, policyTypes:"
                                            + " [Egress, Ingress]}")),
                    WEB,
                    DB,
                    Texts.workload("old", "db", "10.32.0.3"),
                    Texts.workload("old", "lost"),
                    Texts.workload("old", "six", "fd00::6"));

    private static String explain(String from, String to, String port) {
        return new ConnectionExplainer(STATE, LearnedNames.NONE).explain(from, to, port);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    from=web&to=shop/db&port=5432 | {"outcome":"passes"}
                    from=web&to=shop/db&port=80   | {"outcome":"blocked","side":"ingress"}
                    from=web&to=shop/db           | {"outcome":"passes","ports":"TCP/5432"}
                    from=web&to=192.0.2.1         | {"outcome":"passes"}
                    from=shop/db&to=web&port=80   | {"outcome":"blocked","side":"egress"}
                    from=shop/db&to=web           | {"outcome":"blocked","side":"egress"}
                    from=192.0.2.1&to=shop/db     | {"outcome":"blocked","side":"ingress"}
                    """)
    void shouldGiveTheOutcomeAsDataWhenJsonIsRequested(String query, String expected)
            throws IOException {
        ObjectNode body = (ObjectNode) new ObjectMapper().readTree(get(query + "&json=true"));
        assertEquals(get(query), body.remove("text").asText());
        assertEquals(expected, body.toString());
    }

    private static String get(String query) {
        Routes routes = new Routes();
        PolicyRoutes.addExplain(routes, () -> STATE, LearnedNames.NONE);
        Request request = Request.of("GET", "/policy/explain?" + query, "");
        return routes.answer(request).toCompletableFuture().join().body();
    }

    @Test
    void shouldNameTheDecidingPolicies() {
        assertEquals(
                """
                shop/web (10.32.0.1) -> shop/db (10.32.0.2), TCP/5432: passes
                  leaves:  yes, as no policy isolates shop/web (10.32.0.1)
                  arrives: yes, by shop/db
                """,
                explain("web", "shop/db", "5432"));
        assertEquals(
                """
                shop/web (10.32.0.1) -> shop/db (10.32.0.2), UDP/5432: does not pass
                  leaves:  yes, as no policy isolates shop/web (10.32.0.1)
                  arrives: no, as no rule in shop/db, shop/quiet matches
                """,
                explain("10.32.0.1", "10.32.0.2", "udp/5432"));
        assertEquals(
                """
                shop/db (10.32.0.2) -> 192.0.2.1, TCP/80: does not pass
                  leaves:  no, as no rule in shop/quiet matches
                  arrives: yes, as no policy applies to 192.0.2.1
                """,
                explain("shop/db", "192.0.2.1", "tcp/80"));
    }

    @Test
    void shouldListAllPortsThatPassWhenNoneIsAskedFor() {
        assertEquals(
                """
                shop/web (10.32.0.1) -> shop/db (10.32.0.2): passes: TCP/5432
                  may leave:  every port and protocol
                  may arrive: TCP/5432
                """,
                explain("web", "shop/db", ""));
        assertEquals(
                """
                shop/db (10.32.0.2) -> old/db (10.32.0.3): nothing passes
                  may leave:  nothing
                  may arrive: every port and protocol
                """,
                explain("shop/db", "old/db", ""));
    }

    @Test
    void shouldChooseAddressesOfOneFamily() {
        assertEquals(
                "shop/web (fd00::1) -> old/six (fd00::6)",
                explain("web", "six", "").lines().findFirst().orElseThrow().split(": ")[0]);
        assertEquals(
                "fd00::9 -> shop/web (fd00::1)",
                explain("fd00::9", "web", "").lines().findFirst().orElseThrow().split(": ")[0]);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "web | nobody | 80 | no container is named nobody: expected a container name,"
                        + " namespace/name or an IP address",
                "web | 10.0.0.0/8 | 80 | no container is named 10.0.0.0/8: expected a container"
                        + " name, namespace/name or an IP address",
                "db | web | 80 | several containers are named db, such as shop/db and old/db: use"
                        + " one of these, or an IP address",
                "web | lost | 80 | old/lost has no address",
                "shop/db | six | 80 | shop/db and six have no common address family",
                "web | web | 65536 | invalid port \"65536\": expected one like 5432, udp/53 or"
                        + " sctp/5000",
                "web | web | icmp/1 | invalid port \"icmp/1\": expected one like 5432, udp/53 or"
                        + " sctp/5000",
                "web | web | tcp/1/2 | invalid port \"tcp/1/2\": expected one like 5432, udp/53 or"
                        + " sctp/5000",
                "web | web | udp/ | invalid port \"udp/\": expected one like 5432, udp/53 or"
                        + " sctp/5000"
            })
    void shouldSayWhatIsExpectedWhenAnArgumentIsInvalid(
            String from, String to, String port, String said) {
        assertEquals(
                said,
                assertThrows(PolicyException.class, () -> explain(from, to, port)).getMessage());
    }

    @Test
    void shouldExplainBothFamiliesOnlyWhenTheirVerdictsDiffer() {
        String spec = "{podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]}";
        var explainer =
                new ConnectionExplainer(
                        Texts.state(
                                Texts.policies(Texts.file("old", "four", spec)),
                                WEB,
                                Texts.workload("old", "db", "10.32.0.2", "fd00::2")),
                        LearnedNames.NONE);

        assertEquals(
                List.of(
                        "shop/web (10.32.0.1) -> old/db (10.32.0.2), TCP/80: passes",
                        "shop/web (fd00::1) -> old/db (fd00::2), TCP/80: does not pass"),
                explainer
                        .explain("web", "db", "80")
                        .lines()
                        .filter(line -> line.contains("->"))
                        .toList());
        assertEquals(3, explainer.explain("db", "web", "80").lines().count());
    }
}
