package weave.bench.goals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.bench.macs.MacRace;
import weave.bench.traffic.ServiceProbe;

/** The goals of a run, and the measurements that they need. */
public final class Selection {
    /** The name for sleeve's four speed goals together. */
    public static final String SPEED = "speed";

    /** The name for the goals of a new installation together. */
    public static final String DEFAULTS = "defaults";

    /** The name for the goals on Kubernetes nodes together. */
    public static final String KUBERNETES = "kubernetes";

    /** The name for the goals of direct routing together. */
    public static final String DIRECT = "direct";

    /** The name for the goals of IPv6 together. */
    public static final String IPV6 = "ipv6";

    /** The name for the goals of BIG TCP together. */
    public static final String BIG_TCP = "big-tcp";

    /** The name for the goals of lanes together. */
    public static final String LANES = "lanes";

    /** The name for the goals of policy tiers together. */
    public static final String TIERS = "tiers";

    /** The name for all goals, the replaced ones too. */
    public static final String ALL = "all";

    static final String FAILOVER = "failover";
    static final String MACS = "MACs";
    static final String XDP = "AF_XDP";

    private static final String TCP = "tcp";
    private static final String LOADED = "loaded";

    private final List<Goal> goals;

    /** The carriers that each measurement is made with. */
    private final Map<String, Set<String>> carriers = new HashMap<>();

    private Selection(List<Goal> goals) {
        this.goals = goals;
        for (Goal goal : goals) {
            for (Goal.Input input : goal.formula().inputs()) {
                String measurement = measurementOf(input.metric());
                add(measurement, input.carrier());
                if (measurement.equals(LOADED)) {
                    // The load is derived from the throughput.
                    add(TCP, input.carrier());
                }
            }
        }
    }

    /** Selects goals by some of {@link #names}; without a name, all that are not replaced. */
    public static Selection of(List<String> names) {
        return new Selection(Wanted.GOALS.stream().filter(goal -> isNamed(goal, names)).toList());
    }

    private static boolean isNamed(Goal goal, List<String> names) {
        return names.contains(goal.id())
                || names.contains(ALL)
                || (names.isEmpty() && !Wanted.REPLACED.contains(goal.id()))
                || (names.contains(BIG_TCP) && BigTcpGoals.GOALS.contains(goal))
                || (names.contains(DEFAULTS) && DefaultsGoals.GOALS.contains(goal))
                || (names.contains(LANES) && Wanted.LANES.contains(goal))
                || (names.contains(TIERS) && Wanted.TIERS.contains(goal))
                || (names.contains(SPEED) && Wanted.SPEED.contains(goal))
                || (names.contains(KUBERNETES) && Wanted.KUBERNETES.contains(goal))
                || (names.contains(DIRECT) && Wanted.DIRECT.contains(goal))
                || (names.contains(IPV6) && Wanted.IPV6.contains(goal));
    }

    /** Returns the names of the groups and the ids of all goals. */
    public static List<String> names() {
        List<String> names =
                new ArrayList<>(
                        List.of(
                                ALL,
                                SPEED,
                                DEFAULTS,
                                KUBERNETES,
                                DIRECT,
                                BIG_TCP,
                                LANES,
                                IPV6,
                                TIERS));
        Wanted.GOALS.forEach(goal -> names.add(goal.id()));
        return names;
    }

    private void add(String measurement, String carrier) {
        carriers.computeIfAbsent(measurement, _ -> new HashSet<>()).add(carrier);
    }

    /** Returns the probe, or the measurement outside the rounds, that yields a metric. */
    private static String measurementOf(String metric) {
        return switch (metric) {
            case TCP, "tcp-cpu" -> TCP;
            case "tcp-8", "tcp-16", "udp-64", "connections", ServiceProbe.NAME -> metric;
            case "latency-typical", "latency-p50" -> "latency";
            case "loaded-p99.9" -> LOADED;
            case "idle-cpu" -> "idle";
            case "udp-64-heap" -> "heap";
            case "engine-64", "engine-64-heap" -> EngineProbe.NAME;
            case "aes-cpu" -> CipherProbe.NAME;
            case "failover-drop", "failover-down" -> FAILOVER;
            case MacRace.METRIC -> MACS;
            case "rxdrop", "txonly", "l2fwd" -> XDP;
            default -> throw new IllegalArgumentException("no probe yields " + metric);
        };
    }

    List<Goal> goals() {
        return goals;
    }

    /** Whether a stream of TCP should warm the daemons up. The goals of tiers need none. */
    boolean needsWarmUp() {
        return !Wanted.TIERS.containsAll(goals);
    }

    boolean needs(String measurement) {
        return carriers.containsKey(measurement);
    }

    boolean needs(String measurement, String carrier) {
        return carriers.getOrDefault(measurement, Set.of()).contains(carrier);
    }

    /** Tells whether a carrier takes part in the rounds. */
    boolean needsCarrier(String carrier) {
        return carriers.keySet().stream()
                .filter(measurement -> !Set.of(FAILOVER, MACS, XDP).contains(measurement))
                .anyMatch(measurement -> needs(measurement, carrier));
    }
}
