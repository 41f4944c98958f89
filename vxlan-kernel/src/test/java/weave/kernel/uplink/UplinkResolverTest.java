package weave.kernel.uplink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** A host with two links to a router: eth0 with an MTU of 1500, and eth1 with 1400. */
@Privileged
@Timeout(120)
class UplinkResolverTest {
    private static final String BY_ETH0 = "eth0 via 10.9.0.2 from 10.9.0.1 mtu 1500";
    private static final String BY_ETH1 = "eth1 via 10.9.1.2 from 10.9.1.1 mtu 1400";
    private static final String BOTH = " nexthop via 10.9.0.2 nexthop via 10.9.1.2";

    private final NetworkNamespace host = NetworkNamespace.create("host");
    private final NetworkNamespace router = NetworkNamespace.create("router");
    private UplinkResolver resolver;
    private Links links;
    private DeviceGraph devices;

    @BeforeEach
    void connect() throws Exception {
        for (int i = 0; i < 2; i++) {
            NetworkNamespace.join(host, "eth" + i, router, "eth" + i);
            host.ip("addr add 10.9.%d.1/24 dev eth%d".formatted(i, i));
            host.ip("addr add fd09:%d::1/64 dev eth%d nodad".formatted(i, i));
        }
        host.ip("link set eth1 mtu 1400");
        resolver = host.call(UplinkResolver::new);
        links = host.call(Links::new);
        devices = DeviceGraph.of(links);
    }

    @AfterEach
    void close() {
        resolver.close();
        links.close();
        host.close();
        router.close();
    }

    @Test
    void shouldFindOnePathWhenTheRouteHasOneNextHop() {
        host.ip("route add 10.77.0.0/16 via 10.9.0.2 mtu 1300");
        host.ip("route add 10.78.0.0/16 via 10.9.1.2 mtu 9000");

        assertEquals(List.of("eth1 from 10.9.1.1 mtu 1400"), texts(paths("10.9.1.7")));
        assertEquals(
                List.of("eth0 via 10.9.0.2 from 10.9.0.1 mtu 1300"), texts(paths("10.77.0.1")));
        assertEquals(List.of(BY_ETH1), texts(paths("10.78.0.1")));
    }

    @Test
    void shouldFindNoPlainPathWhenPacketsDoNotLeave() {
        host.ip("route add blackhole 10.66.0.0/16");

        assertEquals(List.of(), paths("10.77.0.1"));
        assertEquals(List.of(false), paths("10.9.0.1").stream().map(UplinkPath::isPlain).toList());
        assertThrows(LinuxException.class, () -> paths("10.66.0.1"));
    }

    @Test
    void shouldBeginWithTheKernelsChoiceWhenTheRouteHasSeveralNextHops() {
        host.ip("route add 10.77.0.0/16" + BOTH);

        Set<String> chosen = new HashSet<>();
        for (int i = 1; i <= 40; i++) {
            String destination = "10.77.0." + i;
            List<UplinkPath> paths = paths(destination);
            assertEquals(List.of(BY_ETH0, BY_ETH1), sorted(paths));
            String first = paths.getFirst().link().name();
            assertTrue(host.ip("route get " + destination).contains(" dev " + first + " "));
            chosen.add(first);
        }
        assertEquals(Set.of("eth0", "eth1"), chosen);
    }

    @Test
    void shouldFindEachGatewayWhenSeveralShareALink() {
        host.ip("route add 10.77.0.0/16 mtu 1450" + BOTH + " nexthop via 10.9.0.3");

        assertEquals(
                List.of(
                        "eth0 via 10.9.0.2 from 10.9.0.1 mtu 1450",
                        "eth0 via 10.9.0.3 from 10.9.0.1 mtu 1450",
                        BY_ETH1),
                sorted(paths("10.77.0.1")));
    }

