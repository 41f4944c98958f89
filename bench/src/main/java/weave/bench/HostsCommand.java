package weave.bench;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import weave.bench.hosts.FlagSearch;
import weave.bench.hosts.Goal;
import weave.bench.hosts.HostPair;
import weave.bench.hosts.HostsBenchmark;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.PathResult;
import weave.bench.hosts.Variant;
import weave.bench.hosts.agent.HostAgent;
import weave.bench.hosts.agent.LocalAgent;
import weave.bench.hosts.agent.TuningFlags;
import weave.bench.hosts.session.ConnectionLostException;
import weave.bench.hosts.session.RemoteCalls;
import weave.bench.hosts.session.Session;
import weave.bench.hosts.session.Token;
import weave.bench.lab.BenchException;
import weave.bench.traffic.Ports;

/** The command {@code weave-bench hosts}. */
@Command(
        name = "hosts",
        sortOptions = false,
        description =
                "Benchmark the link and the overlay between this host and one that runs weave-bench"
                        + " serve, and name the bottlenecks. It saturates the link. Requires root.",
        parameterListHeading = "%n",
        footer = {
            "",
            "Without --variant it measures the running installation, if it connects the two",
            "hosts, and otherwise each datapath in temporary daemons.",
            "",
            "Examples:",
            "  weave-bench hosts 192.0.2.2 --html report.html --json before.json",
            "  weave-bench hosts host2 --variant esp=--encrypted \\",
            "      --variant 'sleeve=--encrypted --datapath=sleeve'",
            "  weave-bench hosts host2 --streams 32 --udp-flows 8 --cpus 8-15",
            "  weave-bench hosts host2 --tune=throughput",
        })
final class HostsCommand implements Runnable {
    /** Tuning needs two more daemons: the baseline and its control. */
    private static final int VARIANTS_MAX = Ports.DAEMONS - 2;

    @Spec private CommandSpec command;

    @Parameters(paramLabel = "<address>", description = "Hostname or IP address of the other host.")
    private String address;

    @Mixin private TokenOption token;

    @Option(
            names = "--variant",
            paramLabel = "<name>=<flags>",
            description =
                    "Temporary daemons with these tuning flags of weaved, separated by spaces;"
                            + " --encrypted replaces a password. With --tune: a candidate, in place"
                            + " of the built-in ones. Repeatable.")
    private List<String> variantTexts = List.of();

    @Option(
            names = "--installed",
            description = "Measure the running installation, also beside variants.")
    private boolean installed;

    @Option(
            names = "--tune",
            paramLabel = "throughput|latency|cpu",
            description =
                    "Search for better flags, and print the lines for weaved.conf. cpu is CPU time"
                            + " per byte, for a link that is already full.")
    private String goalText;

    @Option(
            names = "--baseline",
            paramLabel = "<flags>",
            description =
                    "The flags that --tune starts from, as --baseline='--encrypted --mtu=1400'."
                            + " [those of the running installation, or weaved's defaults]")
    private String baselineText;

    @Mixin private HostsPlanOptions plans;
    @Mixin private SessionOptions options;

    @Option(
            names = "--html",
            paramLabel = "<file>",
            description = "Also write a self-contained HTML report.")
    private Path html;

    @Mixin private Runner runner;

    @Override
    public void run() {
        LocalAgent.Settings settings = options.settings();
        plans.check();
        HostsBenchmark.Request request = request(settings.allowsDisruption());
        if (html != null) {
            Runner.checkWritable("--html", html.toString());
        }
        Runner.requireRoot();
        HostsResult result = measure(settings, request, new HostsOutput(runner, html));
        if (result.figures().stream().allMatch(one -> one.carrier().equals(PathResult.LINK))) {
            throw new BenchException("no overlay was measured; see the notes above");
        }
    }

