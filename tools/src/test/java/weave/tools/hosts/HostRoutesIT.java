package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.GatewayHost.IPV4;
import static weave.tools.hosts.GatewayHost.IPV6;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.hosts.GatewayHost.Addresses;

/**
 * Routing rules and routes that take the host's replies from containers. Table 52 has a default
 * route to {@code vpn0}, as Tailscale's has with an exit node.
 */
@Privileged
@SharedLab
class HostRoutesIT {
    private static final String REASON = "RoutingBlocksContainers";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private GatewayHost gateway;

    @BeforeAll
    void start() {
        gateway = new GatewayHost(lab);
        gateway.shell(
                """
                ip link add vpn0 up arp off type veth peer name vpn1; ip link set vpn1 up
                ip addr add 100.64.0.1/32 dev vpn0
                ip route add default dev vpn0 table 52; ip route add throw 192.0.2.0/24 table 52
                ip -6 route add default dev vpn0 table 52; ip route add throw 2001:db8::/64 table 52
                ip route save >%1$s/routes-4; ip -6 route save >%1$s/routes-6
                """
                        .formatted(lab.folder()));
    }

    @AfterEach
    void restore() {
        gateway.shell(
                """
                for v in -4 -6; do
                  ip $v rule flush; while ip $v rule del pref 0 2>/dev/null; do :; done
                  ip $v rule add pref 0 lookup local; ip $v rule add pref 32766 lookup main
                  ip $v route flush table 53 || true
                  ip $v route flush proto boot; ip $v route restore <%s/routes$v
                done
                ip addr flush dev vpn0 label vpn0:1
                sysctl -w net.ipv4.conf.all.rp_filter=0; iptables -t mangle -F OUTPUT
                """
                        .formatted(lab.folder()));
        gateway.awaitNone(REASON);
    }

    /** Each of the commands is one of {@code ip}. */
    private void ip(Addresses family, String commands) {
        String program = family == IPV4 ? "ip " : "ip -6 ";
        gateway.shell(program + commands.replace("; ", "; " + program));
    }

    private static Addresses family(int version) {
        return version == 4 ? IPV4 : IPV6;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    4 | rule add pref 5270 lookup 52 | "default dev vpn0 table 52"
                    6 | rule add pref 5270 lookup 52 | "5270: from all lookup 52"
                    4 | rule add not fwmark 0xca6c lookup 52 | not from all fwmark 0xca6c lookup 52
                    4 | rule add lookup 52; rule add lookup main suppress_prefixlength 24 | vpn0
                    4 | rule add pref 9 to 10.32.0.4/30 lookup 52 | such as 10.32.0.7
                    4 | rule add pref 9 from 10.32.0.1 lookup 52 | from 10.32.0.1/32 lookup 52
                    6 | rule add pref 9 from fd00::a20:1 lookup 52 | from fd00::a20:1/128
                    4 | rule add pref 9 ipproto udp sport 53 lookup 52 | sport 53
                    4 | rule add pref 9 uidrange 0-99 iif lo lookup 52 | iif lo uidrange 0-99
                    4 | rule add pref 9 iif wan lookup 52 | iif wan lookup 52
                    6 | rule add pref 9 iif wan lookup 52 | iif wan lookup 52
                    4 | rule add pref 9 to 10.0.0.0/8 blackhole | to 10.0.0.0/8 blackhole
                    4 | rule add pref 9 to 10.32.0.7 prohibit | prohibit
                    6 | rule add pref 9 to fd00::/8 unreachable | to fd00::/8 unreachable
                    6 | rule add pref 9 to fd00::/8 blackhole | to fd00::/8 blackhole
                    4 | rule add pref 1 lookup 52 | "1: from all lookup 52"
                    4 | rule add pref 0 lookup 52 | "0: from all lookup 52"
                    4 | rule add pref 50 to 10.32.0.0/12 lookup main; rule add lookup 52 | "49: from
                    4 | rule add pref 70 lookup 52; rule add pref 9 goto 70 | "9: from all goto 70"
                    4 | route add prohibit 10.0.0.0/8 table 53; rule add lookup 53 | "prohibit 10.0
                    6 | route add unreachable fd00::/8 table 53; rule add lookup 53 | fd00::/8
                    4 | route add 10.32.0.0/16 via 192.0.2.1 | "10.32.0.0/16 via 192.0.2.1 dev wan"
                    6 | route add fd00::a20:0/120 dev vpn0 | "fd00::a20:0/120 dev vpn0 metric 1024"
                    4 | route prepend 10.32.0.0/12 dev vpn0 | "10.32.0.0/12 dev vpn0"
                    4 | route add blackhole 10.32.0.7 | "blackhole 10.32.0.7/32"
                    6 | route add blackhole fd00::a20:7 | "blackhole fd00::a20:7/128
                    4 | route add 10.32.0.0/24 dev vpn0; rule add lookup 52 | lookup 52
                    4 | route add 10.32.0.0/24 nexthop dev vpn0 nexthop dev wan | "10.32.0.0/24"
                    4 | addr add 10.32.0.5/28 dev vpn0 label vpn0:1 | "10.32.0.0/28 dev vpn0"
                    4 | addr add 10.32.0.5/29 dev vpn0 label vpn0:1 | "broadcast 10.32.0.7/32
                    4 | route del 10.32.0.0/12 | "default via 192.0.2.1 dev wan"
                    4 | route del default; route del 10.32.0.0/12 | the lack of a route
                    """)
    void shouldNameTheCauseAndAWorkingRemedyWhenRepliesAreDiverted(
            int version, String commands, String cause) {
        Addresses family = family(version);
        ip(family, commands);
        assertFalse(gateway.works(family));

        String line = gateway.awaitLine(REASON, cause);

        assertTrue(line.startsWith("fail"), line);
        gateway.runRemedy(line);
        gateway.awaitWorks(family);
        gateway.awaitNone(REASON);
    }

    @Test
    void shouldKeepTheGatewayLocalWhenTheLocalTableComesAfterTheRule() {
        ip(IPV4, "rule add pref 100 lookup local; rule del pref 0");
        ip(IPV4, "rule add pref 9 to 10.32.0.0/12 lookup 52");

        gateway.runRemedy(gateway.awaitLine(REASON, "lookup 52"));

        gateway.awaitWorks(IPV4);
    }

    @Test
    void shouldOnlyWarnWhenARuleCoversNoContainer() {
        ip(IPV4, "rule add pref 9 to 10.40.0.0/16 lookup 52");

        String line = gateway.awaitLine(REASON, "such as 10.40.0.1,");

        assertTrue(line.startsWith("warn"), line);
        assertTrue(gateway.works(IPV4));
    }

    /** A fault in another subnet shows that the daemon has seen the change. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    4 | rule add not fwmark 1 table 52; rule add table main suppress_prefixlength 0
                    6 | rule add not fwmark 1 table 52; rule add table main suppress_prefixlength 0
                    4 | route add 100.64.0.0/10 dev vpn0 table 53; rule add lookup 53
                    4 | rule add fwmark 0x80000/0xff0000 unreachable
                    4 | route add 0.0.0.0/1 dev vpn0; route add blackhole 10.0.0.0/8
                    4 | route add 10.32.0.0/12 dev vpn0 metric 50
                    4 | rule add from 10.32.0.7 lookup 52; rule add from 192.0.2.2 lookup 52
                    4 | rule add iif weave lookup 52; rule add uidrange 1000-2000 prohibit
                    6 | route add unreachable ::ffff:0.0.0.0/96; rule add oif vpn0 lookup 52
                    """)
    void shouldReportNothingWhenRepliesStillReachContainers(int version, String commands) {
        ip(family(version), commands);
        gateway.host.weave("expose", "10.99.0.1/24").orFail();
        ip(IPV4, "rule add pref 2 to 10.99.0.0/24 prohibit");

        gateway.awaitLine(REASON, "10.99.0.0/24");

        gateway.awaitWorks(family(version));
        gateway.host.weave("hide", "10.99.0.1/24").orFail();
    }

