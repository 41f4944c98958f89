package weave.bench.hosts;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import weave.bench.compare.Figure;
import weave.bench.compare.Outcome;
import weave.bench.compare.Plan;
import weave.bench.compare.Spread;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.lab.Json;
import weave.bench.report.Environment;
import weave.bench.traffic.Metric;

/** Hosts and results for tests that measure nothing. */
final class Samples {
    static final int ROUNDS = 9;

    /** Two servers with 16 CPUs and NICs of 25 Gbit/s on one subnet. */
    static final PairFacts HOSTS = hosts("one");

    private Samples() {}

    static PairFacts hosts(String clientName) {
        return new PairFacts(host(clientName, "192.0.2.1"), host("two", "192.0.2.2"), 50, 1500);
    }

    /** Two servers, each with two NICs of 10 Gbit/s in a bond. */
    static PairFacts bonded(String mode) {
        String inspection =
                """
                {"routes": [{"device": "bond0", "gateway": "", "mtu": 1500}],
                 "devices": [{"name": "bond0", "bondMode": "%s"}],
                 "nics": [{"name": "eth0", "megabits": 10000}, {"name": "eth1", "megabits": 10000}]}
                """
                        .formatted(mode);
        return new PairFacts(
                host("one", "192.0.2.1", inspection),
                host("two", "192.0.2.2", inspection),
                50,
                1500);
    }

    private static HostDescription host(String name, String address) {
        return host(
                name,
                address,
                """
                {"routes": [{"device": "eth0", "gateway": "", "mtu": 1500}],
                 "nics": [{"name": "eth0", "hardware": true, "megabits": 25000,
                   "zeroCopy": "yes", "gsoMax": 65536, "tsoMax": 524280}]}
                """);
    }

    private static HostDescription host(String name, String address, String inspection) {
        return new HostDescription(
                name,
                address,
                "weaved",
                true,
                false,
                new Environment(
                        "now", "Linux", "CPU", 16, "performance", "0 0 0", "JVM", List.of()),
                Json.parse(inspection),
                List.of(),
                null);
    }

    static Figure figure(String path, String metric, double... values) {
        return new Figure(
                path,
                metric,
                "Gbit/s",
                metric.startsWith("latency") ? Metric.LOWER : Metric.HIGHER,
                Spread.of(values),
                Arrays.stream(values).boxed().toList());
    }

    static HostsResult result(PairFacts hosts, List<Figure> figures, List<PathResult> paths) {
        Plan plan = new Plan(ROUNDS, 0, 0, 1, List.of("tcp"), List.of(), 1500, 0);
        return HostsResult.of(
                hosts, new Outcome(plan, "", Map.of(), List.of(), figures, List.of()), paths);
    }
}