    private HostsResult measure(
            LocalAgent.Settings settings, HostsBenchmark.Request request, HostsOutput output) {
        InetSocketAddress server =
                new InetSocketAddress(address.strip(), settings.ports().control());
        if (server.isUnresolved()) {
            throw new BenchException(
                    "cannot resolve "
                            + address
                            + "; want a hostname or an IP address, and any port in --port");
        }
        Token secret = token.read();
        try (Session session = Session.connect(server, secret);
                LocalAgent client = new LocalAgent(settings, session, false, runner::progress)) {
            HostAgent other = RemoteCalls.client(HostAgent.class, session);
            try {
                runner.progress("connected; inspecting both hosts");
                HostPair pair = HostPair.of(client, other, settings.ports(), runner::progress);
                return output.runAndWrite(new HostsBenchmark(pair, request, runner::progress));
            } finally {
                finish(other);
            }
        }
    }

    private static void finish(HostAgent server) {
        try {
            server.finish();
        } catch (ConnectionLostException _) {
            // The server then cleans up by itself, and a result stays valid.
        }
    }

    private HostsBenchmark.Request request(boolean allowsDisruption) {
        Goal goal = goal();
        List<Variant> variants = variants(allowsDisruption);
        check(goal != null || baselineText == null, "--baseline needs --tune");
        check(goal == null || !installed, "--tune measures temporary daemons; omit --installed");
        check(
                goal == null || plans.rounds() >= FlagSearch.ROUNDS_MIN,
                "--tune needs at least " + FlagSearch.ROUNDS_MIN + " --rounds for an interval");
        for (Variant variant : goal == null ? List.<Variant>of() : variants) {
            check(
                    Stream.of(TuningFlags.ENCRYPTED, "--flows")
                            .noneMatch(variant.flags().names()::contains),
                    "--tune changes neither --encrypted nor --flows; give them in --baseline");
        }
        return new HostsBenchmark.Request(
                variants,
                installed,
                goal,
                baselineText == null ? null : flags("--baseline", baselineText, allowsDisruption),
                plans::with,
                plans::only);
    }

    private Goal goal() {
        if (goalText == null) {
            return null;
        }
        return Stream.of(Goal.values())
                .filter(goal -> goal.toString().equals(goalText))
                .findFirst()
                .orElseThrow(
                        () -> refusal("--tune: want throughput, latency or cpu, got " + goalText));
    }

    private List<Variant> variants(boolean allowsDisruption) {
        check(variantTexts.size() <= VARIANTS_MAX, "--variant: want at most " + VARIANTS_MAX);
        List<String> taken = new ArrayList<>(List.of(PathResult.LINK, PathResult.INSTALLED));
        taken.addAll(goalText == null ? List.of() : FlagSearch.RESERVED);
        List<Variant> variants = new ArrayList<>();
        for (String text : variantTexts) {
            String[] parts = text.split("=", 2);
            check(
                    parts.length == 2 && parts[0].matches("[A-Za-z0-9][A-Za-z0-9.-]{0,17}"),
                    "--variant: want <name>=<flags>, with a name of up to 18 letters, digits, dots"
                            + " and dashes");
            check(!taken.contains(parts[0]), "--variant: the name " + parts[0] + " is taken");
            taken.add(parts[0]);
            variants.add(
                    new Variant(
                            parts[0], flags("--variant " + parts[0], parts[1], allowsDisruption)));
        }
        return variants;
    }

    private TuningFlags flags(String option, String text, boolean allowsDisruption) {
        try {
            TuningFlags flags = TuningFlags.parse(WeavedOptions.flags(text));
            if (flags.disruption().isPresent() && !allowsDisruption) {
                throw refusal(
                        "%s %s; that needs --allow-disruption at both ends"
                                .formatted(option, flags.disruption().get()));
            }
            return flags;
        } catch (IllegalArgumentException e) {
            throw refusal(option + ": " + e.getMessage());
        }
    }

    private void check(boolean holds, String otherwise) {
        Options.check(command, holds, otherwise);
    }

    private ParameterException refusal(String reason) {
        return new ParameterException(command.commandLine(), reason);
    }
}
