package weave.tools.cli.top;

import static weave.tools.cli.top.TopPage.line;
import static weave.tools.cli.top.TopPage.si;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.support.Plural;

/**
 * What containers send and receive, as the daemon's metrics have it.
 *
 * @param counters by container and interface, then by series
 * @param addresses by container and interface, with blanks between
 */
public record ContainerTraffic(
        Map<Interface, Map<String, Long>> counters, Map<Interface, String> addresses) {
    private static final Pattern SERIES =
            Pattern.compile("weave_container_(\\w+)\\{(.*)\\} (\\S+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final double BITS = 8;
    private static final String HEAD = "CONTAINER";

    /** One of a container's. */
    record Interface(String container, String name) {}

    /** What went through one, a second. */
    private record Rate(
            Interface of, double bitsOut, double packetsOut, double bitsIn, double packetsIn) {
        double bits() {
            return bitsOut + bitsIn;
        }
    }

    /** Finds them in a page of metrics. */
    public static ContainerTraffic of(String metrics) {
        ContainerTraffic all = new ContainerTraffic(new HashMap<>(), new HashMap<>());
        metrics.lines().map(SERIES::matcher).filter(Matcher::matches).forEach(all::take);
        return all;
    }

    private void take(Matcher series) {
        Map<String, String> labels = new HashMap<>();
        Matcher label = LABEL.matcher(series.group(2));
        while (label.find()) {
            labels.put(label.group(1), label.group(2));
        }
        Interface of =
                new Interface(
                        labels.getOrDefault("container", ""), labels.getOrDefault("interface", ""));
        if (series.group(1).equals("info")) {
            addresses.merge(of, labels.getOrDefault("address", ""), (all, one) -> all + " " + one);
        } else {
            counters.computeIfAbsent(of, _ -> new HashMap<>())
                    .put(series.group(1), (long) Double.parseDouble(series.group(3)));
        }
    }

    /**
     * A page of text, the busiest first.
     *
     * @param before the same, {@code seconds} ago
     */
    String page(ContainerTraffic before, double seconds) {
        List<Rate> rates = new ArrayList<>();
        counters.forEach((of, now) -> {
            // Who has just come had sent nothing before.
            Map<String, Long> then = before.counters.getOrDefault(of, Map.of());
            ToDoubleFunction<String> rate =
                    series ->
                            Math.max(
                                            0,
                                            now.getOrDefault(series, 0L)
                                                    - then.getOrDefault(series, 0L))
                                    / seconds;
            rates.add(
                    new Rate(
                            of,
                            rate.applyAsDouble("sent_bytes_total") * BITS,
                            rate.applyAsDouble("sent_packets_total"),
                            rate.applyAsDouble("received_bytes_total") * BITS,
                            rate.applyAsDouble("received_packets_total")));
        });
        rates.sort(
                Comparator.comparingDouble(Rate::bits)
                        .reversed()
                        .thenComparing(rate -> rate.of.container));
        int nameWidth = width(rates.stream().map(rate -> rate.of.container).toList(), HEAD);
        int addressWidth = width(List.copyOf(addresses.values()), "ADDRESS");
        String row = "%-" + nameWidth + "s  %-" + addressWidth + "s %11s %11s %11s %11s%n";
        StringBuilder page = new StringBuilder();
        page.append(
                line(
                        "%s, out %sbit/s, in %sbit/s%n%n",
                        Plural.count(rates.size(), "container"),
                        si(rates.stream().mapToDouble(Rate::bitsOut).sum()),
                        si(rates.stream().mapToDouble(Rate::bitsIn).sum())));
        page.append(line(row, HEAD, "ADDRESS", "OUT bit/s", "packets/s", "IN bit/s", "packets/s"));
        for (Rate rate : rates) {
            page.append(
                    line(
                            row,
                            rate.of.container,
                            addresses.getOrDefault(rate.of, ""),
                            si(rate.bitsOut),
                            si(rate.packetsOut),
                            si(rate.bitsIn),
                            si(rate.packetsIn)));
        }
        return page.toString();
    }

    private static int width(List<String> texts, String head) {
        return Math.max(head.length(), texts.stream().mapToInt(String::length).max().orElse(0));
    }
}
