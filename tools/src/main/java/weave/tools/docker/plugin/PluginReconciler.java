package weave.tools.docker.plugin;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.gossip.ipam.Cidr;
import weave.linux.LinuxException;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.docker.DockerClient;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.registry.ContainerRuntime;

/**
 * Brings Docker and the drivers back in step whenever the registry has compared itself with Docker:
 * creates the {@code weave} network, releases stale resources and repairs stopped containers. It is
 * a task of its own, because starting containers takes long.
 */
final class PluginReconciler implements ContainerRuntime.Listener, AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final DockerNetworks networks;
    private final AddressPool pool;
    private final NetworkOptions options;
    private final StaleResources stale;
    private final Optional<MeshDriver> mesh;
    private final Optional<StoppedContainers> stopped;
    private final Task task = new Task("docker plugin", this::run).backoff(RETRY, RETRY);
    private final AtomicBoolean isRestartDue = new AtomicBoolean();
    private final CountDownLatch firstAttempt = new CountDownLatch(1);

    /** The id of the network that stopped containers are known to refer to. */
    private String reconnectedTo = "";

    private volatile Optional<String> trouble = Optional.empty();
    private volatile Optional<Finding> familyMismatch = Optional.empty();

    /**
     * The driver whose networks each host creates for itself.
     *
     * @param ipam empty if this host allocates no addresses; it then has no default network
     */
    record MeshDriver(
            String name, Optional<IpamDriver> ipam, Optional<DiscoveryFile> file, int mtu) {}

    /**
     * @param mesh empty in a swarm, which creates networks and restarts containers itself
     */
    PluginReconciler(
            DockerClient docker,
            AddressPool pool,
            NetworkOptions options,
            StaleResources stale,
            Optional<MeshDriver> mesh) {
        this.networks = new DockerNetworks(docker);
        this.pool = pool;
        this.options = options;
        this.stale = stale;
        this.mesh = mesh;
        this.stopped = mesh.map(driver -> new StoppedContainers(docker, driver.name()));
    }

    void start(Scheduler scheduler) {
        scheduler.start(task);
    }

    @Override
    public void reconciled(boolean isFull) {
        isRestartDue.compareAndSet(false, isFull);
        task.trigger();
    }

    /** Waits until the default network exists or has been refused; false after the timeout. */
    boolean awaitFirstAttempt(Duration timeout) throws InterruptedException {
        return firstAttempt.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Why the default network or a network's reserved address is unavailable. */
    Optional<String> trouble() {
        return trouble;
    }

    /** Present if the default network's address families are not the configured ones. */
    Optional<Finding> familyMismatch() {
        return familyMismatch;
    }

    private void run() {
        try {
            if (!reconcile()) {
                task.retryLater();
            }
        } catch (IOException | AttachException | LinuxException refused) {
            // The monitor's next comparison, or its reconnection, is the retry.
            LOG.log(Level.DEBUG, "cannot reconcile with Docker: {0}", refused.getMessage());
        } finally {
            firstAttempt.countDown();
        }
    }

    private boolean reconcile() throws IOException {
        List<DockerNetwork> listed = networks.list();
        listed.stream()
                .filter(network -> network.isInternal() && isOfMeshDriver(network))
                .forEach(network -> options.markInternal(network.id()));
        Optional<String> problem = Optional.empty();
        if (mesh.isPresent() && mesh.get().ipam().isPresent()) {
            problem = ensureDefaultNetwork(listed, mesh.get());
            firstAttempt.countDown();
            Optional<String> refusal = mesh.get().ipam().get().restoreExclusions(listed);
            problem = problem.or(() -> refusal);
        }
        if (!problem.equals(trouble)) {
            problem.ifPresent(message -> LOG.log(Level.WARNING, message));
            trouble = problem;
        }
        boolean isComplete = !stale.release();
        if (stopped.isPresent() && isRestartDue.getAndSet(false)) {
            boolean isIncomplete = true;
            try {
                isIncomplete = stopped.get().restart();
            } finally {
                isRestartDue.compareAndSet(false, isIncomplete);
            }
        }
        return isComplete;
    }

    private boolean isOfMeshDriver(DockerNetwork network) {
        return mesh.isPresent() && network.driver().equals(mesh.get().name());
    }

    /** Returns the reason if the network is unavailable. */
    private Optional<String> ensureDefaultNetwork(List<DockerNetwork> listed, MeshDriver driver)
            throws IOException {
        Optional<DockerNetwork> present =
                listed.stream().filter(n -> n.name().equals(DockerNetworks.DEFAULT)).findFirst();
        if (present.isPresent() && !present.get().driver().equals(driver.name())) {
            return Optional.of(
                    "Docker's network weave has the driver %s, not %s: run docker network rm weave"
                            .formatted(present.get().driver(), driver.name()));
        }
        List<Cidr> subnets = driver.ipam().orElseThrow().defaultSubnets(driver.mtu());
        familyMismatch = present.flatMap(network -> compareFamilies(network, subnets));
        String id;
        try {
            id =
                    present.isPresent()
                            ? present.get().id()
                            : networks.createDefault(driver.name(), subnets, pool.ipv6().isOnly());
        } catch (IOException refused) {
            return Optional.of("cannot create the network weave: " + refused.getMessage());
        }
        if (!id.equals(reconnectedTo)) {
            driver.file().ifPresent(DiscoveryFile::write);
            stopped.orElseThrow().reconnect(id);
            reconnectedTo = id;
        }
        return Optional.empty();
    }

    /** Docker cannot change a network, and before version 28 it ignores the request for no IPv4. */
    private Optional<Finding> compareFamilies(DockerNetwork network, List<Cidr> wanted) {
        boolean wantsIpv6 = !wanted.stream().allMatch(Cidr::isIpv4);
        boolean wantsIpv4 = !wantsIpv6 || !pool.ipv6().isOnly();
        if (network.hasIpv4() == wantsIpv4 && network.hasIpv6() == wantsIpv6) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.warn(
                        Reasons.DOCKER_NETWORK_FAMILIES,
                        network.name(),
                        "Docker's network %s is %s, but weaved is configured as %s"
                                .formatted(
                                        network.name(),
                                        families(network.hasIpv4(), network.hasIpv6()),
                                        families(wantsIpv4, wantsIpv6)),
                        "stop its containers and run docker network rm "
                                + network.name()
                                + (wantsIpv4 ? "" : "; IPv6-only needs Docker 28 or later")));
    }

    private static String families(boolean hasIpv4, boolean hasIpv6) {
        if (hasIpv4 && hasIpv6) {
            return "dual-stack";
        }
        return hasIpv4 ? "IPv4-only" : "IPv6-only";
    }

    /** Stops reconciling, and removes the default network if it is unused. */
    void retire() throws IOException {
        task.cancel();
        if (mesh.isEmpty() || !task.close(RETRY)) {
            return;
        }
        String name = mesh.get().name();
        networks.removeDefaultIfUnused(name);
        if (networks.list().stream()
                .noneMatch(n -> n.driver().equals(name) || n.ipamDriver().equals(name))) {
            mesh.get().file().ifPresent(DiscoveryFile::remove);
        }
    }

    /** Waits briefly, so that a container that is being repaired gets its name back. */
    @Override
    public void close() {
        task.close(STOP_TIMEOUT);
    }
}
