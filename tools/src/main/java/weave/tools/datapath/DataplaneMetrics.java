package weave.tools.datapath;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import weave.core.dataplane.DataplaneStatus;
import weave.core.engine.DataplaneCounter;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** Frames and datagrams, and why some were dropped. */
public final class DataplaneMetrics implements MetricGroup {
    private static final String PREFIX = "weave_dataplane_";

    private static final Map<DataplaneCounter, Series> COUNTERS = counters();
    private static final Series DROPS =
            Series.counter(
                    PREFIX + "drops_total", "Frames and datagrams dropped, by reason.", "reason");
    private static final Series MACS =
            Series.gauge(PREFIX + "mac_addresses", "MAC addresses currently learned.");

    private final Supplier<DataplaneStatus> dataplane;

    public DataplaneMetrics(Supplier<DataplaneStatus> dataplane) {
        this.dataplane = dataplane;
    }

    private static Map<DataplaneCounter, Series> counters() {
        Map<DataplaneCounter, Series> counters = new EnumMap<>(DataplaneCounter.class);
        for (DataplaneCounter counter : DataplaneCounter.values()) {
            if (!counter.isDrop()) {
                String name = PREFIX + lower(counter) + "_total";
                counters.put(counter, Series.counter(name, sentence(counter.help())));
            }
        }
        return counters;
    }

    @Override
    public String title() {
        return "Dataplane";
    }

    /** The values of the label {@code reason}, with what they mean. */
    public static Map<String, String> dropReasons() {
        Map<String, String> reasons = new java.util.LinkedHashMap<>();
        for (DataplaneCounter counter : DataplaneCounter.values()) {
            if (counter.isDrop()) {
                reasons.put(lower(counter), counter.help());
            }
        }
        return reasons;
    }

    @Override
    public void collect(Samples samples) {
        DataplaneStatus status = dataplane.get();
        status.counters()
                .forEach((counter, value) -> {
                    if (counter.isDrop()) {
                        samples.add(DROPS, value, lower(counter));
                    } else {
                        samples.add(COUNTERS.get(counter), value);
                    }
                });
        samples.add(MACS, status.macs().size());
    }

    private static String lower(DataplaneCounter counter) {
        return counter.name().toLowerCase(Locale.ROOT);
    }

    private static String sentence(String help) {
        return Character.toUpperCase(help.charAt(0)) + help.substring(1) + ".";
    }
}