    @Test
    void shouldFindAllNextHopsWhenTheRouteIsIpv6() {
        host.ip("route add fd77::/64 nexthop via fd09::2 nexthop via fd09:1::2");

        assertEquals(
                List.of(
                        "eth0 via fd09::2 from fd09::1 mtu 1500",
                        "eth1 via fd09:1::2 from fd09:1::1 mtu 1400"),
                sorted(paths("fd77::1")));
    }

    @Test
    void shouldOmitANextHopWhenItsLinkIsDown() {
        host.ip("route add 10.77.0.0/16" + BOTH);
        host.ip("link set eth0 down");

        assertEquals(List.of(BY_ETH1), texts(paths("10.77.0.1")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldFindTheMembersWhenTheRouteUsesANextHopGroup(int compatMode) {
        host.run("sysctl", "-qw", "net.ipv4.nexthop_compat_mode=" + compatMode).orFail();
        host.ip("nexthop add id 1 via 10.9.0.2 dev eth0");
        host.ip("nexthop add id 2 via fd09::2 dev eth0");
        host.ip("nexthop add id 3 via fd09:1::2 dev eth1");
        host.ip("nexthop add id 4 group 1/3");
        host.ip("nexthop add id 6 group 2/3");
        host.ip("route add 10.77.0.0/16 nhid 4");
        host.ip("route add fd77::/64 nhid 6 src fd09::1");

        List<UplinkPath> mixed = paths("10.77.0.1");
        assertEquals(List.of(BY_ETH0, "eth1 via fd09:1::2 from 10.9.1.1 mtu 1400"), sorted(mixed));
        mixed.forEach(path -> assertEquals(path.link().name().equals("eth0"), path.isPlain()));
        assertEquals(
                List.of(
                        "eth0 via fd09::2 from fd09::1 mtu 1500",
                        "eth1 via fd09:1::2 from fd09::1 mtu 1400"),
                sorted(paths("fd77::1")));
    }

    @Test
    void shouldFollowTheRuleWhenTheSourceSelectsATable() {
        host.ip("route add default via 10.9.0.2");
        host.ip("route add default table 7 nexthop via 10.9.1.2 nexthop via 10.9.1.3");
        host.ip("rule add from 10.9.1.1 lookup 7");
        InetAddress far = InetAddress.ofLiteral("10.77.0.1");

        assertEquals(
                List.of("eth1 via 10.9.1.2 mtu 1400", "eth1 via 10.9.1.3 mtu 1400"),
                sorted(
                        resolver.paths(
                                far, Optional.of(InetAddress.ofLiteral("10.9.1.1")), devices)));
    }

    @Test
    void shouldListTheDefaultRoutesOfTheMainTableWhenThereAreSeveral() {
        host.ip("route add default" + BOTH);
        host.ip("route add blackhole default metric 9");
        host.ip("route add default via 10.9.0.3 table 7");
        host.ip("route add default via fd09::2 mtu 1300");

        assertEquals(
                List.of(
                        List.of("eth0 via 10.9.0.2 mtu 1500", "eth1 via 10.9.1.2 mtu 1400"),
                        List.of("eth0 via fd09::2 mtu 1300")),
                resolver.defaultRoutes(devices).stream().map(UplinkResolverTest::texts).toList());
    }

    private List<UplinkPath> paths(String destination) {
        InetAddress address = InetAddress.ofLiteral(destination);
        List<UplinkPath> paths = resolver.paths(address, Optional.empty(), devices);
        assertEquals(resolver.path(address, Optional.empty(), devices), paths.stream().findFirst());
        return paths;
    }

    private static List<String> sorted(List<UplinkPath> paths) {
        return texts(paths).stream().sorted().toList();
    }

    private static List<String> texts(List<UplinkPath> paths) {
        return paths.stream()
                .map(path ->
                        path.link().name()
                                + text(" via ", path.gateway())
                                + text(" from ", path.source())
                                + " mtu "
                                + path.mtu())
                .toList();
    }

    private static String text(String word, Optional<InetAddress> address) {
        return address.map(one -> word + one.getHostAddress().replaceFirst("(:0)+:", "::"))
                .orElse("");
    }
}
