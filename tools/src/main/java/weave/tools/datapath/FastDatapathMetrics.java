package weave.tools.datapath;

import java.util.function.Supplier;
import weave.core.fastdp.KernelDatapathStatus;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** What the kernel carries without user space. */
public final class FastDatapathMetrics implements MetricGroup {
    private static final Series FLOWS =
            Series.gauge("weave_flows", "Flows or MAC entries in the kernel datapath.");
    private static final Series TROUBLES =
            Series.gauge(
                    "weave_fastdp_refusals",
                    "Problems that the kernel datapath currently reports. Each"
                            + " operation that the kernel refuses, and each kind of packet loss,"
                            + " counts as one.");

    private final Supplier<KernelDatapathStatus> kernel;

    public FastDatapathMetrics(Supplier<KernelDatapathStatus> kernel) {
        this.kernel = kernel;
    }

    @Override
    public String title() {
        return "Fast datapath";
    }

    @Override
    public void collect(Samples samples) {
        KernelDatapathStatus status = kernel.get();
        samples.add(FLOWS, status.flows());
        samples.add(TROUBLES, status.troubles().size());
    }
}
