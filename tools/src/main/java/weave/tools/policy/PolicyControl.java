package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.kernel.endpoint.LearnedName;
import weave.kernel.endpoint.PolicyEnforcer;
import weave.kernel.endpoint.WatchedNames;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Enforces the sources' policies on all local ports. Policies are compiled and written to the
 * kernel by a background task; an attach request waits for that.
 *
 * <pre>
 *   sources ── changed ──▶ ┐
 *   registry ── refresh ─▶ ┴─ compile ─▶ tables ─▶ kernel ─▶ waiting requests return
 * </pre>
 */
public final class PolicyControl implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final String CANNOT_APPLY = "cannot apply policies; keeping the previous ones";
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /** The longest an attach request waits; its port stays blocked until policies are applied. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final PolicyEnforcer enforcer;
    private final List<PolicySource> sources;
    private final Supplier<List<LocalEndpoint>> local;
    private final SourceOwners.Table sourceTable;
    private final Map<Integer, PortOccupant> occupants = new ConcurrentHashMap<>();

    /** New ports that may lack the policy programs, because another program attached them. */
    private final Set<Integer> newPorts = ConcurrentHashMap.newKeySet();

    private final Task writer =
            new Task("policy", this::write)
                    .failsWith(CANNOT_APPLY)
                    .backoff(RETRY_INTERVAL, RETRY_INTERVAL);

    /** A task of its own: a slow API server would otherwise delay every attach request. */
    private final Task identifier = new Task("policy identities", this::identifyUnknown);

    private volatile boolean hasBegun;

    /** Whether this run has applied policies; until then the previous run's are enforced. */
    private boolean hasApplied;

    private volatile PolicyState state = PolicyState.NONE;
    private volatile List<Finding> findings = List.of();
    private volatile Runnable beforeTakeover = () -> {};
    private volatile BiConsumer<PolicyState, Set<AddressPrefix>> afterApply = (_, _) -> {};

    /**
     * @param sources queried in this order to identify a container
     * @param local the registry's current local workloads
     * @param sourceTable supplies the owners of source addresses
     */
    PolicyControl(
            PolicyEnforcer enforcer,
            List<PolicySource> sources,
            Supplier<List<LocalEndpoint>> local,
            SourceOwners.Table sourceTable) {
        this.sourceTable = sourceTable;
        this.enforcer = enforcer;
        this.sources = List.copyOf(sources);
        this.local = local;
    }

    /** Sets what runs once the first policies are written, before the ports are guarded. */
    void beforeTakeover(Runnable task) {
        beforeTakeover = task;
    }

    /** Sets what receives each new state, with the trusted resolvers. It must not block. */
    void afterApply(BiConsumer<PolicyState, Set<AddressPrefix>> listener) {
        afterApply = listener;
    }

    /**
     * Applies the initial policies and starts following the sources.
     *
     * @param onChange called with each source that has changed; must not block
     * @throws LinuxException if a kernel operation fails; the call may then be repeated
     */
    void begin(Scheduler scheduler, Consumer<PolicySource> onChange) {
        hasBegun = true;
        local.get().forEach(one -> load(one.port()));
        newPorts.clear();
        apply();
        sources.forEach(source ->
                source.begin(
                        scheduler,
                        () -> {
                            onChange.accept(source);
                            identifier.trigger();
                            writer.trigger();
                        }));
        scheduler.add(writer);
        scheduler.add(identifier);
        retryIfIncomplete();
    }

    /** Rereads ports from the registry. Returns when policies are enforced on those that remain. */
    void refresh(Set<Integer> ports) {
        if (!hasBegun) {
            return;
        }
        ports.forEach(this::load);
        if (ports.stream().anyMatch(occupants::containsKey)) {
            writer.runAndWait(APPLY_TIMEOUT);
        } else {
            writer.trigger();
        }
    }

    /** Identifying can take seconds, so it is repeated if the registry has changed meanwhile. */
    private void load(int port) {
        while (true) {
            List<LocalEndpoint> sharers = endpointsAt(port);
            Optional<PortOccupant> before = Optional.ofNullable(occupants.get(port));
            Optional<PortOccupant> after =
                    sharers.isEmpty() ? Optional.empty() : Optional.of(occupant(sharers, before));
            synchronized (this) {
                if (sharers.equals(endpointsAt(port))) {
                    after.ifPresentOrElse(
                            one -> occupants.put(port, one), () -> occupants.remove(port));
                    if (before.isEmpty() && after.isPresent()) {
                        newPorts.add(port);
                    }
                    return;
                }
            }
        }
    }

    private List<LocalEndpoint> endpointsAt(int port) {
        return local.get().stream().filter(one -> one.port() == port).toList();
    }

    /** A failed lookup does not isolate a workload that was already identified. */
    private PortOccupant occupant(List<LocalEndpoint> sharers, Optional<PortOccupant> before) {
        LocalEndpoint endpoint = PortOccupant.select(sharers, before.map(PortOccupant::endpoint));
        Optional<Workload> earlier =
                before.filter(one -> one.is(endpoint)).flatMap(PortOccupant::workload);
        return new PortOccupant(endpoint, identify(endpoint).or(() -> earlier));
    }

    private Optional<Workload> identify(LocalEndpoint endpoint) {
        return sources.stream().flatMap(one -> one.identify(endpoint).stream()).findFirst();
    }

    private void write() {
        try {
            // Tables first, so that a discovered port that policies allow is not interrupted.
            List<Integer> unguarded = List.copyOf(newPorts);
            try {
                apply();
            } finally {
                guard(unguarded);
                unguarded.forEach(newPorts::remove);
            }
        } catch (RuntimeException failure) {
            state = state.withTrouble(CANNOT_APPLY + ": " + failure.getMessage());
            throw failure;
        } finally {
            retryIfIncomplete();
        }
    }

    private void retryIfIncomplete() {
        if (state.trouble().isPresent() || !state.unknown().isEmpty()) {
            identifier.triggerAfter(RETRY_INTERVAL);
            writer.triggerAfter(RETRY_INTERVAL);
        }
    }

    private void identifyUnknown() {
        for (PortOccupant one : List.copyOf(occupants.values())) {
            if (one.workload().isEmpty()) {
                PortOccupant known = new PortOccupant(one.endpoint(), identify(one.endpoint()));
                // Identifying can take seconds, during which the entry may change or go.
                if (known.workload().isPresent()
                        && occupants.replace(one.endpoint().port(), one, known)) {
                    writer.trigger();
                }
            }
        }
    }

    /** Compiles all policies and writes them to the kernel. */
    private void apply() {
        if (!sources.stream().allMatch(PolicySource::isReady)) {
            state = state.withTrouble("waiting for all policies to load");
            return;
        }
        long began = System.nanoTime();
        PolicyPlan plan = new PolicyPlan(sources, occupants);
        Optional<String> refusal = enforce(plan);
        if (!hasApplied) {
            beforeTakeover.run();
            guard(occupants.keySet());
            hasApplied = true;
        }
        findings = plan.findings();
        state = plan.enforced(refusal, began);
        sources.forEach(source -> source.applied(state.audit().ifEnforced()));
        afterApply.accept(state, plan.resolvers().addresses());
    }

    /** Existing ports have the previous daemon's policy programs, or none. */
    private void guard(Collection<Integer> ports) {
        if (ports.isEmpty()) {
            return;
        }
        try (Links links = new Links()) {
            ports.forEach(port -> links.byIndex(port).ifPresent(enforcer::guard));
        }
    }

    /** Returns the error message if the kernel refuses. */
    private Optional<String> enforce(PolicyPlan plan) {
        try {
            enforcer.sources(plan.sources(sourceTable));
            enforcer.resolvers(plan.resolvers());
            enforcer.watch(plan.watched());
            enforcer.enforce(plan.tables(), plan.subjects());
            return Optional.empty();
        } catch (LinuxException refused) {
            enforcer.watch(WatchedNames.NONE);
            enforcer.enforce(plan.tables().closed(), plan.subjects());
            String message =
                    "the kernel rejected the policies, so all isolated containers are blocked: "
                            + refused.getMessage();
            if (state.trouble().isEmpty()) {
                LOG.log(Level.ERROR, message);
            }
            return Optional.of(message);
        }
    }

    /** The currently enforced state. */
    public PolicyState state() {
        return state;
    }

    /** The names under which the container at a port has resolved an address, expired ones too. */
    public List<LearnedName> learnedNames(int port, AddressPrefix address) {
        return enforcer.learnedNames(port, address);
    }

    /** The current error in one line; empty if there is none. */
    public Optional<String> trouble() {
        return state.trouble()
                .or(() -> sources.stream().flatMap(one -> one.trouble().stream()).findFirst());
    }

    /** The problems with the policies. */
    public List<Finding> findings() {
        List<String> olderHosts =
                sources.stream().flatMap(source -> source.hostsWithoutAudit().stream()).toList();
        return Stream.of(
                        sources.stream().flatMap(source -> source.findings().stream()),
                        findings.stream(),
                        state.audit().finding(olderHosts).stream())
                .flatMap(all -> all)
                .toList();
    }

    /** Stops following changes; the kernel keeps enforcing the current policies. */
    @Override
    public void close() {
        sources.forEach(PolicySource::close);
        identifier.cancel();
        // The caller closes the enforcer next, which a run in progress may still be using.
        writer.close(CLOSE_TIMEOUT);
    }
}
