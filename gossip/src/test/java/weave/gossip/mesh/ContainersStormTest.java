package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/**
 * Containers that come, change and go while hosts lose sight of each other, die and come back with
 * no memory: in the end everybody knows what everybody has, and nothing else.
 */
class ContainersStormTest {
    private static final int PEERS = 6;
    private static final int OPERATIONS = 1_000;
    private static final double HEALING_SECONDS = 900;
    private static final double LOOK_SECONDS = 1;
    private static final long EPOCH_SECONDS = 1_700_000_000L;

    private final Random random = new Random(Seed.successive(ContainersStormTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<Site> sites = new ArrayList<>();

    /** A host, whose containers outlive its daemon. */
    private final class Site {
        final int number;
        final Map<String, Entry> containers = new HashMap<>();
        TestPeer peer;
        ContainerDirectory directory;

        Site(int number) {
            this.number = number;
        }

        void start() {
            peer = TestPeer.start(loop, network, number, random.nextLong(), builder -> builder);
            // Timers of a killed site still run on the shared loop.
            MeshRouter router = peer.router;
            directory =
                    new ContainerDirectory(
                            peer.name,
                            loop,
                            name -> router.peers().find(name).isPresent(),
                            () -> EPOCH_SECONDS + loop.nanoTime() / 1_000_000_000L);
            directory.join(peer.router);
            containers.values().forEach(directory::announce);
            for (Site other : sites) {
                if (other.peer != null && other != this) {
                    peer.connect(other.peer);
                }
            }
        }

        void kill() {
            peer.router.stop();
            peer = null;
        }

        /** While no daemon runs, it hears of it when it starts. */
        void change() {
            String ident = "c" + number + "-" + random.nextInt(4);
            if (random.nextInt(3) == 0) {
                containers.remove(ident);
                if (peer != null) {
                    directory.withdraw(ident);
                }
                return;
            }
            String address = "10.32." + number + "." + random.nextInt(4);
            Entry entry = new Entry(ident, "", "web", Map.of("tier", "web"), List.of(address));
            containers.put(ident, entry);
            if (peer != null) {
                directory.announce(entry);
            }
        }
    }

    @RepeatedTest(5)
    void shouldKnowInTheEndWhatEverybodyHas() {
        for (int i = 1; i <= PEERS; i++) {
            sites.add(new Site(i));
        }
        sites.forEach(Site::start);
        for (int i = 0; i < Seed.rounds(OPERATIONS); i++) {
            disturb(sites.get(random.nextInt(PEERS)), sites.get(random.nextInt(PEERS)));
            loop.run((long) (Math.pow(random.nextDouble(), 4) * 20e9));
        }
        heal();
        Set<Entry> all = new HashSet<>();
        sites.forEach(site -> all.addAll(site.containers.values()));
        assertTrue(
                loop.runUntil(
                        HEALING_SECONDS,
                        LOOK_SECONDS,
                        () -> sites.stream().allMatch(site -> known(site).equals(all))),
                () -> all + "\n" + sites.stream().map(ContainersStormTest::known).toList());
    }

    private static Set<Entry> known(Site site) {
        return Set.copyOf(site.directory.all());
    }

    private void disturb(Site site, Site other) {
        int choice = random.nextInt(100);
        if (choice < 60) {
            site.change();
        } else if (site.peer == null) {
            site.start();
        } else if (choice < 70) {
            site.kill();
            if (random.nextBoolean()) {
                // Before anybody has noticed.
                site.start();
            }
        } else if (site != other && choice < 85) {
            network.cut(TestPeer.hostOf(site.number), TestPeer.hostOf(other.number));
        } else if (site != other) {
            network.mend(TestPeer.hostOf(site.number), TestPeer.hostOf(other.number));
        }
    }

    private void heal() {
        for (Site one : sites) {
            for (Site other : sites) {
                if (one != other) {
                    network.mend(TestPeer.hostOf(one.number), TestPeer.hostOf(other.number));
                }
            }
            if (one.peer == null) {
                one.start();
            }
        }
    }
}
