package weave.bench;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.bench.mesh.Cost;
import weave.bench.mesh.FormationFigures;
import weave.bench.mesh.FormationRace;
import weave.bench.mesh.MeshFigures;
import weave.bench.mesh.MeshTrial;
import weave.bench.report.Table;

/** The command {@code weave-bench mesh}. */
@Command(
        name = "mesh",
        sortOptions = false,
        description =
                "Simulate meshes in one process, with in-memory transport and virtual time, and"
                        + " measure their gossip traffic and CPU time.",
        optionListHeading = "%n",
        footer = {
            "",
            "Examples:",
            "  weave-bench mesh --peers 300",
            "  weave-bench mesh --degree 8 --json mesh.json",
            "  weave-bench mesh --members --peers 300 --rounds 15",
            "  weave-bench mesh --small",
        })
final class MeshCommand implements Runnable {
    private static final int PEERS_MIN = 8;
    private static final int PEERS_MAX = 2000;
    private static final int SMALL = 24;
    private static final int CHANGES = 9;
    private static final int ROUNDS = 9;

    /**
     * Kept in a field: loggers are held weakly, and the level that we set would be lost with the
     * logger.
     */
    private static final Logger LOG = Logger.getLogger("weaved");

    private static final Table TABLE =
            new Table()
                    .figure("peers", 5, 0)
                    .figure("degree", 6, 1)
                    .text("told", 6)
                    .text("of", 16)
                    .figure("topology kB", 11, 1)
                    .figure("messages", 9, 0)
                    .figure("IPAM kB", 9, 1)
                    .figure("messages", 8, 0)
                    .figure("CPU ms", 10, 1)
                    .figure("s", 6, 2);

    private static final Table FORMATION_TABLE =
            new Table()
                    .figure("peers", 5, 0)
                    .figure("rounds", 6, 0)
                    .figure("password CPU s", 14, 2)
                    .figure("members CPU s", 13, 2)
                    .figure("ratio", 6, 3)
                    .figure("from", 6, 3)
                    .figure("to", 6, 3);

    @Spec private CommandSpec spec;

    @Option(
            names = "--peers",
            paramLabel = "<n>",
            split = ",",
            defaultValue = "75,150,300",
            description = "Mesh sizes, in peers. [${DEFAULT-VALUE}]")
    private List<Integer> peers;

    @Option(
            names = "--degree",
            paramLabel = "<n>",
            defaultValue = "16",
            description =
                    "Average number of connections per peer; must be even. [${DEFAULT-VALUE}]")
    private int degree;

    @Option(
            names = "--whole",
            description =
                    "Repeat the run with full records instead of deltas, as Weave Net peers send"
                            + " them.")
    private boolean whole;

    @Option(
            names = "--members",
            description =
                    "Instead, compare the CPU time in which members form a mesh with that of peers"
                            + " with a password.")
    private boolean members;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            description =
                    "Number of rounds with --members; each yields one sample of the ratio. [9]")
    private Integer rounds;

    @Option(names = "--small", description = "Smoke test with 24 peers.")
    private boolean small;

    @Mixin private Runner runner;

    @Override
    public void run() {
        check();
        runner.run(out -> {
            LOG.setLevel(Level.WARNING);
            out.println();
            List<Integer> sizes = small ? List.of(SMALL) : peers;
            if (members) {
                var comparisons = compareFormation(sizes, out);
                return comparisons;
            }
            List<MeshFigures> figures = measure(sizes, out);
            return figures;
        });
    }

    private List<MeshFigures> measure(List<Integer> sizes, PrintWriter out) {
        out.println(TABLE.head());
        List<MeshFigures> results = new ArrayList<>();
        for (int count : sizes) {
            for (boolean deltas : whole ? new boolean[] {true, false} : new boolean[] {true}) {
                MeshFigures figures =
                        MeshTrial.run(count, degree, deltas, CHANGES, runner::progress);
                print(figures, out);
                results.add(figures);
            }
        }
        return results;
    }

    private List<FormationFigures> compareFormation(List<Integer> sizes, PrintWriter out) {
        int roundCount = Objects.requireNonNullElse(rounds, small ? 1 : ROUNDS);
        List<FormationFigures> results = new ArrayList<>();
        sizes.forEach(
                size -> results.add(FormationRace.run(size, degree, roundCount, runner::progress)));
        out.println(FORMATION_TABLE.head());
        for (FormationFigures it : results) {
            out.println(
                    FORMATION_TABLE.row(
                            it.peers(),
                            it.ratio().count(),
                            it.passwordSeconds().median(),
                            it.memberSeconds().median(),
                            it.ratio().median(),
                            it.ratio().low(),
                            it.ratio().high()));
        }
        return results;
    }

    private void check() {
        Options.check(spec, !members || !whole, "--members and --whole exclude each other");
        if (rounds != null) {
            Options.check(spec, members, "--rounds requires --members");
            Options.checkRange(spec, "--rounds", rounds, 1, Options.ROUNDS_MAX);
        }
        if (degree < 2 || degree % 2 != 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--degree: want an even number of at least 2, got " + degree);
        }
        for (int count : peers) {
            if (count < PEERS_MIN || count > PEERS_MAX) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--peers: want " + PEERS_MIN + " to " + PEERS_MAX + ", got " + count);
            }
        }
    }

    private static void print(MeshFigures figures, PrintWriter out) {
        row("formation", figures, figures.formation(), out);
        row("rest, 1 s", figures, figures.rest(), out);
        row("changed link", figures, figures.change(), out);
        row("lost link", figures, figures.loss(), out);
        row("grant", figures, figures.grant(), out);
        row("death", figures, figures.death(), out);
        row("rmpeer", figures, figures.burial(), out);
        out.println(
                String.format(
                        Locale.ROOT,
                        "heap for each known peer, beyond 32 B for each known connection: %.0f B",
                        figures.heapPerPeer()));
        out.println();
        out.flush();
    }

    private static void row(String what, MeshFigures figures, Cost cost, PrintWriter out) {
        out.println(
                TABLE.row(
                        figures.peers(),
                        figures.degree(),
                        figures.deltas() ? "deltas" : "whole",
                        what,
                        cost.topologyBytes() / 1e3,
                        cost.topologyMessages(),
                        cost.ipamBytes() / 1e3,
                        cost.ipamMessages(),
                        1e3 * cost.cpuSeconds(),
                        cost.seconds()));
    }
}
