package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.peer.PeerName;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.dns.MemoryNameStore;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordData;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** Meshes in one JVM whose host n has 10.0.0.n, fd00::n, or both. */
class AddressFamiliesTest {
    private final Random random = new Random(6);
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final Set<InetAddress> withoutRoute = new HashSet<>();
    private int dials;

    @Test
    void shouldDiscoverPeersWhenTheyHaveOnlyIpv6() throws IOException {
        start(1, "fd00::1");
        MeshRouter two = start(2, "fd00::2");
        MeshRouter three = start(3, "fd00::3");
        two.begin(List.of("fd00:0::1"));
        three.begin(List.of("[fd00::1]:6783"));

        assertTrue(loop.runUntil(10, () -> two.isNeighbour(three.name())));
        assertEquals(List.of(), two.forget(List.of("[FD00::1]:6783")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRelayWithoutFailuresWhenHostsShareNoFamily(boolean isGiven) throws IOException {
        MeshRouter dual = start(1, "10.0.0.1", "fd00::1");
        MeshRouter four = start(2, "10.0.0.2");
        MeshRouter six = start(3, "fd00::3");
        four.begin(isGiven ? List.of("10.0.0.1", "fd00::3") : List.of("10.0.0.1"));
        six.begin(isGiven ? List.of("fd00::1", "10.0.0.2") : List.of("fd00::1"));

        assertSettlesOnOneConnection(four, six);
        assertEquals(Optional.of(dual.name()), four.routes().nextHop(six.name()));
    }

    @Test
    void shouldRelayNamesAndContainersBeforePeriodicGossipWhenTheirHostJoins() throws IOException {
        Directories dual = new Directories(create(1, "10.0.0.1", "fd00::1"));
        Directories four = new Directories(create(2, "10.0.0.2"));
        Directories six = new Directories(create(3, "fd00::3"));
        four.router.begin(List.of("10.0.0.1"));
        loop.runSeconds(5);
        six.names.add("web.weave.local", "c1", RecordData.address("10.32.0.7").orElseThrow());
        six.names.add("web.weave.local", "c1", RecordData.address("fd48::a20:7").orElseThrow());
        six.containers.announce(new Entry("c1", "", "web", Map.of(), List.of("10.32.0.7/12")));

        six.router.begin(List.of("fd00::1"));
        loop.runSeconds(2);

        for (Directories host : List.of(dual, four)) {
            assertEquals(2, host.names.count());
            assertEquals(1, host.containers.all().size());
        }
    }

    /** A started router with the channels for names and containers. */
    private final class Directories {
        private final MeshRouter router;
        private final Nameserver names;
        private final ContainerDirectory containers;

        Directories(MeshRouter router) throws IOException {
            this.router = router;
            Predicate<PeerName> isKnown = peer -> router.peers().find(peer).isPresent();
            LongSupplier clock = () -> 1_700_000_000L;
            names =
                    new Nameserver(
                            router.name(),
                            Nameserver.DOMAIN_DEFAULT,
                            1,
                            loop,
                            isKnown,
                            clock,
                            new MemoryNameStore());
            containers = new ContainerDirectory(router.name(), loop, isKnown, clock);
            names.join(router);
            containers.join(router);
            router.start();
        }
    }

    @Test
    void shouldKeepOneConnectionWhenAPeerIsGivenInBothFamilies() throws IOException {
        MeshRouter one = start(1, "10.0.0.1", "fd00::1");
        MeshRouter two = start(2, "10.0.0.2", "fd00::2");
        two.begin(List.of("10.0.0.1", "fd00::1"));
        assertSettlesOnOneConnection(one, two);

        String used = AddressText.hostOf(two.status().connections().getFirst().address());
        network.cut(
                InetAddress.ofLiteral(used), InetAddress.ofLiteral(used.replaceFirst("1$", "2")));

        assertSettlesOnOneConnection(one);
    }

    @Test
    void shouldConnectWhenARouteAppears() throws IOException {
        withoutRoute.add(InetAddress.ofLiteral("fd00::2"));
        start(1, "10.0.0.1", "fd00::1");
        MeshRouter two = start(2, "10.0.0.2", "fd00::2");
        MeshRouter three = start(3, "fd00::3");
        two.begin(List.of("10.0.0.1"));
        three.begin(List.of("fd00::1"));
        assertSettlesOnOneConnection(two, three);

        withoutRoute.clear();

        assertTrue(loop.runUntil(60, () -> two.isNeighbour(three.name())));
    }

    @Test
    void shouldKeepTheIpv4ConnectionWhenAnOlderPeerAlsoDialsOverIpv6() throws IOException {
        start(1, "10.0.0.1", "fd00::1");
        ScriptedPeer working = dialAsOlderPeer("10.0.0.2", "10.0.0.1");

        // Each duplicate would win with a probability of one half.
        for (int i = 0; i < 16; i++) {
            assertNotNull(dialAsOlderPeer("fd00::2", "fd00::1").ended());
        }

        assertTrue(working.isIntroduced());
        assertNull(working.ended());
    }

    @ParameterizedTest
    @CsvSource({
        "fd00::1 10.0.0.1, fd00::1 10.0.0.1, 10.0.0.1",
        "fd00::1 10.0.0.1, fd00::1, fd00::1",
        "fd00::1 10.0.0.1, 10.0.0.9, 10.0.0.1",
        "fe80::1 fd00::1, 10.0.0.9, fd00::1"
    })
    void shouldChooseOneFamilyWhenANameHasSeveralAddresses(
            String all, String routed, String chosen) {
        assertEquals(
                parse(chosen),
                UnderlayRoutes.preferred(
                        parse(all.split(" ")), parse(routed.split(" "))::contains));
    }

    private void assertSettlesOnOneConnection(MeshRouter... routers) {
        loop.runSeconds(30);
        int before = dials;
        loop.runSeconds(1_000);
        assertEquals(before, dials);
        for (MeshRouter router : routers) {
            assertEquals(
                    List.of(MeshStatus.State.ESTABLISHED),
                    router.status().connections().stream()
                            .map(MeshStatus.Connection::state)
                            .toList());
            assertEquals(List.of(), router.missingPeers());
        }
    }

    private ScriptedPeer dialAsOlderPeer(String from, String to) {
        ScriptedPeer peer = new ScriptedPeer(TestPeer.nameOf(2), 2, null);
        network.transport(InetAddress.ofLiteral(from))
                .connect(null, new InetSocketAddress(to, MeshConfig.PORT_DEFAULT), peer);
        loop.runSeconds(1);
        return peer;
    }

    private MeshRouter start(int number, String... addresses) throws IOException {
        MeshRouter router = create(number, addresses);
        router.start();
        return router;
    }

    private MeshRouter create(int number, String... addresses) {
        QuietLog.begin();
        PeerName name = TestPeer.nameOf(number);
        return new MeshRouter(
                MeshConfig.builder(name, "host" + number).build(),
                loop,
                new Multihomed(parse(addresses)),
                List.of(new ReadyOverlay("sleeve")),
                new ForwardingTable(ForwardingSnapshot.alone(name.value())),
                new Random(random.nextLong()));
    }

    private static List<InetAddress> parse(String... addresses) {
        return Stream.of(addresses).map(InetAddress::ofLiteral).toList();
    }

    private final class Multihomed implements Transport, Transport.Listener {
        private final List<InetAddress> own;
        private final List<Listener> listeners = new ArrayList<>();

        Multihomed(List<InetAddress> own) {
            this.own = own;
        }

        @Override
        public Listener listen(InetSocketAddress address, Consumer<Wire> accepted)
                throws IOException {
            for (InetAddress one : own) {
                listeners.add(network.transport(one).listen(address, accepted));
            }
            return this;
        }

        @Override
        public void connect(
                InetAddress source, InetSocketAddress destination, DialHandler handler) {
            dials++;
            sourceFor(destination.getAddress())
                    .ifPresentOrElse(
                            from -> network.transport(from).connect(from, destination, handler),
                            () -> loop.execute(() -> handler.failed("network is unreachable")));
        }

        @Override
        public boolean hasRoute(InetAddress source, InetAddress destination) {
            return sourceFor(destination).isPresent();
        }

        private Optional<InetAddress> sourceFor(InetAddress destination) {
            return own.stream()
                    .filter(one -> !withoutRoute.contains(one))
                    .filter(one -> UnderlayRoutes.isSameFamily(one, destination))
                    .findFirst();
        }

        @Override
        public InetSocketAddress localAddress() {
            return listeners.getFirst().localAddress();
        }

        @Override
        public void acceptOne() {
            listeners.forEach(Listener::acceptOne);
        }

        @Override
        public void close() {
            listeners.forEach(Listener::close);
        }
    }
}
