package weave.bench;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.References;
import weave.bench.carrier.Weaved;
import weave.bench.compare.Plan;
import weave.bench.policy.GuardedWeaved;
import weave.bench.policy.IpsetVxlan;
import weave.bench.policy.ManyPolicies;
import weave.bench.policy.ProgramTimes;
import weave.bench.policy.TieredWeaved;

/** The command {@code weave-bench policy}. */
@Command(
        name = "policy",
        sortOptions = false,
        description =
                "Benchmark weaved with many network policies that select both containers, against"
                        + " weaved without policies and against equivalent iptables rules, in"
                        + " interleaved rounds. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "Examples:",
            "  weave-bench policy --json policy.json",
            "  weave-bench policy --policies 10 --rounds 15",
            "  weave-bench policy --measure connections",
            "  weave-bench policy --tiers --measure connections",
        })
final class PolicyCommand implements Runnable {
    private static final String OURS = "policies";
    private static final String OPEN = "open";
    private static final List<String> FLAGS = List.of("--datapath=vxlan", "--mtu=1450");
    private static final List<String> MEASURES =
            List.of("tcp", "udp", "latency", "connections", "idle");
    private static final int POLICIES = 1000;
    private static final int UNDERLAY_MTU = 1500;
    private static final int RUNS = 1_000_000;
    private static final int RUNS_SMALL = 10_000;

    @Spec private CommandSpec spec;
    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--policies",
            paramLabel = "<n>",
            defaultValue = "" + POLICIES,
            description = "Number of network policies. [${DEFAULT-VALUE}]")
    private int policies;

    @Option(
            names = "--measure",
            split = ",",
            paramLabel = "<what>",
            description = "Measurements to run: tcp, udp, latency, connections, idle. [all]")
    private List<String> measures = MEASURES;

    @Option(
            names = "--tiers",
            description =
                    "Instead, compare 100 tiered policies that have 1,000 domain names with"
                            + " NetworkPolicies alone.")
    private boolean isTiered;

    @Mixin private RoundOptions rounds = new RoundOptions(/* rounds= */ 9, /* seconds= */ 2);
    @Mixin private Runner runner;

    @Override
    public void run() {
        Plan plan = plan();
        String program = weaved.path();
        if (isTiered) {
            TrafficMeasurements.run(
                    plan,
                    TieredWeaved.ours(program, FLAGS),
                    TieredWeaved.references(program, FLAGS),
                    List.of(),
                    runner);
            return;
        }
        ManyPolicies many = new ManyPolicies(policies);
        List<Carrier> references = new ArrayList<>();
        references.add(Weaved.attaching(OPEN, program, FLAGS));
        List<String> notes = new ArrayList<>();
        Carrier ipset = new IpsetVxlan(many);
        List<String> missing = References.missing(ipset);
        if (missing.isEmpty()) {
            references.add(ipset);
        } else {
            notes.add(ipset.name() + ": not installed: " + String.join(" ", missing));
        }
        TrafficMeasurements.run(
                plan,
                List.of(new GuardedWeaved(OURS, program, FLAGS, many)),
                references,
                notes,
                () ->
                        ProgramTimes.measure(
                                many, OURS, plan.rounds(), rounds.isSmall() ? RUNS_SMALL : RUNS),
                runner);
    }

    private Plan plan() {
        Options.checkRange(spec, "--policies", policies, 1, ManyPolicies.COUNT_MAX);
        Options.check(
                spec,
                !isTiered || !spec.commandLine().getParseResult().hasMatchedOption("--policies"),
                "--policies cannot be combined with --tiers");
        for (String measure : measures) {
            Options.check(
                    spec,
                    MEASURES.contains(measure),
                    "--measure: want " + String.join(", ", MEASURES) + ", got " + measure);
        }
        int warmUps = rounds.isSmall() ? 0 : 1;
        return new Plan(
                rounds.rounds(),
                warmUps,
                0,
                rounds.seconds(),
                measures,
                List.of(64),
                UNDERLAY_MTU,
                0);
    }
}
