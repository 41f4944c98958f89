package weave.bench;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.compare.Plan;
import weave.bench.traffic.SaturatingTcpProbe;
import weave.bench.traffic.TcpProbe;
import weave.bench.traffic.UdpProbe;

/** The options for the traffic between two hosts. */
final class HostsPlanOptions {
    /** In the order of a round; {@code loaded} takes its rate from {@code tcp}. */
    private static final List<String> MEASURES =
            List.of(
                    "tcp",
                    "tcp-reverse",
                    "tcp-8",
                    "tcp-8-reverse",
                    SaturatingTcpProbe.NAME,
                    "udp",
                    "latency",
                    "loaded",
                    "connections");

    private static final int WARMUP_SECONDS = 10;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--measure",
            split = ",",
            paramLabel = "<what>",
            description =
                    "Measurements to run: tcp, tcp-reverse, tcp-8, tcp-8-reverse, tcp-max, udp,"
                        + " latency, loaded, connections. tcp-max doubles the streams while that"
                        + " helps. [all]")
    private List<String> measures = MEASURES;

    @Option(
            names = "--streams",
            split = ",",
            paramLabel = "<n>",
            description =
                    "Also measure tcp-<n>, with this many TCP streams, 1 to 128; in both directions"
                            + " if a -reverse measurement runs.")
    private List<Integer> streams = List.of();

    @Option(
            names = "--udp-flows",
            split = ",",
            paramLabel = "<n>",
            description = "Also measure UDP with this many flows, 1 to 64, with a thread for each.")
    private List<Integer> udpFlows = List.of();

    @Mixin private RoundOptions rounds = new RoundOptions(9, 1);

    @Option(
            names = "--udp-sizes",
            split = ",",
            paramLabel = "<bytes>",
            description = "UDP payload sizes in bytes, 16 to 65507. [64]")
    private List<Integer> udpLengths = List.of(64);

    @Option(
            names = "--load-gbits",
            paramLabel = "<n>",
            description =
                    "Rate in Gbit/s of the TCP stream for loaded. [half the slowest path's"
                            + " throughput in the first round]")
    private double loadGigabits;

    void check() {
        TrafficOptions.check(command, MEASURES, measures, udpLengths, loadGigabits);
        streams.forEach(
                count -> Options.checkRange(command, "--streams", count, 1, TcpProbe.STREAMS_MAX));
        udpFlows.forEach(
                count -> Options.checkRange(command, "--udp-flows", count, 1, UdpProbe.FLOWS_MAX));
        // These refuse values that are out of range.
        rounds.rounds();
        rounds.seconds();
    }

    int rounds() {
        return rounds.rounds();
    }

    /** The plan with the chosen measurements and further ones. */
    Plan with(List<String> further, int pathMtu) {
        List<String> all = new ArrayList<>(measures);
        all.addAll(further);
        boolean hasReverse = all.stream().anyMatch(one -> one.endsWith(TcpProbe.REVERSE));
        for (int count : streams) {
            String name = count == 1 ? "tcp" : "tcp-" + count;
            all.addAll(hasReverse ? List.of(name, name + TcpProbe.REVERSE) : List.of(name));
        }
        udpFlows.forEach(count -> all.add(count == 1 ? "udp" : "udp-" + count));
        return only(all, pathMtu);
    }

    /** Further streams come with {@code tcp-max}, and further flows with {@code udp}. */
    private static int position(String measure) {
        String relative = measure.startsWith("tcp") ? SaturatingTcpProbe.NAME : "udp";
        return MEASURES.indexOf(MEASURES.contains(measure) ? measure : relative);
    }

    Plan only(List<String> chosen, int pathMtu) {
        return new Plan(
                rounds.rounds(),
                rounds.isSmall() ? 0 : 1,
                rounds.isSmall() ? 0 : WARMUP_SECONDS,
                rounds.seconds(),
                chosen.stream()
                        .distinct()
                        .sorted(Comparator.comparingInt(HostsPlanOptions::position))
                        .toList(),
                udpLengths.stream().distinct().toList(),
                pathMtu,
                loadGigabits);
    }
}
