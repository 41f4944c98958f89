package weave.bench.hosts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import weave.bench.compare.Contestant;
import weave.bench.compare.Spread;
import weave.bench.hosts.Baselines.Baseline;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.PathResult.Percentile;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.agent.HostAgent;
import weave.bench.hosts.agent.HostCounters;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.TuningFlags;
import weave.bench.lab.BenchException;
import weave.bench.lab.Patience;
import weave.bench.traffic.Figures;
import weave.bench.traffic.Metric;
import weave.bench.traffic.PathProbe;
import weave.bench.traffic.Probe;
import weave.bench.traffic.TcpProbe;

/** One path between the two hosts: the bare link, the installation, or a variant. */
final class PairContestant extends Contestant {
    /** Many daemons start at once, perhaps on a small machine. */
    private static final Duration START = Duration.ofMinutes(5);

    private static final Duration CONNECT = Duration.ofSeconds(45);

    /** After this a connection is measured on whichever overlay it has. */
    private static final Duration SETTLE = Duration.ofSeconds(12);

    private static final Duration POLL = Duration.ofMillis(250);
    private static final double[] PERCENTILES = {
        0, 25, 50, 75, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.98, 99.99
    };

    private final HostPair pair;
    private final Baselines baselines;
    private final int slot;
    private final TuningFlags flags;
    private final Map<String, List<Evidence>> evidence = new LinkedHashMap<>();
    private final Map<String, List<List<Percentile>>> latencies = new LinkedHashMap<>();
    private List<DaemonState> daemons = List.of();
    private Connection connection;

    PairContestant(HostPair pair, Baselines baselines, String name, int slot, TuningFlags flags) {
        super(name, slot != HostAgent.LINK);
        this.pair = pair;
        this.baselines = baselines;
        this.slot = slot;
        this.flags = flags;
    }

    int slot() {
        return slot;
    }

    TuningFlags flags() {
        return flags;
    }

    /** Starts its daemons, if they are temporary ones. */
    void start() {
        if (slot >= 0) {
            pair.agents().forEach(agent -> agent.startDaemon(slot, flags.list()));
        }
    }

    /** Attaches its containers, and waits until traffic flows. */
    void awaitTraffic() {
        if (slot == HostAgent.LINK) {
            if (!pair.path(slot, () -> {}).connects()) {
                throw new BenchException("a port is blocked; " + firewallAdvice());
            }
            return;
        }
        require(START, "weaved does not respond", this::readDaemons);
        pair.agents().forEach(agent -> agent.attach(slot));
        require(
                CONNECT,
                slot == HostAgent.INSTALLED
                        ? "the daemons have lost their connection"
                        : "the daemons do not connect; " + firewallAdvice(),
                () -> connections().stream().allMatch(Objects::nonNull));
        Patience.holdsWithin(SETTLE, POLL, this::isSettled);
        require(
                CONNECT,
                "the daemons connect, but TCP between the containers does not; check the firewalls'"
                        + " forward rules, and try ethtool -K <NIC> tx off",
                pair.path(slot, () -> {})::connects);
    }

    private String firewallAdvice() {
        return "allow all of TCP and UDP " + pair.ports() + " between the hosts";
    }

    private boolean readDaemons() {
        List<DaemonState> states = pair.agents().stream().map(one -> one.daemon(slot)).toList();
        boolean respond = states.stream().allMatch(Objects::nonNull);
        daemons = respond ? states : daemons;
        return respond;
    }

    /** The client's and the server's; null for one that is not established. */
    private List<Connection> connections() {
        List<Connection> both = new ArrayList<>();
        both.add(pair.client().connection(slot, daemons.getLast().name()));
        both.add(pair.server().connection(slot, daemons.getFirst().name()));
        return both;
    }

    private boolean isSettled() {
        boolean isDirect = flags.isOn("--direct-routing");
        return connections().stream()
                        .allMatch(one ->
                                one != null
                                        && one.reason().isEmpty()
                                        && (!isDirect || one.overlay().equals("direct")))
                && readDaemons()
                && daemons.stream().noneMatch(DaemonState::bigTcpPending);
    }

    private static void require(Duration atMost, String otherwise, BooleanSupplier condition) {
        if (!Patience.holdsWithin(atMost, POLL, condition)) {
            throw new BenchException(otherwise);
        }
    }

    /** Records the connection's state. A fallback stays recorded if it ends. */
    void checkConnection() {
        if (slot == HostAgent.LINK) {
            return;
        }
        for (Connection now : connections().reversed()) {
            if (now != null && (connection == null || severity(now) >= severity(connection))) {
                connection = now;
            }
        }
    }

