package weave.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.External;
import weave.bench.carrier.References;
import weave.bench.lab.Commands;

/** The command {@code weave-bench compare}. */
@Command(
        name = "compare",
        sortOptions = false,
        description =
                "Benchmark weaved against every installed reference overlay in interleaved rounds,"
                        + " and print the ratios. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "weave-bench list shows the references. A --reference command gets the host and",
            "container namespaces in WEAVE_BENCH_HOST1, _HOST2, _BOX1 and _BOX2, the host",
            "addresses in WEAVE_BENCH_HOST1_IP and _HOST2_IP, the container addresses in",
            "WEAVE_BENCH_BOX1_CIDR and _BOX2_CIDR, a directory in WEAVE_BENCH_FOLDER.",
            "",
            "Examples:",
            "  weave-bench compare --json compare.json",
            "  weave-bench compare --only kernel-vxlan --measure tcp --pairs 15",
            "  weave-bench compare --only kernel-vxlan --host-profile kubernetes",
            "  weave-bench compare --only fastd-crypt --variant sealed=--password=wh4tever",
            "  weave-bench compare --members --measure tcp --pairs 31 --seconds 1",
            "  weave-bench compare --only kernel-vxlan --reference mine=/path/to/up.sh",
        })
final class CompareCommand implements Runnable {
    private static final int PAIRS = 9;

    @Spec private CommandSpec spec;
    @Mixin private WeavedOptions weaved;

    @Option(
            names = "--pairs",
            paramLabel = "<n>",
            description = "Number of interleaved rounds; each yields one sample per ratio. [9]")
    private Integer pairs;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "<name>",
            description = "References to compare against. [all installed]")
    private List<String> only;

    @Option(
            names = "--reference",
            paramLabel = "<name>=<command>",
            description = "Add a custom reference that the command sets up. Repeatable.")
    private List<String> further = List.of();

    @Option(
            names = "--baseline",
            paramLabel = "<path>",
            description =
                    "Compare against the same variants of another weaved executable, instead of"
                            + " all installed references.")
    private Path baseline;

    @Option(
            names = "--members",
            description =
                    "Join each variant's hosts by weave invite and weave join, and compare against"
                            + " the same variants with a password, instead of all installed"
                            + " references.")
    private boolean members;

    @Mixin private TrafficOptions traffic;
    @Mixin private HostProfileOption profile;
    @Mixin private Runner runner;

    @Override
    public void run() {
        List<Carrier> references = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (Carrier carrier : wanted()) {
            List<String> missing = References.missing(carrier);
            if (missing.isEmpty()) {
                references.add(carrier);
            } else {
                notes.add(carrier.name() + ": not installed: " + String.join(" ", missing));
            }
        }
        for (String assignment : further) {
            String option = "--reference";
            references.add(
                    new External(
                            weaved.name(assignment, option), weaved.value(assignment, option)));
        }
        Options.check(
                spec, !members || baseline == null, "--members and --baseline exclude each other");
        List<Carrier> ours =
                members
                        ? weaved.members()
                        : weaved.carriers(WeavedOptions.SLEEVE, WeavedOptions.VXLAN);
        references.addAll(members ? weaved.withPassword() : baselines());
        checkNames(ours, references);
        TrafficMeasurements.run(
                traffic.plan(pairs, PAIRS),
                profile.apply(ours),
                profile.apply(references),
                notes,
                runner);
    }

    private List<Carrier> baselines() {
        if (baseline == null) {
            return List.of();
        }
        String program = baseline.toAbsolutePath().toString();
        if (!Commands.exists(program)) {
            throw refusal("--baseline: not an executable: " + baseline);
        }
        return weaved.carriersOf(program, "-baseline", WeavedOptions.SLEEVE, WeavedOptions.VXLAN);
    }

    private List<Carrier> wanted() {
        if (only == null) {
            return baseline == null && !members ? References.all() : List.of();
        }
        List<Carrier> wanted = new ArrayList<>();
        for (String name : only) {
            wanted.add(
                    References.all().stream()
                            .filter(carrier -> carrier.name().equals(name))
                            .findFirst()
                            .orElseThrow(() ->
                                    refusal(
                                            "--only: unknown reference"
                                                    + " "
                                                    + name
                                                    + ": want "
                                                    + names())));
        }
        return wanted;
    }

    private static String names() {
        return References.all().stream().map(Carrier::name).collect(Collectors.joining(", "));
    }

    private void checkNames(List<Carrier> ours, List<Carrier> references) {
        Set<String> names = new HashSet<>();
        List<Carrier> all = new ArrayList<>(ours);
        all.addAll(references);
        for (Carrier carrier : all) {
            if (!names.add(carrier.name())) {
                throw refusal("duplicate variant or reference name: " + carrier.name());
            }
        }
    }

    private ParameterException refusal(String reason) {
        return new ParameterException(spec.commandLine(), reason);
    }
}
