package weave.bench.mesh;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import weave.bench.lab.BenchException;

/**
 * Forms a mesh of members and one with a password side by side. They take turns in short steps, so
 * that a change in the machine's speed affects both alike.
 */
public final class FormationRace {
    private static final double STEP_SECONDS = 0.01;
    private static final int STEPS_MAX = 360_000;
    private static final int WARM_UP_PEERS = 100;

    private FormationRace() {}

    /**
     * @param degree the average number of a peer's connections, even
     * @param progress receives progress messages
     */
    public static FormationFigures run(
            int peers, int degree, int rounds, Consumer<String> progress) {
        int few = Math.min(peers, WARM_UP_PEERS);
        progress.accept("warming up with meshes of " + few);
        round(few, degree, Credentials.members(few), 0);
        Credentials members = Credentials.members(peers);
        List<FormationFigures.Round> results = new ArrayList<>();
        for (int i = 1; i <= rounds; i++) {
            progress.accept("the meshes of " + peers + " form, round " + i + " of " + rounds);
            FormationFigures.Round round = round(peers, degree, members, i);
            progress.accept(
                    String.format(
                            Locale.ROOT,
                            "%.2f s CPU with a password, %.2f s as members",
                            round.passwordSeconds(),
                            round.memberSeconds()));
            results.add(round);
        }
        return FormationFigures.of(peers, results);
    }

    private static FormationFigures.Round round(
            int peers, int degree, Credentials certificates, long seed) {
        Formation password = new Formation(peers, degree, Credentials.password(), seed);
        Formation members = new Formation(peers, degree, certificates, seed);
        List<Formation> running = new ArrayList<>(List.of(password, members));
        Random order = new Random(seed);
        for (int step = 0; !running.isEmpty(); step++) {
            if (step == STEPS_MAX) {
                throw new BenchException("the mesh did not converge");
            }
            Collections.shuffle(running, order);
            running.forEach(Formation::advance);
            running.removeIf(Formation::isComplete);
        }
        return new FormationFigures.Round(1e-9 * password.cpuNanos, 1e-9 * members.cpuNanos);
    }

    private static final class Formation {
        private final Runnable start;
        private SimulatedMesh mesh;
        private long cpuNanos;

        Formation(int peers, int degree, Credentials credentials, long seed) {
            start = () -> mesh = new SimulatedMesh(peers, degree, true, credentials, seed);
        }

        void advance() {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            if (mesh == null) {
                start.run();
            } else {
                mesh.loop().runSeconds(STEP_SECONDS);
            }
            cpuNanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
        }

        boolean isComplete() {
            return mesh.isAgreed() && mesh.isEstablished();
        }
    }
}
