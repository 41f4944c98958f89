package weave.tools.workload.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.namespace.ContainerInterface.Settings;

/** The container's half of plugging in, on an interface of any name that is there. */
@Privileged
@Timeout(120)
class ContainerInterfaceTest {
    private NetworkNamespace host;
    private NetworkNamespace box;
    private Namespace namespace;
    private ContainerInterface member;

    @BeforeEach
    void makeInterface() {
        host = NetworkNamespace.create("host");
        box = NetworkNamespace.create("box");
        NetworkNamespace.join(host, "port", box, "eth0");
        box.ip("link set eth0 down");
        namespace = Namespace.ofPath(Identity.NAMED.resolve(box.name()));
        member = new ContainerInterface(namespace, "eth0", AddressTwins.NONE);
    }

    @AfterEach
    void close() {
        namespace.close();
        box.close();
        host.close();
    }

    @Test
    void shouldGiveADefaultRouteByAGatewayInTheSubnet() {
        Settings settings = settings("10.32.0.1", "10.32.0.2/12");
        assertEquals(cidrs("10.32.0.2/12"), member.configure(settings));
        String routes =
                "default via 10.32.0.1 dev eth0\n"
                        + "10.32.0.0/12 dev eth0 proto kernel scope link src 10.32.0.2\n";
        assertEquals(routes, routes(""));

        // Again is no mistake.
        assertEquals(List.of(), member.configure(settings));
        assertEquals(routes, routes(""));
        assertEquals(cidrs("10.32.0.2/12"), member.addresses());
    }

    @Test
    void shouldFindAGatewayThatIsInNoSubnetOnTheSwitch() {
        member.configure(settings("10.99.0.1", "10.32.0.2/24"));
        assertEquals(
                "default via 10.99.0.1 dev eth0\n"
                        + "10.32.0.0/24 dev eth0 proto kernel scope link src 10.32.0.2\n"
                        + "10.99.0.1 dev eth0 scope link\n",
                routes(""));
    }

    @Test
    void shouldRouteNetworksByRoutersAndToTheSwitch() {
        InetAddress router = InetAddress.ofLiteral("10.32.0.9");
        List<ContainerRoute> wanted =
                List.of(
                        ContainerRoute.MULTICAST,
                        new ContainerRoute(Cidr.parse("192.0.2.7/24"), router));
        member.configure(new Settings(cidrs("10.32.0.2/24"), wanted, true));
        assertEquals(
                "10.32.0.0/24 dev eth0 proto kernel scope link src 10.32.0.2\n"
                        + "192.0.2.0/24 via 10.32.0.9 dev eth0\n"
                        + "224.0.0.0/4 dev eth0 scope link\n",
                routes(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fd00::1", "fe80::1", "fd99::1"})
    void shouldUseAddressesOfIpv6AtOnceWhenNobodyElseCanHaveThem(String gateway) {
        member.configure(settings(gateway, "fd00::2/64", "10.32.0.2/12"));
        Await.until(
                () -> "the address can be used: " + box.ip("-6 addr show dev eth0"),
                Duration.ofMillis(500),
                () -> !box.ip("-6 addr show dev eth0").contains("tentative"));
        assertTrue(routes("-6 ").contains("default via " + gateway + " dev eth0"), routes("-6 "));
        assertEquals(cidrs("10.32.0.2/12", "fd00::2/64"), member.addresses());
        String rules = rules();
        assertTrue(rules.contains("-s 10.32.0.0/12 -d 224.0.0.0/4 -i eth0 -j ACCEPT"), rules);
    }

    @Test
    void shouldBeAsBeforeWhenTheKernelRefuses() {
        member.configure(new Settings(cidrs("10.32.0.2/12"), List.of(), true));
        String before = rules();
        // No router has the address that stands for all.
        Settings wrong = settings("10.50.0.255", "10.50.0.1/24", "fd00::2/64");
        assertThrows(LinuxException.class, () -> member.configure(wrong));
        assertEquals(cidrs("10.32.0.2/12"), member.addresses());
        assertEquals(before, rules());
    }

    @Test
    void shouldTakeAwayWhatMayBeGone() {
        member.configure(new Settings(cidrs("10.32.0.2/12", "10.50.0.1/24"), List.of(), true));
        assertEquals(cidrs("10.50.0.1/24"), member.remove(cidrs("10.32.0.2/12")));
        assertEquals(cidrs("10.50.0.1/24"), member.remove(cidrs("10.32.0.2/12")));
        assertEquals(List.of(), member.remove(cidrs("10.50.0.1/24")));
        assertFalse(rules().contains("eth0"));
        member.delete();
        member.delete();
        assertTrue(member.find().isEmpty());
        assertEquals(List.of(), member.remove(cidrs("10.50.0.1/24")));
        assertFalse(host.ip("link").contains("port"));
    }

    /** By itself, the kernel takes all addresses of a subnet away with the first one. */
    @Test
    void shouldKeepLaterAddressesWhenTheFirstOneGoes() {
        List<Cidr> three = cidrs("10.32.1.1/12", "10.32.1.2/12", "10.32.1.3/12");
        member.configure(settings("10.32.0.9", "10.32.1.1/12", "10.32.1.2/12", "10.32.1.3/12"));
        List<Cidr> later = three.subList(1, 3);
        assertEquals(later, member.remove(three.subList(0, 1)));
        assertEquals(later, member.addresses());
        assertEquals(
                "default via 10.32.0.9 dev eth0\n"
                        + "10.32.0.0/12 dev eth0 proto kernel scope link src 10.32.1.2\n",
                routes(""));
        assertEquals(List.of(), member.remove(later));
        assertEquals(List.of(), member.addresses());
    }

    @Test
    void shouldGiveAddressesOfIpv6WhereTheContainerHasNone() {
        for (String which : List.of("all", "default")) {
            box.run("sysctl", "-w", "net.ipv6.conf." + which + ".disable_ipv6=1").orFail();
        }
        assertEquals(cidrs("fd00::5/64"), member.configure(settings("fd00::1", "fd00::5/64")));
        assertEquals(cidrs("fd00::5/64"), member.addresses());
        assertEquals("", box.ip("-6 addr show dev lo"));
    }

    private static Settings settings(String gateway, String... addresses) {
        ContainerRoute byDefault = ContainerRoute.byDefault(InetAddress.ofLiteral(gateway));
        return new Settings(cidrs(addresses), List.of(byDefault), false);
    }

    private static List<Cidr> cidrs(String... texts) {
        return Arrays.stream(texts).map(Cidr::parse).toList();
    }

    private String routes(String family) {
        return box.ip(family + "route").replaceAll(" +\n", "\n");
    }

    private String rules() {
        return box.run("iptables", "-S", "INPUT").orFail();
    }
}
