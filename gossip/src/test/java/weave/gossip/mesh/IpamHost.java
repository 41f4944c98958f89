package weave.gossip.mesh;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.IpamMesh;
import weave.gossip.ipam.IpamStore;
import weave.gossip.ipam.QuietIpamLog;
import weave.gossip.membership.Membership;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/**
 * A host with a disk, on which a daemon's core runs or does not. Saving takes a while; whoever is
 * killed meanwhile may find the one state or the other.
 */
final class IpamHost {
    private static final long DISK_NANOS_MAX = 15_000_000;

    final int number;
    final Map<String, byte[]> disk = new LinkedHashMap<>();

    /** The configured range, for the next start. */
    Cidr universe;

    /** The number in its peer name, for the next start; a clone has another host's. */
    int nameNumber;

    /** Whether it serves the channel of usage records, which Weave Net and older releases lack. */
    boolean publishesUsage = true;

    /** Whether it ties usage records to incarnations, which older releases do not. */
    boolean knowsIncarnations = true;

    /** Why saving fails; {@code null} if it works. */
    String diskFailure;

    /** Starts the router from a seed. */
    LongFunction<TestPeer> routers;

    private final VirtualLoop loop;
    private final RandomGenerator random;
    private final IpamInit init;
    private TestPeer peer;
    private Ipam ipam;
    private int incarnation;

    IpamHost(
            int number,
            VirtualLoop loop,
            InMemoryNetwork network,
            RandomGenerator random,
            Cidr universe,
            IpamInit init,
            boolean takesDeltas) {
        this.number = number;
        this.nameNumber = number;
        this.loop = loop;
        this.random = random;
        this.universe = universe;
        this.init = init;
        this.routers =
                seed ->
                        TestPeer.start(
                                loop,
                                network,
                                number,
                                nameNumber,
                                seed,
                                b -> b.topologyDeltas(takesDeltas));
    }

    boolean isUp() {
        return peer != null;
    }

    PeerName name() {
        return TestPeer.nameOf(nameNumber);
    }

    TestPeer peer() {
        return peer;
    }

    Ipam ipam() {
        return ipam;
    }

    Allocator allocator() {
        return ipam.allocator();
    }

    /** Starts it as a program does that knows nothing of interfaces. */
    void start(List<IpamHost> others) {
        start(others, null);
    }

    void start(List<IpamHost> others, HostInventory inventory) {
        QuietIpamLog.begin();
        peer = routers.apply(random.nextLong());
        IpamConfig config = new IpamConfig(name(), "host" + number, universe, universe, init);
        Reach reach = new Reach(peer.router, knowsIncarnations);
        Disk store = new Disk(incarnation);
        BiFunction<String, GossipChannel, GossipSender> channels = this::register;
        // A clock that stands still: nothing may depend on it.
        Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
        ipam =
                inventory == null
                        ? Ipam.start(config, loop, reach, store, channels, random, clock)
                        : Ipam.start(
                                config, inventory, loop, reach, store, channels, random, clock);
        List<String> addresses = new ArrayList<>();
        others.forEach(other -> {
            if (other != this) {
                addresses.add(TestPeer.hostOf(other.number).getHostAddress());
            }
        });
        peer.router.begin(addresses);
    }

    private GossipSender register(String name, GossipChannel channel) {
        if (publishesUsage || !name.equals("weaved-addresses")) {
            return peer.router.registerChannel(name, channel);
        }
        return new GossipSender() {
            @Override
            public void unicast(PeerName destination, byte[] data) {}

            @Override
            public void broadcast(GossipData data) {}

            @Override
            public void gossip(GossipData data) {}
        };
    }

    /** Nothing is said good-bye, nothing saved. */
    void kill() {
        incarnation++;
        ipam.stop();
        peer.router.stop();
        peer = null;
        ipam = null;
    }

    record Reach(MeshRouter router, boolean knowsIncarnations) implements IpamMesh {
        @Override
        public boolean isReachable(PeerName name) {
            return router.peers().find(name).isPresent();
        }

        @Override
        public long incarnation(PeerName name) {
            return router.peers()
                    .find(name)
                    .filter(_ -> knowsIncarnations)
                    .map(peer -> peer.uid())
                    .orElse(0L);
        }

        @Override
        public List<PeerName> peers() {
            return router.peers().all().stream().map(peer -> peer.name()).toList();
        }

        @Override
        public int voters() {
            return router.expectedPeerCount() + 1;
        }

        @Override
        public boolean arePeersKnown() {
            return router.hasBegun();
        }

        @Override
        public List<String> missingPeers() {
            return router.missingPeers();
        }

        @Override
        public Optional<Membership> membership() {
            return router.membership().current();
        }

        @Override
        public void onHoldEnded(Runnable listener) {
            router.onNameVerified(listener);
        }

        @Override
        public Optional<String> exclusion() {
            return router.identity().yieldedTo().map(_ -> "a clone");
        }

        @Override
        public Optional<String> hold() {
            IdentityStatus identity = router.identity();
            return identity.yieldedTo().isPresent() || identity.verifying()
                    ? Optional.of("a name of its own")
                    : Optional.empty();
        }
    }

    private final class Disk implements IpamStore {
        private final int mine;

        Disk(int mine) {
            this.mine = mine;
        }

        @Override
        public Map<String, byte[]> load() {
            return new LinkedHashMap<>(disk);
        }

        @Override
        public void save(Map<String, byte[]> values, Consumer<String> done) {
            long written = random.nextLong(DISK_NANOS_MAX);
            String failure = diskFailure;
            if (failure == null) {
                loop.schedule(written, () -> ifAlive(() -> disk.putAll(values)));
            }
            loop.schedule(
                    written + random.nextLong(DISK_NANOS_MAX),
                    () -> ifAlive(() -> done.accept(failure)));
        }

        private void ifAlive(Runnable work) {
            if (mine == incarnation) {
                work.run();
            }
        }
    }
}
