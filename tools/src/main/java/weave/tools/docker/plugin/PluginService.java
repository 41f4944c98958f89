package weave.tools.docker.plugin;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.kernel.link.Links;
import weave.tools.daemon.Service;
import weave.tools.daemon.report.Report;
import weave.tools.docker.DockerClient;
import weave.tools.host.HostException;
import weave.tools.host.LocalSwitch;
import weave.tools.support.http.HttpServer;
import weave.tools.workload.AddressPool;
import weave.tools.workload.ContainerListener;
import weave.tools.workload.HostEnds;
import weave.tools.workload.NameRegistry;

/**
 * Docker's networks. Docker waits for its drivers when it starts, and this daemon needs nothing of
 * Docker's to start: so it goes first.
 */
public final class PluginService implements Service {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(2);
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(5);

    private final LocalSwitch target;
    private final String dockerBridge;
    private final StateStore store;
    private final NettyControlLoop loop;
    private final PluginSettings settings;
    private final AddressPool pool;
    private final HostEnds host;
    private final Optional<Newcomers> newcomers;
    private final Optional<DockerNetworks> networks;
    private final Upkeep upkeep;
    private final List<HttpServer> servers = new ArrayList<>();
    private final Thread making = Thread.ofVirtual().name("weaved-network").unstarted(this::make);
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private volatile String trouble;

    /**
     * @param client empty if {@code --docker-api} is off
     * @param domain the DNS domain of containers
     */
    public PluginService(
            PluginSettings settings,
            LocalSwitch target,
            String dockerBridge,
            String domain,
            StateStore store,
            NettyControlLoop loop,
            Optional<DockerClient> client,
            AddressPool pool,
            NameRegistry names,
            ContainerListener listener) {
        this.settings = settings;
        this.target = target;
        this.dockerBridge = dockerBridge;
        this.store = store;
        this.loop = loop;
        this.pool = pool;
        this.host = new HostEnds(target.bridge(), target.ports());
        this.newcomers = client.map(docker -> new Newcomers(docker, pool, names, domain, listener));
        this.networks = client.map(DockerNetworks::new);
        this.upkeep = new Upkeep(host, pool, networks);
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
    public void begin() {
        Optional<Boolean> multicast =
                settings.isManaged() ? Optional.of(settings.hasMulticast()) : Optional.empty();
        NetworkOptions options = new NetworkOptions(store, multicast);
        if (servers.isEmpty()) {
            settings.meshSocket()
                    .ifPresent(path -> listen(path, Scope.LOCAL, options, addresses()));
            settings.socket().ifPresent(path -> listen(path, Scope.GLOBAL, options, null));
        }
        newcomers.ifPresent(all -> all.begin(target.bridge()));
        upkeep.begin();
        if (driver().isPresent() && subnet().isPresent()) {
            making.start();
        }
    }

    /**
     * With Docker running, {@code docker run --network=weave} must work as soon as {@code systemctl
     * start} returns. At boot Docker has no bridge yet, and a request would only wait on its
     * socket, because Docker starts after this daemon.
     */
    @Override
    public void awaitReady() {
        if (networks.isEmpty() || !making.isAlive() || !Links.isThere(dockerBridge)) {
            return;
        }
        try {
            if (!firstAttempt.await(READY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(Level.INFO, "Docker has not created the network yet; continuing");
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void listen(Path path, Scope scope, NetworkOptions options, IpamDriver addresses) {
        NetworkDriver driver = new NetworkDriver(scope, host, target.mtu(), options, newcomers);
        try {
            servers.add(DriverSocket.listen(loop.eventLoop(), path, driver, addresses));
        } catch (IOException refused) {
            throw new HostException("--plugin: " + refused.getMessage(), refused);
        }
        LOG.log(Level.INFO, "Docker is served at " + path);
    }

    private Optional<Cidr> subnet() {
        return pool.defaultSubnet();
    }

    /** Without a pool of its own, the host leaves addresses to Docker. */
    private IpamDriver addresses() {
        return pool.range().isPresent() ? new IpamDriver(pool) : null;
    }

    /** The driver whose networks each host makes; a swarm makes its own. */
    private Optional<String> driver() {
        return settings.isManaged()
                ? Optional.empty()
                : settings.meshSocket().map(PluginSettings::driver);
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
                                subnet().map(Cidr::toString).orElse("")),
                        settings.socket().map(PluginSettings::driver).orElse(""),
                        settings.meshSocket().map(PluginSettings::driver).orElse("")));
    }

    /** Makes the network of every host, as soon as there is a Docker to ask. */
    private void make() {
        try {
            while (networks.isPresent() && !isMade(networks.get())) {
                Thread.sleep(BETWEEN_TRIES);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isMade(DockerNetworks docker) {
        try {
            Optional<String> obstacle = docker.make(driver().orElseThrow(), subnet().orElseThrow());
            firstAttempt.countDown();
            obstacle.ifPresent(what -> LOG.log(Level.WARNING, what));
            trouble = obstacle.orElse(null);
            newcomers.orElseThrow().forgetEnded();
            docker.startGivenUp(driver().orElseThrow());
            return true;
        } catch (IOException notYet) {
            firstAttempt.countDown();
            LOG.log(Level.DEBUG, "no network of Docker yet: {0}", notYet.getMessage());
            return false;
        }
    }

    /** Docker would wait for its driver at the next start. */
    @Override
    public void retire() {
        try {
            if (networks.isPresent() && driver().isPresent()) {
                networks.get().removeIfUnused(driver().get());
            }
        } catch (IOException refused) {
            LOG.log(Level.DEBUG, "the network of Docker stays: {0}", refused.getMessage());
        }
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** Leaves the containers as they are. */
    @Override
    public void close() {
        making.interrupt();
        newcomers.ifPresent(Newcomers::close);
        upkeep.close();
        servers.forEach(HttpServer::close);
    }
}
