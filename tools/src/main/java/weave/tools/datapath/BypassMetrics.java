package weave.tools.datapath;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import weave.kernel.endpoint.maps.PathTraffic;
import weave.kernel.vxlan.device.BypassMode;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The mode of the bridge bypass, and the traffic on each path. */
public final class BypassMetrics implements MetricGroup {
    private static final Series MODE =
            Series.gauge(
                    "weave_bypass_mode",
                    "1 for the current mode of the bridge bypass: off, all or per_connection.",
                    "mode");
    private static final Series RECEIVED =
            Series.counter(
                    "weave_bypass_received_bytes_total",
                    "Bytes that local containers received, by path: direct or bridge. Counted only"
                            + " while the endpoint programs are attached.",
                    "path");
    private static final Series TRANSLATED =
            Series.counter(
                    "weave_service_translated_bytes_total",
                    "Bytes that local containers received on service connections that"
                            + " weaved, rather than kube-proxy, translates.");

    private final Supplier<BypassMode> mode;
    private final Supplier<PathTraffic> traffic;

    public BypassMetrics(Supplier<BypassMode> mode, Supplier<PathTraffic> traffic) {
        this.mode = mode;
        this.traffic = traffic;
    }

    @Override
    public String title() {
        return "Bridge bypass";
    }

    @Override
    public void collect(Samples samples) {
        BypassMode now = mode.get();
        BypassMode current = now.isPerConnection() ? BypassMode.PER_CONNECTION : now;
        for (BypassMode each : List.of(BypassMode.OFF, BypassMode.ALL, BypassMode.PER_CONNECTION)) {
            samples.add(MODE, each == current ? 1 : 0, each.name().toLowerCase(Locale.ROOT));
        }
        PathTraffic bytes = traffic.get();
        samples.add(RECEIVED, bytes.directBytes(), "direct");
        samples.add(RECEIVED, bytes.bridgedBytes(), "bridge");
        samples.add(TRANSLATED, bytes.translatedBytes());
    }
}
