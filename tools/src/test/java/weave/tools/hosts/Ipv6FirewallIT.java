package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.GatewayHost.IPV6;

import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Tables of nftables and ip6tables that block containers' IPv6. */
@Privileged
@SharedLab
class Ipv6FirewallIT {
    private static final String REASON = "FirewallBlocksContainers";
    private static final String BRIDGED = "traffic between containers";
    private static final String DISCOVERY = "neighbour discovery";
    private static final String DNS = "DNS queries";

    /** The usual beginning of an input chain. */
    private static final String SERVER =
            """
            policy drop; iif lo accept; meta protocol vmap { ip : accept }
            ct state vmap { established : accept, related : accept, invalid : drop }
            tcp dport { 22, 443 } accept
            """;

    private static final String NEIGHBOURS =
            "icmpv6 type { echo-request, nd-neighbor-solicit, nd-neighbor-advert } accept;";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private GatewayHost gateway;

    @BeforeAll
    void start() {
        gateway = new GatewayHost(lab);
        gateway.shell("ip6tables-nft -N DOCKER-USER");
    }

    @AfterEach
    void restore() {
        gateway.shell(
                """
                for table in 'inet site' 'ip6 site' 'ip6 marker' 'ip6 raw'; do
                  nft add table $table; nft delete table $table
                done
                for chain in INPUT FORWARD OUTPUT; do
                  ip6tables-nft -P $chain ACCEPT
                  if grep -qs filter /proc/net/ip6_tables_names; then
                    ip6tables-legacy -P $chain ACCEPT; ip6tables-legacy -F
                  fi
                done
                for chain in INPUT OUTPUT DOCKER-USER; do ip6tables-nft -F $chain; done
                sysctl -w net.bridge.bridge-nf-call-ip6tables=1
                """);
        gateway.awaitNone(REASON);
    }

    private static String nft(String table, String hook, String rules) {
        return "nft 'table %s { chain %s_ { type filter hook %s priority 0; %s\n}; }'"
                .formatted(table, hook, hook, rules);
    }

    static Stream<Arguments> blocking() {
        return Stream.of(
                Arguments.of(nft("ip6 site", "forward", "policy drop"), BRIDGED),
                Arguments.of(nft("inet site", "forward", "meta nfproto ipv6 reject"), BRIDGED),
                Arguments.of(nft("inet site", "forward", "oif wan drop"), "other networks"),
                Arguments.of(nft("inet site", "input", SERVER + NEIGHBOURS), DNS),
                Arguments.of(nft("inet site", "input", SERVER + "th dport 53 accept"), DISCOVERY),
                Arguments.of(nft("ip6 site", "input", "ip6 saddr fd00::/8 drop"), DNS),
                Arguments.of(nft("ip6 site", "output", "oifname weave drop"), DISCOVERY),
                Arguments.of("ip6tables-nft -A INPUT -p udp --dport 53 -j REJECT", DNS),
                Arguments.of("ip6tables-nft -t raw -A PREROUTING -i weave -j DROP", "PREROUTING"),
                Arguments.of("ip6tables-nft -A DOCKER-USER -j DROP", "DOCKER-USER"),
                Arguments.of(
                        "ip6tables-nft -A INPUT -i weave -m conntrack --ctstate NEW,ESTABLISHED -j"
                                + " ACCEPT; ip6tables-nft -A INPUT -i weave -j DROP",
                        DISCOVERY),
                Arguments.of(
                        "ip6tables-nft -P INPUT DROP; ip6tables-nft -P OUTPUT DROP; ip6tables-nft"
                                + " -A INPUT -i wan -j ACCEPT; ip6tables-nft -A OUTPUT -o wan -j"
                                + " ACCEPT",
                        "INPUT, OUTPUT"),
                Arguments.of("ip6tables-legacy -A FORWARD -j DROP", "ip6tables-legacy table"));
    }

    @ParameterizedTest
    @MethodSource("blocking")
    void shouldNameTheTableAndAWorkingRemedyWhenItBlocksContainers(String script, String text) {
        gateway.shell(script);
        // The daemon needs a moment to end the bypass of a new rule.
        Await.until("IPv6 is blocked", Host.SOON, () -> !gateway.works(IPV6));

        gateway.runRemedy(gateway.awaitLine(REASON, text));

        gateway.awaitWorks(IPV6);
        gateway.awaitNone(REASON);
    }

    @Soak
    @Test
    void shouldNameALegacyTableWhenOnlyItsPoliciesChange() {
        gateway.shell("ip6tables-legacy -A INPUT -p tcp --dport 23 -j DROP");
        awaitOnlyMarker();
        gateway.shell("nft delete table ip6 marker");
        gateway.awaitNone(REASON);

        gateway.shell("ip6tables-legacy -P FORWARD DROP");

        gateway.runRemedy(gateway.awaitLine(REASON, "ip6tables-legacy"));
        gateway.awaitWorks(IPV6);
    }

    static Stream<String> harmless() {
        return Stream.of(
                nft("inet site", "input", SERVER + NEIGHBOURS + "th dport 53 accept"),
                nft("inet site", "input", SERVER + "iifname vmap { weave : accept }"),
                nft(
                        "inet site",
                        "input",
                        SERVER + NEIGHBOURS + "iifname . th dport { weave . 53 } accept"),
                nft("inet site", "forward", "meta nfproto ipv4 drop; ip6 saddr fd00::a20:9 drop"),
                nft(
                        "inet site",
                        "prerouting",
                        "fib saddr . iif oif missing ip6 saddr != fe80::/10 drop"),
                nft("ip6 site", "input", "policy drop")
                        + "; nft 'add table ip6 site { flags dormant; }'",
                "ip6tables-nft -P FORWARD DROP; ip6tables-nft -A INPUT -i wan -p tcp -j DROP",
                "ip6tables-nft -t raw -A PREROUTING -m frag -j DROP");
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void shouldReportNothingWhenContainersTrafficPasses(String script) {
        gateway.shell(script);
        gateway.awaitWorks(IPV6);

        awaitOnlyMarker();
    }

    @Test
    void shouldNotReportBridgedTrafficWhenNetfilterDoesNotSeeIt() {
        gateway.shell("sysctl -w net.bridge.bridge-nf-call-ip6tables=0");
        gateway.shell(nft("ip6 site", "forward", "iifname weave oifname weave drop"));
        gateway.awaitWorks(IPV6);

        awaitOnlyMarker();
    }

    /** A table that does block shows that the daemon has read the earlier changes. */
    private void awaitOnlyMarker() {
        gateway.shell(nft("ip6 marker", "input", "tcp dport 53 drop"));
        String line = gateway.awaitLine(REASON, "ip6 marker");
        assertTrue(line.startsWith("warn"), line);
    }
}