    @Test
    @DirtiesLab
    void shouldReportOnlyDockersBridgeWhenTheHostIsNotExposed() {
        gateway.host.weave("hide", "10.32.0.1/12").orFail();
        NetworkNamespace container = lab.namespace("docker");
        NetworkNamespace.join(gateway.host.namespace(), "veth0", container, "eth0");
        container.ip("addr add 172.17.0.2/16 dev eth0");
        ip(IPV4, "link add docker0 up type bridge; link set veth0 master docker0");
        ip(IPV4, "addr add 172.17.0.1/16 dev docker0; rule add pref 5270 lookup 52");
        assertFalse(Box.reaches(container, "172.17.0.1"));

        gateway.runRemedy(gateway.awaitLine(REASON, "the bridge docker0"));

        Box.awaitReaches(container, "172.17.0.1", Host.SOON);
        container.run("dig", "nobody.weave.local", "@172.17.0.1").orFail();
        gateway.host.weave("expose", "10.32.0.1/12").orFail();
    }

    @Test
    void shouldNameTheRuleOnEachRoutedPathWhenTheHostIsProbed() {
        ip(IPV4, "rule add pref 5270 lookup 52");

        List<String> failures = failures(gateway.host.weaveProcess("check", "--probe"));

        assertEquals(3, failures.size(), failures::toString);
        failures.forEach(line -> assertTrue(line.contains("5270: from all lookup 52"), line));
        gateway.runRemedy(failures.getLast());
        gateway.awaitWorks(IPV4);
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"blackhole", "prohibit"})
    void shouldNameTheRuleWhenItDiscardsTheHostsOwnRequestsToItsRouter(String action) {
        ip(IPV4, "rule add pref 9 to 192.0.2.1 " + action);

        List<String> failures = failures(gateway.host.weaveProcess("check", "--probe"));

        assertEquals(1, failures.size(), failures::toString);
        gateway.runRemedy(failures.getFirst());
        gateway.awaitWorks(IPV4);
    }

    @Soak
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    6 | fd00::a20:1 | ip -6 rule add lookup 52 | lookup 52
                    4 | 10.32.0.1 | ip rule add to 10.32.0.7 blackhole | blackhole
                    4 | 192.0.2.1 | ip rule add from 10.32.0.7 prohibit | prohibit
                    4 | 192.0.2.1 | sysctl net.ipv4.conf.all.rp_filter=1; \
                    ip rule add lookup 52 | vpn0
                    4 | 10.32.0.1 | iptables -t mangle -A OUTPUT -o weave -j MARK --set-mark 7; \
                    ip rule add fwmark 7 lookup 52 | fwmark 0x7
                    """)
    void shouldNameTheCauseAndAWorkingRemedyWhenAPathIsProbed(
            int version, String target, String script, String cause) {
        gateway.shell(script);

        List<String> failures =
                failures(gateway.host.weaveProcess("trace", "--probe", gateway.box.name(), target));

        assertEquals(1, failures.size(), failures::toString);
        assertTrue(failures.getFirst().contains(cause), failures::toString);
        gateway.runRemedy(failures.getFirst());
        gateway.awaitWorks(family(version));
    }

    private static List<String> failures(NetworkNamespace.Result result) {
        assertEquals("", result.stderr());
        return result.stdout().lines().filter(line -> line.matches("fail +probe .*")).toList();
    }
}
