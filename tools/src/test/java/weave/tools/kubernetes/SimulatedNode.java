package weave.tools.kubernetes;

import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipam;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.IpamStore;
import weave.tools.ipam.AddressReclaim;
import weave.tools.ipam.AllocatorReclaim;

/** A machine with a disk, that is a node of a cluster and runs pods, or is off. */
final class SimulatedNode {
    static final Cidr UNIVERSE = Cidr.parse("10.32.0.0/20");

    final int number;
    final PeerName name;

    /** What the cluster calls it. */
    String node;

    /** What its daemon does for the cluster. */
    DepartedNodeReclaimer reclaimer;

    /** Whether its daemon asks the API server just now. */
    boolean isBusy;

    /** Addresses of pods that run, by their names. */
    final Map<String, Long> pods = new LinkedHashMap<>();

    private final AddressMesh mesh;
    private final Map<String, byte[]> disk = new LinkedHashMap<>();
    private AddressMesh.Member member;
    private Ipam ipam;
    private boolean hasInherited;
    private List<Cidr> owned = List.of();
    private int life;

    SimulatedNode(AddressMesh mesh, int number, String node) {
        this.mesh = mesh;
        this.number = number;
        this.name = new PeerName(0x020000000000L + number);
        this.node = node;
    }

    boolean isUp() {
        return ipam != null;
    }

    /** Which of its lives this is. */
    int life() {
        return life;
    }

    Allocator allocator() {
        return ipam.allocator();
    }

    /** Begins with what is on its disk. */
    void start(IpamInit init) {
        life++;
        member = mesh.join(name);
        ipam =
                Ipam.start(
                        new IpamConfig(name, node, UNIVERSE, UNIVERSE, init),
                        mesh.loop(),
                        member,
                        new Disk(),
                        member::register,
                        mesh.random(),
                        Clock.systemUTC());
        member.connect();
    }

    /**
     * What its daemon knows of others' addresses.
     *
     * @param loop has work done, or not if the machine is off by then
     */
    AddressReclaim heritage(Executor loop) {
        int mine = life;
        return new AllocatorReclaim(
                task -> {
                    loop.execute(() -> ifAlive(mine, task));
                    if (!isIn(mine)) {
                        throw new RejectedExecutionException("the machine is off");
                    }
                },
                mesh.loop()::nanoTime,
                ipam.allocator(),
                () -> mesh.size() <= 1);
    }

    /** Whether it is on, and has been since then. */
    boolean isIn(int someLife) {
        return isUp() && life == someLife;
    }

    /** The addresses that it hands out, or believes to. */
    List<Cidr> owned() {
        if (member.takeNews() || hasInherited) {
            hasInherited = false;
            owned = ipam.allocator().own();
        }
        return owned;
    }

    private void ifAlive(int mine, Runnable task) {
        if (isIn(mine)) {
            task.run();
            hasInherited = true;
        }
    }

    /** Its pods end with it; the disk stays. */
    void die() {
        member.leave();
        ipam.stop();
        ipam = null;
        pods.clear();
    }

    private final class Disk implements IpamStore {
        @Override
        public Map<String, byte[]> load() {
            return new LinkedHashMap<>(disk);
        }

        @Override
        public void save(Map<String, byte[]> values, Consumer<String> done) {
            disk.putAll(values);
            done.accept(null);
        }
    }
}
