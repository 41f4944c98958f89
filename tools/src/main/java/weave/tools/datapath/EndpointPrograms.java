package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import weave.core.policy.AddressPrefix;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.FlowBatch;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.PolicyEnforcer.Stage;
import weave.kernel.endpoint.maps.Frontend;
import weave.kernel.endpoint.maps.PathTraffic;
import weave.kernel.endpoint.maps.TablePressure;
import weave.kernel.link.Link;
import weave.kernel.vxlan.device.BridgeBypass;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.datapath.BridgeGuard.Phase;
import weave.tools.host.monitor.HostState;
import weave.tools.support.Plural;

/**
 * Owns the daemon's {@link PolicyEnforcer}. With network policy it is always open, and the policy
 * service guards the containers' ports. Without policy it is open, and all ports are guarded here,
 * only while flows are counted, the bypass works per connection or service addresses are
 * translated.
 *
 * <p>May be used by any thread; methods block, and throw a {@link LinuxException} if the kernel
 * refuses.
 */
final class EndpointPrograms implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    /** The interval of the check whether policy has taken over from a predecessor. */
    private static final Duration TAKEOVER_POLL = Duration.ofMillis(100);

    /** How long unneeded programs stay, so that a brief change of the rules loses no connection. */
    private static final Duration LINGER = Duration.ofSeconds(30);

    /** How often programs that only flows need are tried again after a refusal. */
    private static final Duration FLOWS_RETRY = Duration.ofSeconds(30);

    private final HostState host;
    private final DatapathConfig config;
    private final ProgramKeeper keeper;
    private final String bridge;
    private final NodeBypass bypass;
    private final Duration linger;
    private final int tableSize;
    private final HeldAddresses held = new HeldAddresses();

    /** {@code null} while the programs are not in use. */
    private volatile PolicyEnforcer enforcer;

    private BridgeGuard guard;

    /** Whether the policies are in the enforcer's tables; {@code null} without policy. */
    private volatile BooleanSupplier isEnforcing;

    private List<Frontend> frontends = List.of();

    private Map<AddressPrefix, Long> macs = Map.of();

    /** Whether the enforcer's frontends may be translated; empty if they are out of date. */
    private Optional<Boolean> writtenAsTranslated = Optional.empty();

    private volatile boolean countsFlows;
    private volatile Optional<String> flowObstacle =
            Optional.of("recording is off (--flows=false)");

    /** Flows need the programs from the first container on. */
    private boolean hasSeenContainer;

    private boolean isAccelerated;
    private boolean hasAdopted;
    private boolean isClosed;

    /** When the programs may next be removed, by {@link System#nanoTime}; empty while needed. */
    private Optional<Long> removalNanos = Optional.of(System.nanoTime());

    EndpointPrograms(
            HostState host, DatapathConfig config, NodeBypass bypass, ProgramKeeper keeper) {
        this.host = host;
        this.config = config;
        this.keeper = keeper;
        this.bridge = config.bridge();
        this.bypass = bypass;
        linger = LINGER.dividedBy(config.node().timeScale());
        tableSize = config.datapath().connectionTableSize();
        bypass.state().writeAddressesBy(held::set);
    }

    synchronized PolicyEnforcer openWithPolicy(
            BooleanSupplier hasPolicies, Predicate<String> isExempt) {
        if (enforcer == null) {
            use(open(Stage.POLICY));
        }
        isEnforcing = hasPolicies;
        guard.verifyGuests(isExempt.negate());
        return enforcer;
    }

    void enableFlows() {
        countsFlows = true;
        flowObstacle = Optional.empty();
    }

    /** Policy and services must work even if the kernel refuses the counting stage. */
    private PolicyEnforcer open(Stage... required) {
        if (countsFlows) {
            try {
                PolicyEnforcer counting =
                        PolicyEnforcer.open(
                                bridge, EnumSet.of(Stage.FLOWS, required), tableSize, keeper);
                flowObstacle = Optional.empty();
                return counting;
            } catch (LinuxException refused) {
                String reason =
                        "cannot load the BPF programs: "
                                + refused.getMessage().lines().findFirst().orElse("");
                if (flowObstacle.isEmpty()) {
                    LOG.log(Level.INFO, "flows are unavailable: " + reason);
                }
                flowObstacle = Optional.of(reason);
            }
        }
        return PolicyEnforcer.open(bridge, Set.of(required), tableSize, keeper);
    }

    Optional<String> flowObstacle() {
        return flowObstacle;
    }

    /** Takes no lock, so that it delays no attach request. */
    FlowBatch drainFlows() {
        return Optional.ofNullable(enforcer)
                .map(PolicyEnforcer::drainFlows)
                .orElse(FlowBatch.EMPTY);
    }

    private void use(PolicyEnforcer opened) {
        try {
            opened.renewLease(BridgeBypass.LEASE_SECONDS);
            opened.workloadMacs(macs);
            held.writeTo(Optional.of(opened));
        } catch (LinuxException refused) {
            opened.close();
            throw refused;
        }
        if (opened.tableSize() != tableSize) {
            LOG.log(
                    Level.WARNING,
                    "the connection table keeps its "
                            + opened.tableSize()
                            + " entries, because its connections would fill more than half of"
                            + " --connection-table-size; restart when there are fewer");
        }
        enforcer = opened;
        guard = new BridgeGuard(opened, host, config);
        writtenAsTranslated = Optional.empty();
    }

    boolean hasPolicy() {
        return isEnforcing != null;
    }

    synchronized void services(List<Frontend> all) {
        frontends = List.copyOf(all);
        writtenAsTranslated = Optional.empty();
        writeFrontends();
    }

    synchronized void workloadMacs(Map<AddressPrefix, Long> byAddress) {
        macs = byAddress;
        if (enforcer != null) {
            enforcer.workloadMacs(macs);
        }
    }

    /** Lets new connections bypass the bridge and use the services for some more seconds. */
    synchronized void renewLease() {
        if (enforcer != null) {
            enforcer.renewLease(BridgeBypass.LEASE_SECONDS);
        }
    }

    private void writeFrontends() {
        boolean mayTranslate = bypass.state().translationObstacle().isEmpty();
        if (enforcer != null && !writtenAsTranslated.equals(Optional.of(mayTranslate))) {
            renewLease();
            enforcer.services(
                    mayTranslate
                            ? frontends
                            : frontends.stream().map(Frontend::untranslated).toList());
            writtenAsTranslated = Optional.of(mayTranslate);
        }
    }

    /** Guards a port that is about to join the bridge, if the programs run without policy. */
    void guardNew(Link port) {
        if (!hasPolicy() && (enforcer != null || countsFlows)) {
            synchronized (this) {
                if (countsFlows && hasAdopted && !hasSeenContainer) {
                    hasSeenContainer = true;
                    reconcile();
                }
                if (enforcer != null) {
                    enforcer.guard(port);
                }
            }
        }
    }

    /** Replaces a predecessor's programs on the bridge, once the policies are written. */
    synchronized void takeOverBridge() {
        if (enforcer != null) {
            enforcer.takeOverConnections();
            guard.guardOthers(host.snapshot().bridgeAndPorts(bridge), Phase.TAKING_OVER);
        }
    }

    /**
     * Attaches or removes the programs as the links, the rules and the services require.
     *
     * @return the time after which it must be called again even if none of these changes
     */
    synchronized Optional<Duration> reconcile() {
        if (isClosed) {
            return Optional.empty();
        }
        List<Link> links = host.snapshot().bridgeAndPorts(bridge);
        return hasPolicy() ? reconcileWithPolicy(links) : reconcileWithoutPolicy(links);
    }

    private Optional<Duration> reconcileWithPolicy(List<Link> links) {
        boolean hasTakenOver = isEnforcing.getAsBoolean();
        guard.guardOthers(links, hasTakenOver ? Phase.ENFORCING : Phase.WAITING);
        writeFrontends();
        if (!hasTakenOver) {
            return Optional.of(TAKEOVER_POLL);
        }
        accelerate();
        return Optional.empty();
    }

    private Optional<Duration> reconcileWithoutPolicy(List<Link> links) {
        if (!hasAdopted) {
            try {
                adopt(links);
            } catch (LinuxException refused) {
                if (refused.errno() != Errno.EPERM && refused.errno() != Errno.EACCES) {
                    throw refused;
                }
                // A daemon without CAP_BPF is a supported set-up.
                LOG.log(Level.DEBUG, "cannot remove previous policies: " + refused.getMessage());
            }
            hasAdopted = true;
        }
        hasSeenContainer |= links.stream().anyMatch(Link::leadsToNamespace);
        boolean isNeeded = isNeeded(links);
        if (isNeeded || countsFlows && hasSeenContainer) {
            removalNanos = Optional.empty();
            if (enforcer == null && !load(isNeeded)) {
                return Optional.of(FLOWS_RETRY);
            }
        } else if (enforcer == null || removeIfDue()) {
            return Optional.empty();
        }
        writeFrontends();
        enforcer.takeOverConnections();
        guard.guardOthers(links, Phase.TAKING_OVER);
        if (guard.guardContainers(links)) {
            bypass.guardsChanged();
        }
        accelerate();
        return removalNanos.map(due -> Duration.ofNanos(due - System.nanoTime()));
    }

    /** Returns false if the kernel refuses programs that only flows would use. */
    private boolean load(boolean isRequired) {
        try {
            use(open());
            return true;
        } catch (LinuxException refused) {
            if (isRequired) {
                throw refused;
            }
            return false;
        }
    }

    /** Takes over a predecessor's connections. Its policies end, whatever the kernel refuses. */
    private void adopt(List<Link> links) {
        if (!BridgeGuard.hasPrograms(links)) {
            // A bridge without containers may still have the host program.
            PolicyEnforcer.removeAll(bridge);
            return;
        }
        bypass.wake();
        try {
            use(open());
            LOG.log(Level.INFO, "network policy is off: no port is restricted");
        } catch (RuntimeException refused) {
            PolicyEnforcer.removeAll(bridge);
            LOG.log(Level.WARNING, "cannot keep the tracked connections: " + refused.getMessage());
        }
    }

    private boolean isNeeded(List<Link> links) {
        BypassState state = bypass.state();
        boolean translates =
                state.translationObstacle().isEmpty()
                        && frontends.stream().anyMatch(Frontend::isTranslated);
        return translates
                || state.mode().isPerConnection()
                        && links.stream().anyMatch(Link::leadsToNamespace);
    }

    /** Translated connections would break without the programs, so they are waited for. */
    private boolean removeIfDue() {
        long now = System.nanoTime();
        if (removalNanos.filter(due -> due - now > 0).isPresent()) {
            return false;
        }
        if (removalNanos.isEmpty()
                || enforcer.connections(this::links, this::renewLease).translated() > 0) {
            removalNanos = Optional.of(now + linger.toNanos());
            return false;
        }
        bypass.removeGuard();
        isAccelerated = false;
        // First, or the keeper would restore them. The next run adopts what a failure leaves.
        closeEnforcer();
        hasAdopted = false;
        int count = PolicyEnforcer.removeAll(bridge);
        hasAdopted = true;
        bypass.guardsChanged();
        LOG.log(
                Level.INFO,
                "removed the endpoint programs from " + Plural.count(count, "interface"));
        return true;
    }

    private void accelerate() {
        if (!isAccelerated) {
            enforcer.offerPastPort(bypass::guardBy);
            bypass.guardsChanged();
            isAccelerated = true;
        }
    }

    /** Whether the programs are in use. Does not block. */
    boolean areInUse() {
        return enforcer != null;
    }

    synchronized Optional<PathTraffic> traffic() {
        return Optional.ofNullable(enforcer).map(PolicyEnforcer::traffic);
    }

    /** Empty until the programs have taken over a predecessor's connections. */
    synchronized Optional<TablePressure> pressure() {
        return Optional.ofNullable(enforcer)
                .filter(_ -> isAccelerated)
                .map(PolicyEnforcer::pressure);
    }

    /** Takes no lock, so that reading the table delays no change of services. */
    Optional<ConnectionCounts> connections() {
        return Optional.ofNullable(enforcer).map(open -> open.connections(this::links, () -> {}));
    }

    /** For the thread that renews the lease, which would expire while a large table is read. */
    Optional<ConnectionCounts> connectionsWhileRenewing() {
        return Optional.ofNullable(enforcer)
                .map(open -> open.connections(this::links, this::renewLease));
    }

    private List<Link> links() {
        return host.snapshot().links();
    }

    private void closeEnforcer() {
        if (enforcer != null) {
            held.writeTo(Optional.empty());
            enforcer.close();
            enforcer = null;
        }
    }

    /** The programs stay in the kernel. */
    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            // A successor gets the whole lease for its start.
            renewLease();
        } finally {
            closeEnforcer();
        }
    }
}
