package weave.bench.hosts.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.hosts.FlagSearch;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.PathResult;
import weave.bench.hosts.TuningResult;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.agent.HostDescription;

/** The phrases that the text, the HTML report and the comparison share. */
final class Summaries {
    static final String INTERVALS =
            "Intervals contain the median with 95 % confidence; with fewer than 6 rounds they span"
                    + " all values.";

    static final String THROUGHPUTS = "tcp(-[0-9]+|-max)?(-reverse)?|udp-[0-9x]+|connections";

    static final String LATENCIES =
            "Latency is one way. -typical is the median of the answered pings, and -lost the"
                    + " others. -p50, -p99 and -p99.9 also count the pings that were due during a"
                    + " stall, so they are higher.";

    private Summaries() {}

    /** Three significant digits, or all before the decimal point. */
    static String number(double value) {
        int digits = value >= 100 || value == 0 ? 0 : value >= 10 ? 1 : value >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }

    static String interval(Spread spread) {
        return number(spread.low()) + " to " + number(spread.high());
    }

    static String ratio(double median, double low, double high) {
        return String.format(Locale.ROOT, "%.2fx (%.2f to %.2f)", median, low, high);
    }

    static String ratio(Spread spread) {
        return ratio(spread.median(), spread.low(), spread.high());
    }

    /** A median would hide the loss of a few rounds. */
    static String loss(Figure lost) {
        Spread percent = lost.spread();
        return percent.highest() == 0
                ? "none"
                : "%s %%, at most %s %% in a round"
                        .formatted(number(percent.median()), number(percent.highest()));
    }

