package weave.bench.mesh;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import weave.bench.lab.BenchException;
import weave.gossip.ipam.Cidr;

/**
 * Takes one mesh through its life: it forms, rests, loses connections, grants addresses, loses a
 * peer and takes over its addresses.
 */
public final class MeshTrial {
    private static final double PATIENCE_SECONDS = 3_600;
    private static final double STEP_SECONDS = 0.05;
    private static final double REST_SECONDS = 120;

    /**
     * The interval of periodic gossip. All peers start together, so they all send it at the same
     * time.
     */
    private static final double PERIOD_SECONDS = 30;

    private static final double PERIOD_OVER_SECONDS = 3;

    /** Long enough for news to reach all peers, and for what follows from it. */
    private static final double CHANGE_SECONDS = 5;

    /** The real time between two progress lines of one phase. */
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SimulatedMesh mesh;
    private final Consumer<String> progress;
    private final long startNanos;

    /**
     * Processor time that the peers have used so far. The time that we need to look at them is not
     * in it.
     */
    private long cpuNanos;

    private String phase = "";

    /** How far the phase is, if it has several rounds. */
    private String round = "";

    private long reportedNanos;

    private MeshTrial(SimulatedMesh mesh, Consumer<String> progress) {
        this.mesh = mesh;
        this.progress = progress;
        this.startNanos = mesh.loop().nanoTime();
    }

    /**
     * Measures a mesh.
     *
     * @param degree the average number of a peer's connections, even
     * @param deltas whether neighbours tell each other only what has changed; Weave Net always
     *     sends whole records
     * @param changes the number of connections that are lost; the figures are the average for one
     * @param progress is told what is going on
     */
    public static MeshFigures run(
            int peers, int degree, boolean deltas, int changes, Consumer<String> progress) {
        long before = heapUsed();
        SimulatedMesh mesh = new SimulatedMesh(peers, degree, deltas, Credentials.NONE, peers);
        return new MeshTrial(mesh, progress).run(deltas, changes, before);
    }

    private MeshFigures run(boolean deltas, int changes, long heapBefore) {
        int peers = mesh.peers().size();
        begin("forms");
        Cost formation = during(() -> runUntil(() -> mesh.isAgreed() && mesh.isEstablished()));
        begin("rests");
        pass(REST_SECONDS);
        Cost restPerSecond = during(() -> pass(REST_SECONDS)).times(1 / REST_SECONDS);
        int connections = mesh.connectionCount();
        double known = (double) peers * peers;
        double heap = heapUsed() - heapBefore;
        double heapPerPeer = (heap - 32.0 * peers * connections) / known;
        begin("loses and regains a connection");
        Cost change = changes(changes, mesh::breakOff);
        begin("loses a connection");
        Cost loss = changes(changes, mesh::cut);
        begin("grants an address");
        Cost grant = grants();
        begin("loses a peer");
        Cost death = event(mesh::kill);
        begin("removes the dead");
        Cost burial = burial();
        return new MeshFigures(
                peers,
                (double) connections / peers,
                deltas,
                formation,
                restPerSecond,
                change,
                loss,
                grant,
                death,
                burial,
                heapPerPeer);
    }

    /** Loses some connections one by one. After each one, waits until the mesh is whole again. */
    private Cost changes(int count, Consumer<List<MeshPeer>> change) {
        List<Cost> costs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            round = ", " + (i + 1) + " of " + count;
            List<MeshPeer> link = mesh.link();
            costs.add(event(() -> change.accept(link)));
            mesh.mend(link);
            runUntil(() -> mesh.isLinked(link) && mesh.isEstablished() && mesh.isAgreed());
        }
        return Cost.average(costs);
    }

    /** Has each peer ask for one address. */
    private Cost grants() {
        List<Cost> costs = new ArrayList<>();
        for (MeshPeer peer : mesh.peers()) {
            round = ", " + (costs.size() + 1) + " of " + mesh.peers().size();
            awaitQuiet(1);
            Future<Cidr> answer = peer.allocator().allocate("one", MeshPeer.UNIVERSE, true);
            costs.add(during(() -> runUntil(answer::isDone)));
        }
        return Cost.average(costs);
    }

    /** Has one peer take over the addresses of the dead one. */
    private Cost burial() {
        MeshPeer heir = mesh.peers().getFirst();
        return event(() -> heir.allocator().takeOver(mesh.lastDead().toString()));
    }

    /** Measures what an event causes within the next seconds. */
    private Cost event(Runnable event) {
        awaitQuiet(CHANGE_SECONDS);
        double[] heard = new double[1];
        Cost all =
                during(() -> {
                    measured(event);
                    for (double t = 0; t < CHANGE_SECONDS; t += STEP_SECONDS) {
                        pass(STEP_SECONDS);
                        heard[0] = mesh.isAgreed() ? heard[0] : t + STEP_SECONDS;
                    }
                });
        return all.withSeconds(heard[0]);
    }

    /** Lets time pass until no periodic gossip is due for {@code seconds}. */
    private void awaitQuiet(double seconds) {
        double offset = 1e-9 * (mesh.loop().nanoTime() - startNanos) % PERIOD_SECONDS;
        if (offset < PERIOD_OVER_SECONDS) {
            pass(PERIOD_OVER_SECONDS - offset);
        } else if (offset + seconds > PERIOD_SECONDS) {
            pass(PERIOD_SECONDS + PERIOD_OVER_SECONDS - offset);
        }
    }

    private void runUntil(BooleanSupplier condition) {
        double left = PATIENCE_SECONDS;
        while (!condition.getAsBoolean()) {
            pass(STEP_SECONDS);
            left -= STEP_SECONDS;
            if (left < 0) {
                throw new BenchException("the mesh did not converge");
            }
        }
    }

    private Cost during(Runnable work) {
        Cost before = mesh.traffic().soFar();
        long cpuNanosBefore = cpuNanos;
        long start = mesh.loop().nanoTime();
        work.run();
        double cpuSeconds = 1e-9 * (cpuNanos - cpuNanosBefore);
        return mesh.traffic()
                .soFar()
                .plus(new Cost(0, 0, 0, 0, cpuSeconds, 0))
                .less(before)
                .withSeconds(1e-9 * (mesh.loop().nanoTime() - start));
    }

    private void pass(double seconds) {
        for (double left = seconds; left > 0; left--) {
            double step = Math.min(left, 1);
            measured(() -> mesh.loop().runSeconds(step));
            if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
                report();
            }
        }
    }

    private void begin(String nextPhase) {
        phase = nextPhase;
        round = "";
        report();
    }

    private void report() {
        reportedNanos = System.nanoTime();
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "the mesh of %d %s%s (%.2f s simulated, %.0f s CPU)",
                        mesh.peers().size(),
                        phase,
                        round,
                        1e-9 * (mesh.loop().nanoTime() - startNanos),
                        1e-9 * cpuNanos));
    }

    private void measured(Runnable work) {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        cpuNanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }

    private static long heapUsed() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
