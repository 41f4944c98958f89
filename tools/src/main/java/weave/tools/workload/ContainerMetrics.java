package weave.tools.workload;

import java.util.List;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;
import weave.tools.workload.namespace.Traffic;

/**
 * What containers send and receive. It takes a look into each, so these series have a page of their
 * own, which costs nothing while nobody asks for it.
 */
public final class ContainerMetrics implements MetricGroup {
    /** Where they are served. */
    public static final String PATH = "/metrics/containers";

    private static final String[] WHOSE = {"container", "interface"};
    private static final Series INFO =
            Series.gauge(
                    "weave_container_info",
                    "Always 1; the labels give the container's addresses.",
                    "container",
                    "interface",
                    "address");
    private static final Series RECEIVED_BYTES =
            Series.counter(
                    "weave_container_received_bytes_total",
                    "Bytes received on the container's overlay interface.",
                    WHOSE);
    private static final Series RECEIVED_PACKETS =
            Series.counter(
                    "weave_container_received_packets_total",
                    "Packets received on the container's overlay interface; a GSO frame counts as"
                            + " one.",
                    WHOSE);
    private static final Series SENT_BYTES =
            Series.counter(
                    "weave_container_sent_bytes_total",
                    "Bytes sent on the container's overlay interface.",
                    WHOSE);
    private static final Series SENT_PACKETS =
            Series.counter(
                    "weave_container_sent_packets_total",
                    "Packets sent on the container's overlay interface; a GSO frame counts as one.",
                    WHOSE);

    private final Supplier<List<LocalInterfaces.Entry>> containers;

    /**
     * @param containers all of this moment; may block
     */
    public ContainerMetrics(Supplier<List<LocalInterfaces.Entry>> containers) {
        this.containers = containers;
    }

    @Override
    public String title() {
        return "Containers";
    }

    /** Unlike others it may block. */
    @Override
    public void collect(Samples samples) {
        for (LocalInterfaces.Entry entry : containers.get()) {
            String name = entry.owner();
            String link = entry.name();
            entry.addresses().forEach(cidr -> samples.add(INFO, 1, name, link, cidr.addressText()));
            Traffic traffic = entry.traffic();
            samples.add(RECEIVED_BYTES, traffic.bytesReceived(), name, link);
            samples.add(RECEIVED_PACKETS, traffic.packetsReceived(), name, link);
            samples.add(SENT_BYTES, traffic.bytesSent(), name, link);
            samples.add(SENT_PACKETS, traffic.packetsSent(), name, link);
        }
    }
}