    /** Text from the other host or a file cannot control the terminal. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }

    static boolean isMain(String metric) {
        return metric.matches(
                THROUGHPUTS
                        + "|tcp-max-streams|tcp-cpu-.*|(latency|loaded)-(typical|p99|p99.9|lost)");
    }

    static List<String> metrics(HostsResult result) {
        return result.figures().stream().map(Figure::metric).distinct().toList();
    }

    static String plan(HostsResult result) {
        return "rounds: %d, seconds per measurement: %d, path MTU: %d (%s)"
                .formatted(
                        result.plan().rounds(),
                        result.plan().seconds(),
                        result.hosts().pathMtu(),
                        result.hosts().measuredMtu() > 0 ? "measured" : "assumed");
    }

    static String path(PathResult path) {
        if (path.daemons().isEmpty()) {
            return "host to host, without the overlay";
        }
        DaemonState daemon = path.daemons().getFirst();
        String overlay = path.connection() == null ? "not connected" : path.connection().overlay();
        String datapath =
                path.hasFallenBack()
                        ? "fell back from " + daemon.datapath() + " to " + overlay
                        : daemon.datapath()
                                + (overlay.equals("direct") ? " with direct routing" : "");
        return "%s, %s, MTU %d%s"
                .formatted(
                        datapath,
                        path.connection() != null && path.connection().encrypted()
                                ? "encrypted"
                                : "unencrypted",
                        daemon.mtu(),
                        path.flags().isEmpty() ? "" : ": " + String.join(" ", path.flags()));
    }

    static String tuningOutcome(HostsResult result) {
        TuningResult tuning = result.tuning();
        if (result.incomplete() != null) {
            return "The search ended early, so no gain is confirmed.";
        }
        if (!tuning.lines().isEmpty()) {
            return "Confirmed in fresh rounds: a gain of %s in %s. Add to /etc/weave/weaved.conf on"
                            .formatted(ratio(tuning.confirmation()), tuning.goal().quantity())
                    + " both hosts:";
        }
        String reason =
                tuning.confirmation() == null
                        ? "no candidate shows a gain in " + tuning.goal().quantity()
                        : "fresh rounds did not confirm the best candidate, with "
                                + ratio(tuning.confirmation());
        boolean isNoisy =
                Stream.concat(
                                tuning.trials().stream().map(TuningResult.Trial::gain),
                                Stream.ofNullable(tuning.confirmation()))
                        .filter(Objects::nonNull)
                        .anyMatch(gain ->
                                gain.high() > FlagSearch.USEFUL_GAIN
                                        && gain.low() < FlagSearch.USEFUL_GAIN);
        return "Nothing helps here: %s.%s"
                .formatted(
                        reason,
                        isNoisy
                                ? " Some intervals are wide, so more --rounds may find a gain."
                                : "");
    }

    static List<String> trial(TuningResult.Trial trial) {
        return List.of(
                Integer.toString(trial.step()),
                trial.name(),
                trial.gain() == null ? "not measured" : ratio(trial.gain()),
                trial.significant() ? "gain" : FlagSearch.isUnclear(trial) ? "unclear" : "no gain",
                trial.flags().isEmpty() ? "no change" : String.join(" ", trial.flags()));
    }

    /** A host's hardware and settings, by label. */
    static Map<String, String> settings(HostDescription host) {
        JsonNode machine = host.inspection().path("machine");
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put("host", host.hostname() + ", " + host.address());
        rows.put("version", host.version());
        rows.put("kernel", host.environment().kernel());
        rows.put("CPUs", host.environment().cores() + " x " + host.environment().cpu());
        rows.put(
                "--cpus",
                host.trafficCpus().isEmpty()
                        ? "any"
                        : host.trafficCpus().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(",")));
        rows.put("NUMA nodes", machine.path("numaNodes").asText());
        rows.put("isolated CPUs", join(machine.path("isolated"), "none"));
        rows.put("governor", host.environment().governor());
        rows.put("free huge pages", machine.path("freeHugePages").asText());
        machine.path("sysctls")
                .properties()
                .forEach(sysctl -> rows.put(sysctl.getKey(), sysctl.getValue().asText()));
        List<JsonNode> nics = host.nics();
        for (int i = 0; i < nics.size(); i++) {
            addNic(nics.size() == 1 ? "NIC" : "NIC " + (i + 1), nics.get(i), rows);
        }
        DaemonState daemon = host.installed();
        rows.put(
                "installed weaved",
                daemon == null
                        ? "not running"
                        : "datapath %s, MTU %d, %s"
                                .formatted(
                                        daemon.datapath(),
                                        daemon.mtu(),
                                        daemon.password() ? "with a password" : "no password"));
        if (daemon != null) {
            for (String line : List.of("Queues", "Threads", "Idle", "SocketBuffers", "Offloads")) {
                rows.put("weaved " + line, daemon.setting(line));
            }
        }
        return rows;
    }

    private static void addNic(String label, JsonNode nic, Map<String, String> rows) {
        long megabits = nic.path("megabits").asLong();
        String driver = nic.path("driver").asText();
        rows.put(
                label,
                "%s, %s%s"
                        .formatted(
                                nic.path("name").asText(),
                                driver.isEmpty() ? "driver unknown" : driver,
                                megabits > 0 ? ", " + megabits + " Mbit/s" : ""));
        rows.put(label + " MTU", nic.path("mtu").asText());
        rows.put(label + " queues", size(nic.path("queues")));
        rows.put(label + " RX ring", size(nic.path("rxRing")));
        rows.put(label + " UDP hash", nic.path("rssFields").path("udp4").asText("unknown"));
        rows.put(label + " GSO limit", nic.path("gsoMax").asText());
        rows.put(label + " zero copy", nic.path("zeroCopy").asText());
        List<String> off = new ArrayList<>();
        nic.path("offloads").properties().stream()
                .filter(feature -> feature.getValue().asText().startsWith("off"))
                .forEach(feature -> off.add(feature.getKey()));
        rows.put(label + " offloads off", off.isEmpty() ? "none" : String.join(", ", off));
        List<String> cpus =
                nic.path("interrupts")
                        .valueStream()
                        .map(irq -> join(irq.path("cpus"), "?"))
                        .toList();
        rows.put(label + " IRQ CPUs", cpus.isEmpty() ? "unknown" : String.join(" ", cpus));
    }

    private static String size(JsonNode size) {
        int current = size.path("current").asInt();
        int max = size.path("max").asInt();
        return current == 0 ? "unknown" : current + (max > 0 ? " of " + max : "");
    }

    private static String join(JsonNode array, String otherwise) {
        return array.isEmpty()
                ? otherwise
                : array.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }
}
