package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.daemon.report.Report;
import weave.tools.host.Distribution;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Threads;
import weave.tools.workload.Exposures;
import weave.tools.workload.HostReport;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Serves the CNI and netavark plugins. It is disabled until {@code --setup-cni}, {@code weave
 * setup-cni} or the first call of a plugin enables it, which is saved in the state.
 */
public final class CniService implements Service {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final String KEY = "cni";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final LocalSwitch target;
    private final PortReconciler ports;
    private final StateStore store;
    private final Exposures exposures;
    private final boolean isKubernetesNode;
    private final boolean hasLimits;
    private final AddressPool pool;
    private final WorkloadRegistry registry;
    private final Supplier<Optional<DnsListener>> dns;
    private final AnnotationCheck annotations;
    private final Optional<CniInstaller> installer;
    private final CompletableFuture<?> mayInstall;
    private final Thread starter = Threads.unstarted("weaved-cni-start", this::startWhenWanted);
    private volatile Optional<CniServer> server = Optional.empty();
    private volatile Scheduler scheduler;
    private volatile boolean isClosed;
    private volatile String trouble;

    /**
     * @param files to install; empty if that is left to {@code weave setup-cni}
     * @param mayInstall completes when the address families of containers are known
     * @param dns empty while our DNS server is not listening
     */
    public CniService(
            Optional<AnnotationLimits> limits,
            Optional<CniFiles> files,
            CompletableFuture<?> mayInstall,
            boolean isKubernetesNode,
            LocalSwitch target,
            PortReconciler ports,
            StateStore store,
            Exposures exposures,
            AddressPool pool,
            WorkloadRegistry registry,
            Supplier<Optional<DnsListener>> dns) {
        this.hasLimits = limits.isPresent();
        this.isKubernetesNode = isKubernetesNode;
        this.target = target;
        this.ports = ports;
        this.store = store;
        this.exposures = exposures;
        this.pool = pool;
        this.registry = registry;
        this.dns = dns;
        this.mayInstall = mayInstall;
        this.annotations = new AnnotationCheck(limits);
        this.installer =
                files.map(all ->
                        new CniInstaller(
                                all,
                                () -> Distribution.program("weave-cni"),
                                () -> target.firewall().replacesIptables()));
    }

    /** Rewrites a message for users: each attachment's ident becomes its container's name. */
    public static UnaryOperator<String> displayNames(WorkloadRegistry registry) {
        return text ->
                Attachment.replaceIdents(
                        text,
                        attachment ->
                                registry.snapshot()
                                        .local(attachment.ident())
                                        .map(CniService::displayName)
                                        .orElse(attachment.containerId()));
    }

    /** The names of the local CNI and netavark containers, by their MACs. */
    public static Map<Long, String> namesByMac(WorkloadRegistry registry) {
        Map<Long, String> names = new HashMap<>();
        for (Workload workload : attachments(registry)) {
            workload.interfaces().forEach(one -> names.put(one.mac(), displayName(workload)));
        }
        return names;
    }

    private static List<Workload> attachments(WorkloadRegistry registry) {
        return registry.snapshot().local().stream()
                .filter(workload -> Attachment.ofIdent(workload.id()).isPresent())
                .toList();
    }

    /** The whole container id if the runtime passed no name. */
    private static String displayName(Workload workload) {
        return workload.name().isEmpty() ? workload.containerId() : workload.displayName();
    }

    /** Whether the runtime has requested the MTU of the interface with this port. */
    public static boolean hasOwnMtu(String bridge, String port) {
        return AttachmentFiles.hasOwnMtu(CniServer.ATTACHMENTS.resolve(bridge), port);
    }

    @Override
    public String name() {
        return "cni";
    }

    @Override
    public void begin(Scheduler scheduler) {
        this.scheduler = scheduler;
        if (!startIfWanted()) {
            starter.start();
        }
    }

    /**
     * Waits for the first plugin, and retries failures such as a folder that is not writable. It
     * polls only then, or if the plugins' folder cannot be watched.
     */
    private void startWhenWanted() {
        long beginNanos = System.nanoTime();
        long intervalNanos = POLL_INTERVAL.toNanos();
        try {
            do {
                CniServer.watchFolderUntil(this::isWanted);
                // All daemons of a host wake together; each has its own phase, so one is first.
                long phaseNanos = (System.nanoTime() - beginNanos) % intervalNanos;
                Thread.sleep(Duration.ofNanos(intervalNanos - phaseNanos));
            } while (!startIfWanted());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Synchronized, so that it sees the server whose socket has just appeared. */
    private synchronized boolean isWanted() {
        return server.isPresent()
                || installer.isPresent()
                || store.get(KEY).isPresent()
                || CniServer.isRequested(target.bridge());
    }

    /** Returns whether the service is running and enabled in the state. */
    private boolean startIfWanted() {
        if (!isWanted()) {
            return false;
        }
        try {
            start();
            return true;
        } catch (IOException failed) {
            if (trouble == null) {
                LOG.log(Level.ERROR, "cannot start CNI, retrying: " + failed.getMessage());
            }
            trouble = failed.getMessage();
            return false;
        }
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("POST", "/cni", this::enable);
    }

    private CompletableFuture<Response> enable(Request request) {
        request.expect();
        return CompletableFuture.supplyAsync(this::enable, Threads.perJob("weaved-cni-start"));
    }

    private Response enable() {
        try {
            start();
            return Response.text(Response.OK, CniServer.SOCKET + "\n");
        } catch (IOException failed) {
            return Response.refusal(Response.INTERNAL_SERVER_ERROR, failed.getMessage());
        }
    }

    private synchronized void start() throws IOException {
        if (isClosed) {
            return;
        }
        if (server.isEmpty()) {
            server =
                    Optional.of(
                            new CniServer(
                                    scheduler,
                                    target,
                                    ports,
                                    pool,
                                    registry,
                                    exposures,
                                    annotations,
                                    dns));
            LOG.log(Level.INFO, "Listening for CNI and netavark plugins at " + CniServer.SOCKET);
            var _ = mayInstall.thenRun(this::install);
        }
        if (store.get(KEY).isEmpty()) {
            store.put(KEY, new byte[] {1});
        }
        trouble = null;
    }

    private synchronized void install() {
        if (!isClosed) {
            installer.ifPresent(one -> one.start(scheduler));
        }
    }

    @Override
    public Report addTo(Report report) {
        List<String> names =
                attachments(registry).stream().map(CniService::displayName).sorted().toList();
        return report.with(report.section(HostReport.class).orElseThrow().with(names));
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        boolean hasPods = isKubernetesNode || annotations.hasSeenAnnotations();
        if (hasPods && !hasLimits) {
            findings.add(
                    Finding.warn(
                            Reasons.ADDRESS_ANNOTATIONS_UNLIMITED,
                            AnnotationLimits.FLAG,
                            "any pod can take any address by annotation, also outside the range",
                            "add "
                                    + AnnotationLimits.FLAG
                                    + "=range to the DaemonSet's EXTRA_ARGS, or to weaved.conf"));
        }
        target.firewall()
                .publishedPorts()
                .failure()
                .map(reason ->
                        Finding.warn(
                                Reasons.PUBLISHED_PORTS_FAILING,
                                "iptables",
                                "cannot update the rules for Podman's published ports: " + reason,
                                "check that iptables works on this host; the daemon retries"))
                .ifPresent(findings::add);
        installer.map(CniInstaller::findings).ifPresent(findings::addAll);
        return findings;
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        starter.interrupt();
        installer.ifPresent(CniInstaller::close);
        server.ifPresent(CniServer::close);
    }
}
