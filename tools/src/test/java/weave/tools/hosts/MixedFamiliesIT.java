package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** An IPv4-only and an IPv6-only host, between which a dual-stack host relays. */
@Privileged
class MixedFamiliesIT {
    private static final String PASSWORD = "for both families";
    private static final String PREFIX = "--ipv6-prefix=fd00:48::/64";
    private static final long TRANSFER_BYTES = 1_000_000;

    @RegisterExtension final Lab lab = new Lab();

    private Host four;
    private Host dual;
    private Host six;
    private List<Container> containers;

    @Soak
    @Test
    void shouldCarryAndShowBothFamiliesWhenThereIsNoPassword() throws Exception {
        connect("", "auto");
        dual.awaitCarriedBy("fastdp", four, six);

        assertAllReachAll();
        assertNoFailures();
        assertTraced();
        assertCaptured();
        assertDissected();
        assertOnPage();
    }

    @Test
    void shouldCarryBothFamiliesWhenThereIsAPassword() throws Exception {
        connect(PASSWORD, "auto");

        assertAllReachAll();
        assertNoFailures();
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"", PASSWORD})
    void shouldCarryBothFamiliesWhenSleeveRelays(String password) throws Exception {
        connect(password, "sleeve");

        assertAllReachAll();
    }

    private void connect(String password, String datapath) {
        four = lab.host("four");
        dual = lab.host("dual", Lab.Stack.DUAL);
        six = lab.host("six", Lab.Stack.IPV6);
        List<Host> hosts = List.of(four, dual, six);
        lab.network(Lab.ETHERNET_MTU, four, dual, six);
        if (!password.isEmpty()) {
            hosts.forEach(host -> host.with("WEAVE_PASSWORD", password));
        }
        dual.start(PREFIX, "--datapath=" + datapath);
        four.start(PREFIX, "--datapath=" + datapath, dual.address());
        six.start(PREFIX, "--datapath=" + datapath, "[" + dual.ipv6Address() + "]:6783");
        dual.awaitConnectedTo(four, six);
        containers = hosts.stream().map(lab::attached).toList();
    }

    /** The address that the prefix gives it, in a spelling that the daemon does not print. */
    private static String ipv6(Container container) {
        return "fd00:48::" + container.ip();
    }

    private void assertAllReachAll() throws Exception {
        for (int i = 0; i < containers.size(); i++) {
            Container from = containers.get(i);
            Container to = containers.get((i + 1) % containers.size());
            from.awaitEcho(to.ip(), "do", Lab.CONTAINER_MTU - 28);
            from.awaitEcho(ipv6(to), "do", Lab.CONTAINER_MTU - 48);
            Traffic.tcpBothWays(from, to, to.ip(), TRANSFER_BYTES);
            Traffic.tcpBothWays(from, to, ipv6(to), TRANSFER_BYTES);
        }
    }

    private void assertNoFailures() {
        for (Host host : List.of(four, six)) {
            assertEquals(1, host.connections().size(), host.get("/status/connections"));
            assertFalse(host.log().toString().contains("dial tcp"), host.log().toString());
        }
    }

    private void assertTraced() {
        String trace =
                four.weave("trace", ipv6(containers.getFirst()), ipv6(containers.getLast()))
                        .orFail();
        assertTrue(trace.contains("(dual)") && trace.contains("(six)"), trace);
        String from = "[" + ipv6(containers.getFirst()) + "]";
        String toPeer = four.weave("trace", from, "[" + six.address() + "]:6783").orFail();
        assertTrue(toPeer.contains("(six)"), toPeer);
        Await.until(
                "six answers",
                Host.SOON,
                () -> four.weave("ping", "-c", "1", six.address()).exit() == 0);
    }

    private void pingAcross() {
        containers.getFirst().awaitEcho(ipv6(containers.getLast()), "do", 56);
    }

    private void assertCaptured() throws Exception {
        Container local = containers.getLast();
        Path capture =
                SwitchCapture.take(six, List.of("--container", ipv6(local)), 2, this::pingAcross);
        assertEquals(
                List.of(
                        "four|fd00:48::a20:2|fd00:48::a20:4",
                        local.namespace().name() + "|fd00:48::a20:4|fd00:48::a20:2"),
                SwitchCapture.pings(capture).subList(0, 2));
    }

    private void assertDissected() {
        Path capture = Tshark.capture(six, "port3");
        pingAcross();
        String filter = "(weave_fastdp || weave_sleeve) && icmpv6.type == 129 && !ip";
        Await.until(
                "the reply is dissected",
                Host.SOON,
                () -> !Tshark.read(capture, "-Y", filter).isEmpty());
    }

    private void assertOnPage() {
        try (PageReader page = PageReader.of(four, Integer.toString(Host.HTTP_PORT))) {
            page.await(
                    "the far container's address",
                    Host.SOON,
                    state -> state.toString().contains("fd00:48::a20:4"));
        }
    }
}