    private static int severity(Connection connection) {
        return connection.reason().isEmpty() ? 0 : connection.usesUserSpace() ? 2 : 1;
    }

    /** Whether it has used sleeve although a host has a kernel datapath. */
    boolean hasFallenBack() {
        return PathResult.isFallback(connection, daemons);
    }

    /** Reads the daemons' final state, which shows a step-down of AF_XDP. */
    void finish() {
        if (slot != HostAgent.LINK) {
            readDaemons();
        }
    }

    @Override
    protected boolean needsWarmUp() {
        return flags.isUserSpace() || (connection != null && connection.usesUserSpace());
    }

    @Override
    protected Figures measure(Probe probe, boolean counts) {
        Figures figures = new Figures();
        if (counts && probe.name().matches("(tcp|udp).*")) {
            measureWithEvidence((PathProbe) probe, figures);
        } else {
            ((PathProbe) probe).measure(pair.path(slot, () -> {}), figures);
        }
        if (counts) {
            figures.latencies()
                    .forEach((name, trips) ->
                            latencies
                                    .computeIfAbsent(name, _ -> new ArrayList<>())
                                    .add(curve(trips)));
        }
        return figures;
    }

    private void measureWithEvidence(PathProbe probe, Figures into) {
        List<HostCounters> ofClient = new ArrayList<>();
        List<HostCounters> ofServer = new ArrayList<>();
        Runnable sampler =
                () -> {
                    boolean isEnd = !ofClient.isEmpty();
                    ofServer.add(pair.server().counters(slot, isEnd));
                    ofClient.add(pair.client().counters(slot, isEnd));
                };
        Baseline before = baselines.before();
        probe.measure(pair.path(slot, sampler), into);
        Baseline after = baselines.after();
        boolean isLink = slot == HostAgent.LINK;
        Evidence now =
                new Evidence(
                        Attribution.of(
                                before.client(),
                                Activity.of(ofClient, ofServer),
                                after.client(),
                                isLink),
                        Attribution.of(
                                before.server(),
                                Activity.of(ofServer, ofClient),
                                after.server(),
                                isLink));
        evidence.computeIfAbsent(probe.name(), _ -> new ArrayList<>()).add(now);
        if (probe.name().startsWith("tcp")) {
            addCosts(probe.name(), now, into);
        }
    }

    private static void addCosts(String probe, Evidence usage, Figures figures) {
        double gigabytes = figures.values().values().iterator().next() / Byte.SIZE;
        figures.put(
                new Metric(probe + "-cpu-client", "s/GB", Metric.LOWER),
                usage.client().busyCpus() / gigabytes);
        figures.put(
                new Metric(probe + "-cpu-server", "s/GB", Metric.LOWER),
                usage.server().busyCpus() / gigabytes);
        Usage sender = probe.endsWith(TcpProbe.REVERSE) ? usage.server() : usage.client();
        figures.put(
                new Metric(probe + "-retransmits", "/s", Metric.NEITHER),
                sender.rate(Counter.TCP_RETRANSMITTED));
    }

    PathResult result() {
        Map<String, Evidence> medians = new LinkedHashMap<>();
        evidence.forEach((probe, rounds) ->
                medians.put(
                        probe,
                        new Evidence(
                                Usage.median(rounds.stream().map(Evidence::client).toList()),
                                Usage.median(rounds.stream().map(Evidence::server).toList()))));
        Map<String, List<Percentile>> curves = new LinkedHashMap<>();
        latencies.forEach((probe, rounds) -> curves.put(probe, medianCurve(rounds)));
        return new PathResult(name(), flags.list(), daemons, connection, medians, curves);
    }

    /** Like the figures, each point is the median of the rounds, of which most must have it. */
    static List<Percentile> medianCurve(List<List<Percentile>> rounds) {
        List<Percentile> points = new ArrayList<>();
        for (int i = 0; i < PERCENTILES.length; i++) {
            int point = i;
            double[] micros =
                    rounds.stream()
                            .filter(curve -> curve.size() > point)
                            .mapToDouble(curve -> curve.get(point).micros())
                            .toArray();
            if (2 * micros.length > rounds.size()) {
                points.add(new Percentile(PERCENTILES[i], Spread.of(micros).median()));
            }
        }
        return points;
    }

    private static List<Percentile> curve(Histogram trips) {
        List<Percentile> points = new ArrayList<>();
        for (double percentile : PERCENTILES) {
            // A percentile above the median needs at least one sample above it.
            if (percentile <= 50 || trips.getTotalCount() * (100 - percentile) >= 100) {
                points.add(
                        new Percentile(percentile, trips.getValueAtPercentile(percentile) / 2e3));
            }
        }
        return points;
    }
}
