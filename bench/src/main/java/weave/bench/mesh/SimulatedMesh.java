package weave.bench.mesh;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Transport;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.topology.Connections;
import weave.gossip.topology.Peer;
import weave.gossip.topology.PeersDigest;

/**
 * Peers on the hosts of a network in memory. Each peer dials some of those that were made before
 * it, chosen at random, and dials them again when the connection is lost. Discovery is off, so the
 * number of connections stays the same.
 */
final class SimulatedMesh {
    private static final int SEEDS = 3;

    private final VirtualLoop loop = new VirtualLoop();
    private final Random random;
    private final InMemoryNetwork network;
    private final Traffic traffic = new Traffic();
    private final List<MeshPeer> peers = new ArrayList<>();
    private PeerName lastDead = PeerName.NONE;

    /**
     * @param degree the average number of a peer's connections, even
     * @param deltas whether neighbours tell each other only what has changed, not whole records
     */
    SimulatedMesh(int count, int degree, boolean deltas, Credentials credentials, long seed) {
        random = new Random(seed);
        network = new InMemoryNetwork(loop, random);
        List<PeerName> seeds = new ArrayList<>();
        for (int number = 1; number <= SEEDS; number++) {
            seeds.add(MeshPeer.nameOf(number));
        }
        // Encrypted messages cannot be counted by channel.
        Function<InetAddress, Transport> transports =
                credentials == Credentials.NONE
                        ? host -> new CountedTransport(network.transport(host), traffic)
                        : network::transport;
        for (int number = 1; number <= count; number++) {
            peers.add(new MeshPeer(number, deltas, credentials, seeds, loop, transports, random));
        }
        for (int i = 1; i < count; i++) {
            Set<MeshPeer> dialled = new LinkedHashSet<>();
            int wanted = Math.min(i, degree / 2);
            while (dialled.size() < wanted) {
                dialled.add(peers.get(random.nextInt(i)));
            }
            peers.get(i).connect(dialled);
        }
    }

    VirtualLoop loop() {
        return loop;
    }

    /** Everything that all peers together have sent so far. */
    Traffic traffic() {
        return traffic;
    }

    List<MeshPeer> peers() {
        return peers;
    }

    /** Returns two peers that are connected, chosen at random. */
    List<MeshPeer> link() {
        while (true) {
            MeshPeer one = peers.get(random.nextInt(peers.size()));
            Connections connections = one.peers().self().connections();
            if (connections.size() > 1) {
                long remote = connections.remote(random.nextInt(connections.size()));
                MeshPeer other =
                        peers.stream().filter(p -> p.name().value() == remote).findAny().get();
                return List.of(one, other);
            }
        }
    }

    /** Ends a connection, which may be dialled again at once. */
    void breakOff(List<MeshPeer> link) {
        cut(link);
        mend(link);
    }

    /** Ends a connection, which cannot be dialled again until {@link #mend}. */
    void cut(List<MeshPeer> link) {
        network.cut(link.getFirst().host(), link.getLast().host());
    }

    /** Allows a connection to be dialled again. */
    void mend(List<MeshPeer> link) {
        network.mend(link.getFirst().host(), link.getLast().host());
    }

    /** Tells whether both ends have the connection. */
    boolean isLinked(List<MeshPeer> link) {
        MeshPeer one = link.getFirst();
        MeshPeer other = link.getLast();
        return one.peers().self().connection(other.name()).isPresent()
                && other.peers().self().connection(one.name()).isPresent();
    }

    /** Ends a peer with an average number of connections. */
    void kill() {
        List<MeshPeer> mortal = new ArrayList<>(peers.subList(SEEDS, peers.size()));
        mortal.sort(Comparator.comparingInt(peer -> peer.peers().self().connections().size()));
        MeshPeer dead = mortal.get(mortal.size() / 2);
        peers.remove(dead);
        lastDead = dead.name();
        dead.die();
    }

    PeerName lastDead() {
        return lastDead;
    }

    /** Tells whether all peers know exactly the living ones, and the same about them. */
    boolean isAgreed() {
        PeersDigest digest = peers.getFirst().peers().digest();
        return digest.count() == peers.size()
                && peers.stream().allMatch(peer -> peer.peers().digest().equals(digest));
    }

    /** Tells whether all connections are established, so that they could carry frames. */
    boolean isEstablished() {
        for (MeshPeer peer : peers) {
            Connections connections = peer.peers().self().connections();
            for (int i = 0; i < connections.size(); i++) {
                if (!connections.established(i)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Returns how many connections of all peers one peer knows of. Both ends of a connection count.
     */
    int connectionCount() {
        int count = 0;
        for (Peer peer : peers.getFirst().peers().all()) {
            count += peer.connections().size();
        }
        return count;
    }
}
