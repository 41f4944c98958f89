package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.tune.Burst.Kind;

/**
 * A veth passes GSO packets on whole. A peer that drops them stands for a NIC that cannot segment,
 * and only notices while the offloads are on.
 */
@Privileged
class BurstTest {
    private NetworkNamespace host;
    private NetworkNamespace peer;

    @BeforeEach
    void join() {
        host = NetworkNamespace.create("host");
        peer = NetworkNamespace.create("peer");
        NetworkNamespace.join(host, "eth0", peer, "eth0");
        configure(host, 1);
        configure(peer, 2);
        offloads("off");
        filter("add table inet t; add chain inet t in { type filter hook input priority 0; }");
    }

    private static void configure(NetworkNamespace end, int number) {
        end.ip("address add 192.0.2." + number + "/24 dev eth0");
        end.ip("address add 2001:db8::" + number + "/64 nodad dev eth0");
        end.ip("address add fe80::" + number + "/64 nodad dev eth0");
    }

    @AfterEach
    void remove() {
        host.close();
        peer.close();
    }

    private void offloads(String state) {
        host.run("ethtool", "-K", "eth0", "tso", state, "tx-udp-segmentation", state).orFail();
    }

    private void filter(String commands) {
        peer.run("nft", commands).orFail();
    }

    private List<Burst> passing(String address) {
        assertEquals(0, host.run("ping", "-c", "1", "-w", "20", address).exit());
        return host.callOrFail(() -> Burst.passing(List.of(address)));
    }

    private static List<Kind> kinds(List<Burst> bursts) {
        return bursts.stream().map(Burst::kind).toList();
    }

    private List<Kind> stillPassing(List<Burst> bursts) {
        return kinds(host.callOrFail(() -> Concurrently.filter(bursts, Burst::passes)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.2", "2001:db8::2", "fe80::2%"})
    void shouldFailWhenSegmentationIsBrokenAndThePeerRunsNothing(String peerAddress) {
        // This process would look the name of a scope up in its own namespace.
        String index = host.ip("-o link show eth0").split(":")[0];
        String address = peerAddress.replace("%", "%" + index);
        List<Burst> bursts = passing(address);
        assertEquals(List.of(Kind.PING, Kind.UDP, Kind.TCP), kinds(bursts));
        assertEquals(1500, bursts.getFirst().length());
        offloads("on");
        Await.until(
                "all pass with working offloads",
                Duration.ofSeconds(20),
                () -> stillPassing(bursts).size() == bursts.size());

        filter("add rule inet t in meta length gt 1500 drop");

        assertEquals(List.of(Kind.PING), stillPassing(bursts));
        offloads("off");
        Await.until(
                "all pass without them",
                Duration.ofSeconds(20),
                () -> stillPassing(bursts).size() == bursts.size());
    }

    @Test
    void shouldUseAConnectionWhenThePeersFirewallPassesOnlyTheMeshPort() throws IOException {
        try (ServerSocket _ = peer.callOrFail(() -> new ServerSocket(Reachability.MESH_PORT))) {
            filter(
                    """
                    add rule inet t in meta length gt 1500 drop
                    add rule inet t in ct state new tcp flags != syn drop
                    add rule inet t in ct state invalid drop
                    add rule inet t in meta l4proto udp drop
                    add rule inet t in meta l4proto icmp meta length gt 100 drop
                    """);
            List<Burst> bursts = passing("192.0.2.2");
            assertEquals(List.of(Kind.TCP_CONNECTION), kinds(bursts));

            offloads("on");

            assertEquals(List.of(), stillPassing(bursts));
        }
    }
}
