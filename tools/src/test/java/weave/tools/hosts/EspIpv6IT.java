package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.hosts.EspHosts.FORGER_PORT;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/**
 * ESP over IPv6, between an IPv6-only host and a dual-stack one that relays to an IPv4-only host.
 * The tests share the hosts, and a capture of the dual-stack host's link.
 */
@InKernelLab
@Soak
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EspIpv6IT {
    private static final String PASSWORD = "--password=unbreakable";
    private static final Pattern SPI = Pattern.compile("proto esp spi 0x([0-9a-f]+)");
    private static final int TRANSFER_BYTES = 200_000;
    private static final int BLOCKS = 50;

    /** A stream of so many full segments is more than heartbeats and probes add meanwhile. */
    private static final int PACKETS_MIN = TRANSFER_BYTES / Lab.CONTAINER_MTU;

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host four;
    private Host dual;
    private Host six;
    private Container atFour;
    private Container atDual;
    private Container atSix;
    private CableCapture cable;

    @BeforeAll
    void connect() {
        four = lab.host("four");
        dual = lab.host("dual", Lab.Stack.DUAL);
        six = lab.host("six", Lab.Stack.IPV6);
        lab.network(Lab.ETHERNET_MTU, four, dual, six);
        cable = CableCapture.start(dual, "port2");
        dual.start(PASSWORD);
        four.start(PASSWORD, dual.address());
        six.start(PASSWORD, "--esp-rekey=20s", dual.ipv6Address());
        atFour = lab.container(four);
        atDual = lab.container(dual);
        atSix = lab.container(six);
    }

    @Test
    @Order(1)
    void shouldCarryBothFamiliesInEspWhenHostsHaveNoFamilyInCommon() {
        for (Container far : List.of(atDual, atFour)) {
            assertCarriedInEsp(far, far.ip());
            assertCarriedInEsp(far, far.ipv6());
        }
        atSix.awaitEcho(atFour.ipv6(), "do", Lab.CONTAINER_MTU - 48);
    }

    @Test
    @Order(2)
    void shouldDropVxlanWhenANeighbourSendsItUnencrypted() throws Exception {
        long before = dropped();

        EspHosts.sendPlaintextVxlan(six, dual.ipv6Address(), 1);

        cable.awaitInClear(1, "udp src port " + FORGER_PORT);
        Await.until("the datagram is dropped", Host.SOON, () -> dropped() > before);
    }

    private long dropped() {
        return run(dual, "ip6tables -nvxL WEAVE-IPSEC-IN")
                .lines()
                .filter(line -> line.contains("DROP"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +")[0]))
                .sum();
    }

    @Test
    @Order(3)
    void shouldUseSleeveWhenEspIsFiltered() {
        run(six, "ip6tables -A INPUT -p esp -j DROP");
        dual.awaitCarriedBy("sleeve", six);
        atSix.awaitReaches(atFour, Host.SOON);

        run(six, "ip6tables -D INPUT -p esp -j DROP");
        assertCarriedInEsp(atDual, atDual.ipv6());
    }

    @Test
    @Order(4)
    void shouldSendNothingUnencryptedWhenRulesAndKeysAreFlushed() {
        six.pause();
        run(six, "ip6tables -t mangle -F; ip6tables -F; ip xfrm state flush");
        atSix.reaches(atDual);
        six.resume();

        Await.until(
                "the rules are restored",
                Host.SOON,
                () -> run(six, "ip6tables-save -t mangle").contains("-A WEAVE-IPSEC-OUT -d "));
        assertCarriedInEsp(atDual, atDual.ipv6());
    }

    @Test
    @Order(5)
    void shouldKeepAStreamWhenKeysAreRenewedAndTheDaemonRestarts() throws Exception {
        try (SteadyStream stream = SteadyStream.between(atSix, atDual)) {
            Set<String> old = spis();
            Await.until(
                    () -> "a key other than " + old,
                    Host.SOON,
                    () -> !old.containsAll(spis()) && !spis().containsAll(old));
            stream.awaitMore(BLOCKS, Host.SOON);

            six.kill();
            six.start(PASSWORD, dual.ipv6Address());
            stream.awaitMore(BLOCKS, Host.SOON);
        }
        assertCarriedInEsp(atFour, atFour.ipv6());
    }

    @Test
    @Order(6)
    void shouldLeaveNoKeyOrRuleWhenReset() {
        six.weave("reset").orFail();

        assertEquals("", run(six, "ip xfrm state; ip xfrm policy"));
        String rules = run(six, "ip6tables-save");
        assertFalse(rules.contains("IPSEC") || rules.contains("0x20000/0x20000 -j"), rules);
    }

    /** On a slow machine sleeve sometimes takes over for a moment, so a stream may be repeated. */
    private void assertCarriedInEsp(Container far, String address) {
        Await.until(
                () -> "ESP carries a stream: " + dual.get("/status/connections"),
                Host.SOON,
                () -> carriesStreamInEsp(far, address));
        assertEquals(0, cable.inClear("not udp src port " + FORGER_PORT), "unencrypted VXLAN");
    }

    private boolean carriesStreamInEsp(Container far, String address) {
        dual.awaitCarriedBy("fastdp", four, six);
        atSix.awaitEcho(address, "do", 56);
        long sent = cable.espFrom(six.ipv6Address());
        long received = cable.espFrom(dual.ipv6Address());
        try {
            Traffic.tcpBothWays(atSix, far, address, TRANSFER_BYTES);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return cable.espFrom(six.ipv6Address()) - sent >= PACKETS_MIN
                && cable.espFrom(dual.ipv6Address()) - received >= PACKETS_MIN;
    }

    private Set<String> spis() {
        return SPI.matcher(run(six, "ip xfrm state"))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
    }

    private static String run(Host host, String script) {
        return host.namespace().run("sh", "-ec", script).orFail();
    }
}
