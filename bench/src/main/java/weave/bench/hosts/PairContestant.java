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
    private final int slot;
    private final TuningFlags flags;
    private final Map<String, List<Evidence>> evidence = new LinkedHashMap<>();
    private final Map<String, Histogram> latencies = new LinkedHashMap<>();
    private List<DaemonState> daemons = List.of();
    private Connection connection;

    PairContestant(HostPair pair, String name, int slot, TuningFlags flags) {
        super(name, slot != HostAgent.LINK);
        this.pair = pair;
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
        List<HostCounters> ofClient = new ArrayList<>();
        List<HostCounters> ofServer = new ArrayList<>();
        Runnable sampler =
                () -> {
                    ofServer.add(pair.server().counters(slot));
                    ofClient.add(pair.client().counters(slot));
                };
        Figures figures = new Figures();
        ((PathProbe) probe).measure(pair.path(slot, sampler), figures);
        if (counts && !ofClient.isEmpty()) {
            Evidence now =
                    new Evidence(
                            Usage.between(ofClient.getFirst(), ofClient.getLast()),
                            Usage.between(ofServer.getFirst(), ofServer.getLast()));
            evidence.computeIfAbsent(probe.name(), _ -> new ArrayList<>()).add(now);
            if (probe instanceof TcpProbe) {
                addCosts(probe.name(), now, figures);
            }
        }
        if (counts) {
            figures.latencies().forEach(this::addLatencies);
        }
        return figures;
    }

    private void addLatencies(String probe, Histogram trips) {
        Histogram all = latencies.putIfAbsent(probe, trips);
        if (all != null) {
            all.add(trips);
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
        latencies.forEach((probe, trips) -> curves.put(probe, curve(trips)));
        return new PathResult(name(), flags.list(), daemons, connection, medians, curves);
    }

    private static List<Percentile> curve(Histogram trips) {
        List<Percentile> points = new ArrayList<>();
        for (double percentile : PERCENTILES) {
            // A percentile needs at least one sample above it.
            if (trips.getTotalCount() * (100 - percentile) >= 100) {
                points.add(
                        new Percentile(percentile, trips.getValueAtPercentile(percentile) / 2e3));
            }
        }
        return points;
    }
}
