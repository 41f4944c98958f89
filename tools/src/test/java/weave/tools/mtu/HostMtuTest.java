package weave.tools.mtu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.conductor.FixedMtus;
import weave.core.peer.PeerName;
import weave.gossip.store.StateStore;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.monitor.HostState;
import weave.tools.weaved.Flags;

/** The choice of the MTU, on a host with a management NIC and a jumbo NIC. */
@Privileged
class HostMtuTest {
    private static final PeerName NEAR = new PeerName(2);
    private static final PeerName FAR = new PeerName(3);
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private final NetworkNamespace host = NetworkNamespace.create("mtu");

    @TempDir private Path folder;
    private StateStore store;
    private HostMtu mtu;

    @BeforeEach
    void makeLinks() throws IOException {
        store = StateStore.open(folder + "/weave");
        addLink("manage", 1500, "10.1.0.1/24");
        addLink("data", 9001, "10.2.0.1/24");
        host.ip("route add default via 10.1.0.254");
    }

    private void addLink(String name, int bytes, String address) {
        host.ip("link add " + name + " mtu " + bytes + " up type veth peer name veth" + name);
        host.ip("link set veth" + name + " up");
        host.ip("addr add " + address + " dev " + name);
    }

    @AfterEach
    void close() {
        host.close();
    }

    private int start(String... flags) {
        NodeConfig config = Flags.parse(flags).config(new Environment(Map.of(), "host")).node();
        mtu = host.callOrFail(() -> new HostMtu(config, store, HostState.KERNEL));
        return mtu.bytes();
    }

    private int follow(Map<PeerName, Integer> fixed, long minutes) {
        long now = System.nanoTime() + minutes * MINUTE;
        mtu.adopt(host.callOrFail(() -> mtu.choose(HostState.KERNEL, fixed, now)));
        return mtu.bytes();
    }

    @Test
    void shouldUseTheWidestNeighboursUplinkWhenItKnowsOne() {
        assertEquals(1398, start("--mtu=auto"));
        assertEquals(8899, start("--mtu=auto", "10.2.0.2:6783"));

        mtu.connected(FAR, InetAddress.ofLiteral("203.0.113.1"), true);
        mtu.connected(NEAR, InetAddress.ofLiteral("10.2.0.2"), true);
        assertEquals(8899, follow(Map.of(), 0));

        assertEquals(8899, start("--mtu=auto"));
        mtu.connected(FAR, InetAddress.ofLiteral("203.0.113.1"), true);
        assertEquals(8899, follow(Map.of(), 0), "the first neighbour to return lowers it");
    }

    @Test
    void shouldKeepTheMeshsMtuWhenAnOlderPeerWasConnectedLately() {
        start("--mtu=auto");
        assertEquals(1376, follow(Map.of(FAR, FixedMtus.UNKNOWN), 0));
        assertEquals(1340, follow(Map.of(FAR, 1340), 0));

        assertEquals(1340, start("--mtu=auto"));
        assertEquals(1340, follow(Map.of(FAR, FixedMtus.UNKNOWN), 0));
        assertEquals(1340, follow(Map.of(), 60), "without any neighbour");
        assertEquals(1280, follow(Map.of(FAR, 600), 60));
        mtu.connected(FAR, InetAddress.ofLiteral("203.0.113.1"), true);
        assertEquals(1280, follow(Map.of(), 69));
        assertEquals(1398, follow(Map.of(), 71));
    }

    @Test
    void shouldFindNoFormerMtuWhenAnUpgradeKeepsTheFlags() {
        host.ip("link add weave type bridge");
        host.ip("link add small mtu 1300 master weave type veth peer name one");
        host.ip("link add usual mtu 1376 master weave type veth peer name two");

        assertEquals(1376, start());
        assertEquals(Set.of(), mtu.former());

        start("--mtu=1400");
        start("--mtu=1410");
        assertEquals(Set.of(1376, 1400), mtu.former());
    }

    @Test
    void shouldSkipALineWhenTheRecordIsDamaged() {
        assertEquals(
                new MtuRecord(1398, Set.of(1376), 0, Optional.empty()),
                MtuRecord.parse(
                        "later x\napplied 1398\nformer 1376\nformer 7\nmesh -\nneighbour h"));
    }
}
