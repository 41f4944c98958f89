package weave.tools.docker.plugin;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.kernel.link.Links;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.report.Report;
import weave.tools.docker.DockerMonitor;
import weave.tools.support.HostException;
import weave.tools.support.http.HttpServer;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.registry.EndpointListener;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Serves Docker's network and IPAM drivers. A starting dockerd calls them before it serves its API,
 * so this service must start without that API.
 */
public final class PluginService implements Service {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(5);

    private final PluginSettings settings;
    private final String dockerBridge;
    private final NettyControlLoop loop;
    private final Optional<DockerMonitor> monitor;
    private final AddressPool pool;
    private final Optional<IpamDriver> ipam;
    private final NetworkDriver driver;
    private final Optional<PluginReconciler> reconciler;
    private final List<HttpServer> servers = new ArrayList<>();

    /**
     * @param monitor empty if {@code --docker-api} is off
     */
    public PluginService(
            PluginSettings settings,
            LocalSwitch target,
            String dockerBridge,
            StateStore store,
            NettyControlLoop loop,
            Optional<DockerMonitor> monitor,
            AddressPool pool,
            WorkloadRegistry registry,
            EndpointListener listener) {
        this.settings = settings;
        this.dockerBridge = dockerBridge;
        this.loop = loop;
        this.monitor = monitor;
        this.pool = pool;
        HostEnds host = new HostEnds(target.bridge(), target.ports());
        RecentRequests requests = new RecentRequests(System::nanoTime);
        NetworkOptions options =
                new NetworkOptions(
                        store,
                        Optional.of(settings.hasMulticast()).filter(_ -> settings.isManaged()));
        Optional<DockerNetworks> networks = monitor.map(one -> new DockerNetworks(one.client()));
        // Without a range of its own, the host leaves addresses to Docker.
        this.ipam =
                settings.meshSocket()
                        .filter(_ -> pool.range().isPresent())
                        .map(PluginSettings::driver)
                        .map(name -> new IpamDriver(name, pool, networks, requests));
        Consumer<Endpoint> identifier =
                monitor.isPresent() ? new EndpointIdentifier(monitor.get(), registry) : _ -> {};
        this.driver =
                new NetworkDriver(
                        host,
                        target.mtu(),
                        options,
                        ipam,
                        requests,
                        registry,
                        listener,
                        identifier);
        this.reconciler =
                monitor.map(one ->
                        new PluginReconciler(
                                one.client(),
                                pool,
                                options,
                                new StaleResources(
                                        networks.orElseThrow(),
                                        pool,
                                        target.host(),
                                        host,
                                        requests),
                                meshDriver(target.mtu().getAsInt())));
    }

    private Optional<PluginReconciler.MeshDriver> meshDriver(int mtu) {
        return settings.meshSocket()
                .filter(_ -> !settings.isManaged())
                .map(path ->
                        new PluginReconciler.MeshDriver(
                                PluginSettings.driver(path), ipam, DiscoveryFile.of(path), mtu));
    }

    @Override
    public String name() {
        return "plugin";
    }

    @Override
    public boolean canRetryBegin() {
        return true;
    }

    @Override
    public void begin(Scheduler scheduler) {
        if (servers.isEmpty()) {
            settings.meshSocket().ifPresent(path -> listen(path, Scope.LOCAL, ipam));
            settings.socket().ifPresent(path -> listen(path, Scope.GLOBAL, Optional.empty()));
        }
        reconciler.ifPresent(one -> {
            one.start(scheduler);
            monitor.orElseThrow().subscribe(one);
        });
    }

    private void listen(Path path, Scope scope, Optional<IpamDriver> addresses) {
        try {
            servers.add(
                    DriverSocket.listen(loop.eventLoop(), path, driver.calls(scope), addresses));
        } catch (IOException refused) {
            throw new HostException("--plugin: " + refused.getMessage(), refused);
        }
        LOG.log(Level.INFO, "Docker plugin listening on " + path);
    }

    /**
     * With Docker running, {@code docker run --network=weave} must work as soon as {@code systemctl
     * start} returns. At boot Docker has no bridge yet, and a request would only wait on its
     * socket, because Docker starts after this daemon.
     */
    @Override
    public void awaitReady() {
        try {
            if (reconciler.isPresent()
                    && !settings.isManaged()
                    && Links.isThere(dockerBridge)
                    && !reconciler.get().awaitFirstAttempt(READY_TIMEOUT)) {
                LOG.log(Level.INFO, "Docker has not created the network yet; continuing");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Report addTo(Report report) {
        return report.with(
                new PluginReport(
                        new PluginReport.Config(
                                settings.socket().map(Path::toString).orElse(""),
                                settings.meshSocket().map(Path::toString).orElse(""),
                                !settings.isManaged(),
                                settings.isManaged(),
                                settings.hasMulticast(),
                                pool.defaultSubnet().map(Cidr::toString).orElse("")),
                        settings.socket().map(PluginSettings::driver).orElse(""),
                        settings.meshSocket().map(PluginSettings::driver).orElse("")));
    }

    /** A network without its driver would only cause errors in Docker. */
    @Override
    public void retire() {
        try {
            if (reconciler.isPresent()) {
                reconciler.get().retire();
            }
        } catch (IOException refused) {
            LOG.log(Level.DEBUG, "cannot remove the network weave: {0}", refused.getMessage());
        }
    }

    @Override
    public Optional<String> trouble() {
        return reconciler.flatMap(PluginReconciler::trouble);
    }

    @Override
    public List<Finding> findings() {
        return reconciler.flatMap(PluginReconciler::familyMismatch).stream().toList();
    }

    /** Leaves the containers attached. */
    @Override
    public void close() {
        reconciler.ifPresent(PluginReconciler::close);
        servers.forEach(HttpServer::close);
    }
}
