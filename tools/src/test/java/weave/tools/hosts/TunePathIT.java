package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;

/** {@code weave tune} measures real paths, and restores only what is still its own. */
@Privileged
class TunePathIT {
    private static final int JUMBO = 9000;

    /** Other topics would change values of the whole machine. */
    private static final String APPLY = "weave tune --apply --only=offloads ";

    private static final String PLANT = "ethtool -K port1 tso off; ";
    private static final String TSO_ON = "tx-tcp-segmentation: on";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host host;
    private Host peer;
    private NetworkNamespace hub;

    @BeforeEach
    void connect() {
        host = lab.host("host", Lab.Stack.DUAL);
        peer = lab.host("peer", Lab.Stack.DUAL);
        hub = lab.network(JUMBO, host, peer);
        for (String address : List.of(peer.address(), peer.ipv6Address())) {
            shell("ping -c 1 -w 20 " + address).orFail();
        }
    }

    private Result shell(String script) {
        return host.run(List.of("sh", "-ec", script.replace("weave tune", Host.WEAVE + " tune")));
    }

    private void dropAtPeer(String match) {
        String chain = "add chain inet t in { type filter hook input priority 0; }";
        peer.namespace()
                .run(
                        "nft",
                        "add table inet t; " + chain + "; add rule inet t in " + match + " drop")
                .orFail();
    }

    private JsonNode inspect(String prefix, String peers) throws IOException {
        return new ObjectMapper()
                .readTree(shell(prefix + "weave tune --json --only=mtu " + peers).orFail());
    }

    private static void assertPath(int mtu, String source, JsonNode inspection) {
        for (JsonNode path : inspection.get("pathMtus")) {
            assertEquals(mtu, path.get("mtu").asInt(), inspection::toString);
            assertEquals(source, path.get("source").asText(), inspection::toString);
        }
        assertFalse(inspection.get("pathMtus").isEmpty());
    }

    @Test
    void shouldNameABlackHoleUntilItsRemedyIsFollowedWhenTheSwitchIsNarrow() throws IOException {
        String peers = peer.address() + " " + peer.ipv6Address();
        assertPath(JUMBO, "probe", inspect("", peers));
        hub.ip("link set port2 mtu 1500");

        JsonNode inspection = inspect("", peers);

        assertPath(1500, "probe", inspection);
        assertFalse(inspection.toString().contains("--mtu="), inspection::toString);
        shell(inspection.at("/advice/0/commands/0").asText()).orFail();
        assertEquals("[]", inspect("", peers).get("advice").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0", "1 0"})
    void shouldMeasureWhenItHasNoPrivileges(String pingGroups) throws IOException {
        hub.ip("link set port2 mtu 1500");
        shell("sysctl -w net.ipv4.ping_group_range='" + pingGroups + "'").orFail();

        assertPath(
                1500,
                "probe",
                inspect("setpriv --bounding-set=-all ", peer.address() + " " + peer.ipv6Address()));
    }

    @Test
    void shouldFindTheLimitWhenThePathIsTooNarrowForIpv6() throws IOException {
        hub.ip("link set port2 mtu 1100");

        JsonNode inspection = inspect("", peer.address());

        assertPath(1100, "probe", inspection);
        assertEquals("--mtu=1016", inspection.at("/advice/1/flags/0").asText());
    }

    @Test
    void shouldSeeThroughAFirewallWhenItDropsOnlyLongPings() throws IOException {
        dropAtPeer("meta l4proto icmp meta length gt 1000");

        assertPath(JUMBO, "probe", inspect("", peer.address()));

        dropAtPeer("meta l4proto udp");

        JsonNode inspection = inspect("", peer.address());
        assertEquals("[]", inspection.get("advice").toString());
        assertTrue(inspection.get("notes").toString().contains("beyond 1000"));
    }

    @Test
    void shouldSayThatItCannotMeasureWhenManyPeersAreSilent() throws IOException {
        String subnet = peer.address().replaceFirst("[0-9]+$", "");
        String peers =
                IntStream.range(100, 132)
                        .mapToObj(number -> subnet + number)
                        .collect(Collectors.joining(" "));

        // One after the other, they would take 51 s.
        JsonNode inspection = inspect("timeout 40 ", peers);

        assertPath(0, "none", inspection);
        assertEquals("[]", inspection.get("advice").toString());
        assertTrue(inspection.get("notes").toString().contains("and 29 more"));
    }

    @Test
    void shouldUseTheDaemonsMeasurementWhenThePeerAnswersNoProbe() throws IOException {
        hub.ip("link set port2 mtu 1500");
        dropAtPeer("meta l4proto icmp");
        dropAtPeer("udp dport 33434");
        // A bridge would pass the daemon's probes if they were parts of a GSO packet.
        shell("ethtool -K port1 tso off tx-udp-segmentation off").orFail();
        peer.namespace().run("ethtool", "-K", "port2", "tx-udp-segmentation", "off").orFail();
        peer.start();
        host.start(peer.address());
        host.awaitConnection("established", "mtu=1438", Host.SOON);

        JsonNode inspection = inspect("", "");

        assertPath(1500, "daemon", inspection);
        assertEquals("--mtu=1438", inspection.at("/advice/1/flags/0").asText());
    }

    @Test
    void shouldRevertAnOffloadWhenItBreaksFullSizeTrafficAndPingsPass() {
        // A veth passes TSO packets on whole, so this loses them as a broken NIC would.
        dropAtPeer("meta l4proto tcp meta length gt " + JUMBO);

        Result result = shell(PLANT + APPLY + peer.address());

        assertEquals(1, result.exit(), result::toString);
        String verdict = "no response from " + peer.address() + " to full-size TCP within";
        assertTrue(result.stderr().contains(verdict), result::toString);
        assertFalse(shell("ethtool -k port1").orFail().contains(TSO_ON));
    }

    @Test
    void shouldKeepAnOffloadWhenThePeerPassesOnlyConnectionsToItsDaemon() {
        peer.start();
        dropAtPeer("ct state new tcp flags != syn");
        dropAtPeer("meta l4proto { icmp, udp }");

        String output = shell(PLANT + APPLY + peer.address()).orFail();

        assertTrue(output.contains("also tests full-size TCP."), output);
        assertTrue(shell("ethtool -k port1").orFail().contains(TSO_ON));
    }

    @Test
    void shouldRestoreARenamedInterfaceWhenAnotherHasItsName() {
        shell(PLANT + APPLY + peer.address()).orFail();
        shell("ip link set port1 down; ip link set port1 name lan0").orFail();
        shell("ip link add port1 type veth peer name other").orFail();

        String output = shell("weave tune --revert").orFail();

        assertTrue(output.contains("port1 is now called lan0"), output);
        assertFalse(shell("ethtool -k lan0").orFail().contains(TSO_ON));
        assertTrue(shell("ethtool -k port1").orFail().contains(TSO_ON));
    }

    @Test
    void shouldLeaveANewInterfaceAloneWhenItHasTheOldNameIndexAndAddress() {
        shell(PLANT + APPLY + peer.address()).orFail();
        shell(
                        """
                        cd /sys/class/net; index=$(cat port1/ifindex); mac=$(cat port1/address)
                        ip link del port1
                        ip link add port1 index $index address $mac type veth peer name other
                        """)
                .orFail();

        String output = shell("weave tune --revert").orFail();

        assertTrue(output.contains("another interface has that name now"), output);
        assertTrue(shell("ethtool -k port1").orFail().contains(TSO_ON));
        assertEquals("No value was applied.\n", shell("weave tune --revert").orFail());
    }
}
