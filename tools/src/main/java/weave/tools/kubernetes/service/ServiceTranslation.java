package weave.tools.kubernetes.service;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import weave.kernel.endpoint.maps.Frontend;
import weave.tools.daemon.Service;
import weave.tools.daemon.report.Report;
import weave.tools.datapath.EndpointService;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.kubernetes.cluster.ClusterService;
import weave.tools.kubernetes.cluster.ClusterServices;
import weave.tools.kubernetes.service.FrontendTable.Conditions;
import weave.tools.kubernetes.service.FrontendTable.Content;
import weave.tools.kubernetes.setup.KubernetesSettings;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadListener;
import weave.tools.workload.registry.WorkloadRegistry;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Keeps the endpoint programs' table of services current. Whenever that table might differ from
 * kube-proxy's, new connections are left to kube-proxy, and translated ones continue.
 *
 * <pre>
 *   ClusterServices ───────────────────┐
 *   registry ─▶ OverlayBindings ───────┼─▶ FrontendTable ─▶ TranslationDatapath
 *   own node, addresses, netfilter ────┘
 * </pre>
 */
public final class ServiceTranslation implements Service {
    public static final String NAME = "service-translation";

    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** How long the start waits for the services; the mesh connects only afterwards. */
    private static final Duration FIRST_LIST_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration COALESCE_INTERVAL = Duration.ofMillis(20);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration COUNT_PAUSE = Duration.ofSeconds(1);

    private final HostState host;
    private final boolean isEnabled;
    private final ClusterServices services;
    private final WorkloadRegistry registry;
    private final TranslationDatapath datapath;
    private final FrontendTable table = new FrontendTable();
    private final CountDownLatch firstResponse = new CountDownLatch(1);

    private final Runnable servicesListener = this::servicesChanged;
    private final Task writer = halfCpu("service table", this::write, COALESCE_INTERVAL);

    /** Indexing a large mesh takes longer than an endpoint change may wait. */
    private final Task indexer =
            halfCpu("service backends", this::indexBindings, COALESCE_INTERVAL);

    private final Task counter =
            halfCpu("translated connections", this::countConnections, COUNT_PAUSE);

    private volatile Optional<BackendSelector> selector = Optional.empty();
    private volatile OverlayBindings bindings = OverlayBindings.NONE;
    private volatile Status status = new Status(Optional.of("starting"), Content.EMPTY);
    private volatile Optional<String> writeError = Optional.empty();
    private volatile int connections = TranslationReport.NOT_COUNTED;
    private volatile boolean isStopping;
    private Runnable startCounting = () -> {};

    // Guarded by this.
    private HostAddresses addresses = HostAddresses.NONE;
    private HostSnapshot addressSource;
    private long retryNanos;
    private OverlayBindings writtenBindings = OverlayBindings.NONE;

    /** What the kernel has; {@code null} if that is unknown. */
    private List<Frontend> written;

    /**
     * The result of the last write.
     *
     * @param obstacle why nothing is translated; empty if translation is on
     */
    private record Status(Optional<String> obstacle, Content content) {}

    public ServiceTranslation(
            HostState host,
            KubernetesSettings settings,
            ClusterServices services,
            WorkloadRegistry registry,
            EndpointService programs) {
        this(
                host,
                settings.translatesServices(),
                services,
                registry,
                TranslationDatapath.of(programs));
    }

