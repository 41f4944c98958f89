package weave.bench.hosts;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import weave.bench.compare.Plan;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.hosts.agent.TuningFlags;
import weave.bench.lab.BenchException;

/** Decides which paths a request means on a pair of hosts, and measures or tunes them. */
public final class HostsBenchmark {
    /**
     * The operator's options.
     *
     * @param goal null unless flags are to be tuned
     * @param baseline null for that of the installation
     * @param fullPlan for the chosen measurements and further ones, and a path MTU
     * @param narrowPlan the same for the given measurements alone
     */
    public record Request(
            List<Variant> variants,
            boolean installed,
            Goal goal,
            TuningFlags baseline,
            BiFunction<List<String>, Integer, Plan> fullPlan,
            BiFunction<List<String>, Integer, Plan> narrowPlan) {}

    private final HostPair pair;
    private final PairFacts hosts;
    private final Request request;
    private final Consumer<String> progress;
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private volatile HostsResult interim;
    private volatile UnaryOperator<HostsResult> withTrials = UnaryOperator.identity();

    public HostsBenchmark(HostPair pair, Request request, Consumer<String> progress) {
        this.pair = pair;
        this.hosts = pair.facts();
        this.request = request;
        this.progress = progress;
    }

    public HostsResult run() {
        request.variants.forEach(variant -> requireAllowed(variant.flags()));
        if (hosts.measuredMtu() == 0) {
            note(
                    "the path MTU is assumed, because no UDP probe returned; allow UDP "
                            + pair.ports());
        }
        noteImbalance("client", hosts.client());
        noteImbalance("server", hosts.server());
        HostsResult result = request.goal == null ? measure() : tune();
        return result.withNotes(notes);
    }

    private void noteImbalance(String role, HostDescription host) {
        host.advice().stream()
                .filter(advice -> advice.path("topic").asText().equals("balance"))
                .forEach(advice ->
                        note(
                                "streams share one link of the %s: %s; see weave tune"
                                        .formatted(role, advice.path("finding").asText())));
    }

    /** The finished rounds of a run that ends early; empty if there are none. For any thread. */
    public Optional<HostsResult> finishedRounds(String reason) {
        return Optional.ofNullable(interim)
                .filter(result -> !result.figures().isEmpty())
                .map(withTrials)
                .map(result -> result.withNotes(notes).endedBy(reason));
    }

    private PairRun newRun(Plan plan) {
        return new PairRun(pair, plan, progress, result -> interim = result);
    }

    private void requireAllowed(TuningFlags flags) {
        if (hosts.disruption(flags).isPresent() && !hosts.allowsDisruption()) {
            throw new BenchException(
                    "%s %s; that needs --allow-disruption at both ends"
                            .formatted(flags, hosts.disruption(flags).get()));
        }
    }

    private HostsResult measure() {
        Optional<Connection> connection = pair.installedConnection();
        PairRun run = newRun(request.fullPlan.apply(List.of(), hosts.pathMtu()));
        run.withLink().with(request.variants);
        if (request.installed || (request.variants.isEmpty() && connection.isPresent())) {
            noteOtherAddress(connection.orElseThrow(() -> new BenchException(absence())));
            run.withInstalled();
        } else if (request.variants.isEmpty()) {
            note(absence() + ", so temporary daemons are measured");
            run.with(datapaths());
        }
        return run.run();
    }

    private String absence() {
        if (hosts.client().installed() == null || hosts.server().installed() == null) {
            return "weaved does not run on the "
                    + (hosts.client().installed() == null ? "client" : "server");
        }
        return "the hosts' daemons have no direct connection";
    }

    private void noteOtherAddress(Connection connection) {
        InetAddress measured = InetAddress.ofLiteral(hosts.server().address());
        if (!InetAddress.ofLiteral(connection.address()).equals(measured)) {
            note(
                    "the installation connects to %s, which may be another link than %s"
                            .formatted(connection.address(), hosts.server().address()));
        }
    }

    private List<Variant> datapaths() {
        List<Variant> all = new ArrayList<>(List.of(Variant.of("vxlan")));
        if (hosts.suitsDirectRouting()) {
            all.add(Variant.of("direct", "--direct-routing"));
        }
        all.add(Variant.of("sleeve", "--datapath=sleeve"));
        all.add(Variant.of("esp", TuningFlags.ENCRYPTED));
        all.add(Variant.of("encrypted-auto", TuningFlags.ENCRYPTED, "--encrypted-datapath=auto"));
        all.add(Variant.of("encrypted-sleeve", TuningFlags.ENCRYPTED, "--datapath=sleeve"));
        Candidates.of(hosts, Goal.LATENCY, TuningFlags.NONE, false).stream()
                .filter(candidate -> candidate.flags().isXdp())
                .forEach(all::add);
        return all.stream().filter(variant -> isAllowed(variant.flags())).toList();
    }

    private boolean isAllowed(TuningFlags flags) {
        boolean isAllowed = hosts.disruption(flags).isEmpty() || hosts.allowsDisruption();
        if (!isAllowed) {
            note("not tried: " + flags + " needs --allow-disruption at both ends");
        }
        return isAllowed;
    }

    private HostsResult tune() {
        TuningFlags baseline = request.baseline == null ? installedFlags() : request.baseline;
        requireAllowed(baseline);
        List<String> measures = request.goal.measures();
        FlagSearch.Bench bench =
                new FlagSearch.Bench() {
                    @Override
                    public HostsResult screen(List<Variant> variants) {
                        Plan plan = request.narrowPlan.apply(measures, hosts.pathMtu());
                        return newRun(plan).with(variants).run();
                    }

                    @Override
                    public HostsResult confirm(List<Variant> variants) {
                        Plan plan = request.fullPlan.apply(measures, hosts.pathMtu());
                        return newRun(plan).withLink().with(variants).run();
                    }
                };
        FlagSearch search = new FlagSearch(request.goal, bench, this::candidates, progress);
        withTrials = result -> result.with(search.unfinished(baseline));
        return search.run(baseline);
    }

    private List<Variant> candidates(TuningFlags current, boolean hasFallenBack) {
        return request.variants.isEmpty()
                ? Candidates.of(hosts, request.goal, current, hasFallenBack).stream()
                        .filter(candidate -> isAllowed(current.with(candidate.flags())))
                        .toList()
                : request.variants;
    }

    private TuningFlags installedFlags() {
        Optional<Connection> connection = pair.installedConnection();
        connection
                .filter(one -> !one.reason().isEmpty())
                .ifPresent(one ->
                        note(
                                "the installation uses %s (%s), which temporary daemons may not"
                                                .formatted(one.overlay(), one.reason())
                                        + " reproduce; run without --tune for the remedy"));
        Optional<HostDescription> running =
                hosts.both().stream().filter(host -> host.installed() != null).findFirst();
        if (running.isEmpty()) {
            note(
                    "the baseline is unencrypted; for a mesh with a password use"
                            + " --baseline=--encrypted");
            return TuningFlags.NONE;
        }
        TuningFlags flags = Candidates.installedFlags(running.get(), connection.orElse(null));
        note("the baseline has the settings of the running installation: " + flags);
        return flags;
    }

    private void note(String text) {
        if (!notes.contains(text)) {
            notes.add(text);
            progress.accept(text);
        }
    }
}