    /**
     * @param isEnabled false to list the services without translating new connections
     */
    ServiceTranslation(
            HostState host,
            boolean isEnabled,
            ClusterServices services,
            WorkloadRegistry registry,
            TranslationDatapath datapath) {
        this.host = host;
        this.isEnabled = isEnabled;
        this.services = services;
        this.registry = registry;
        this.datapath = datapath;
        services.addListener(servicesListener);
        if (isEnabled) {
            datapath.addListener(writer::trigger);
        }
        registry.addListener(
                new WorkloadListener() {
                    @Override
                    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
                        indexer.trigger();
                    }

                    @Override
                    public void remoteChanged() {
                        indexer.trigger();
                    }
                });
    }

    /** A task that pauses for at least as long as it has run. */
    private static Task halfCpu(String name, Task.Work work, Duration pause) {
        return new Task(name, work)
                .every(REFRESH_INTERVAL)
                .pause(pause, 1, REFRESH_INTERVAL)
                .backoff(RETRY_INTERVAL, RETRY_INTERVAL);
    }

    /** The watches that it runs. */
    public ClusterServices services() {
        return services;
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Returns when the frontends are written, so that the port programs may be replaced. */
    @Override
    public void begin(Scheduler scheduler) {
        startCounting = () -> scheduler.start(counter);
        services.start();
        host.onChange(writer::trigger);
        indexBindings();
        try {
            if (!firstResponse.await(FIRST_LIST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(Level.WARNING, "starting before the API server has listed the services");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        publish();
        scheduler.start(writer);
        scheduler.start(indexer);
    }

    /** An earlier count would miss the predecessor's connections, which are not adopted yet. */
    @Override
    public void awaitReady() {
        startCounting.run();
    }

    /** Reports which node this host is; empty if it matches none. */
    public void nodeChanged(Optional<BackendSelector> node) {
        if (!node.equals(selector)) {
            selector = node;
            writer.trigger();
        }
    }

    private void servicesChanged() {
        if (services.isFailing() || services.trouble().isEmpty()) {
            firstResponse.countDown();
        }
        writer.trigger();
    }

    private void indexBindings() {
        WorkloadSnapshot workloads = registry.snapshot();
        OverlayBindings current = OverlayBindings.of(workloads.local(), workloads.gossiped());
        if (!current.equals(bindings)) {
            bindings = current;
            writer.trigger();
        }
    }

    private Optional<String> obstacle() {
        if (!isEnabled) {
            return Optional.of("--service-translation=false");
        }
        if (isStopping) {
            return Optional.of("the daemon is stopping");
        }
        return datapath.obstacle()
                .or(() -> services.trouble().map(why -> "cannot watch services: " + why));
    }

    private void write() {
        writer.triggerAfter(publish());
    }

    private synchronized Duration publish() {
        long untilRetry = retryNanos - System.nanoTime();
        if (writeError.isPresent() && untilRetry > 0) {
            return Duration.ofNanos(untilRetry);
        }
        Content content = status.content();
        try {
            refreshAddresses();
            Optional<String> obstacle = obstacle();
            List<ClusterService> known = services.isSynced() ? services.list() : List.of();
            var conditions = new Conditions(obstacle.isEmpty(), selector, bindings, addresses);
            content = table.update(known, conditions);
            if (!conditions.bindings().equals(writtenBindings)) {
                datapath.writeMacs(conditions.bindings().macs());
                writtenBindings = conditions.bindings();
            }
            if (!content.frontends().equals(written)) {
                datapath.write(content.frontends());
                written = content.frontends();
            }
            writeError = Optional.empty();
            setStatus(new Status(obstacle, content));
            return REFRESH_INTERVAL;
        } catch (RuntimeException failure) {
            writeFailed(failure, content);
            return RETRY_INTERVAL;
        }
    }

    private void refreshAddresses() {
        HostSnapshot now = host.snapshot();
        if (!now.equals(addressSource)) {
            addresses = HostAddresses.of(now);
            addressSource = now;
        }
    }

    /** Replaces the kernel's stale table with a smaller one that translates nothing. */
    private void writeFailed(RuntimeException failure, Content wanted) {
        String error = "cannot update the service table: " + failure.getMessage();
        LOG.log(Level.DEBUG, error, failure);
        written = null;
        retryNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();
        List<Frontend> bare =
                wanted.frontends().stream()
                        .map(one ->
                                FrontendTable.untranslated(
                                        one.address(), one.protocol(), one.port()))
                        .toList();
        if (!tryWrite(bare) && !tryWrite(List.of())) {
            error += "; stale backends may be in use";
        }
        writeError = Optional.of(error);
        setStatus(new Status(writeError, new Content(bare, wanted.services(), 0)));
    }

    private boolean tryWrite(List<Frontend> frontends) {
        try {
            datapath.write(frontends);
            return true;
        } catch (RuntimeException failure) {
            LOG.log(Level.DEBUG, "cannot withdraw the service table", failure);
            return false;
        }
    }

    private void setStatus(Status now) {
        if (!now.obstacle().equals(status.obstacle()) && !isStopping) {
            LOG.log(
                    writeError.isPresent() ? Level.WARNING : Level.INFO,
                    "service translation is "
                            + now.obstacle().map(why -> "off: " + why).orElse("on"));
            counter.trigger();
        }
        status = now;
    }

    private void countConnections() {
        try {
            connections = datapath.translatedConnections();
        } catch (RuntimeException failure) {
            connections = TranslationReport.NOT_COUNTED;
            throw failure;
        }
        if (status.obstacle().isPresent() && connections > 0) {
            counter.triggerAfter(COUNT_PAUSE);
        }
    }

    /** The current status with the last count of connections. Does not block. */
    TranslationReport report() {
        Status now = status;
        return new TranslationReport(
                now.obstacle().isEmpty(),
                now.obstacle().orElse(""),
                now.content().services(),
                now.content().translated(),
                connections);
    }

    /** Also starts a count, for the next reader. */
    @Override
    public Report addTo(Report report) {
        counter.trigger();
        return report.with(report());
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(new TranslationMetrics(this::report));
    }

    /** The other obstacles are no faults of this service, and kube-proxy serves meanwhile. */
    @Override
    public Optional<String> trouble() {
        return writeError;
    }

    /**
     * Leaves new connections to kube-proxy, because the table goes stale without a daemon. Must be
     * called while the datapath is still open; later calls do nothing.
     */
    @Override
    public void close() {
        if (isStopping) {
            return;
        }
        isStopping = true;
        counter.close(RETRY_INTERVAL);
        indexer.close(RETRY_INTERVAL);
        writer.close(RETRY_INTERVAL);
        if (status.obstacle().isEmpty()) {
            publish();
        }
        services.removeListener(servicesListener);
    }
}
