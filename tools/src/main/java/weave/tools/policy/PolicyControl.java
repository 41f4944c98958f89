package weave.tools.policy;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Workload;
import weave.kernel.link.Links;
import weave.kernel.policy.PolicyEnforcer;
import weave.linux.LinuxException;
import weave.tools.daemon.findings.Finding;

/**
 * Keeps in force what the sources wish, for everybody who has a port here. Policies are compiled
 * and written on a thread of its own; whoever plugs somebody in waits for that.
 *
 * <pre>
 *   sources ── changed ──▶ ┐
 *   arrived, left ───────▶ ├─ compile ─▶ tables ─▶ kernel ─▶ who waits goes on
 * </pre>
 */
public final class PolicyControl implements AutoCloseable {
    /** The namespace of containers that are in none, and its policies' if they name none. */
    public static final String DEFAULT_NAMESPACE = "default";

    /** The label that has the name of a namespace; API servers before 1.21 did not set it. */
    public static final String NAMESPACE_LABEL = "kubernetes.io/metadata.name";

    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration AGAIN = Duration.ofSeconds(2);

    /** Who plugs somebody in is answered by then; nothing passes there as long as it takes. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final PolicyEnforcer enforcer;
    private final List<PolicySource> sources;
    private final Map<Integer, Resident> residents = new ConcurrentHashMap<>();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("weaved-policy").unstarted(this::run);

    /** How many changes there have been, and how many of them are in force. */
    private long changes;

    private long done;
    private boolean isClosed;

    /** Whether somebody finds out who the unknown are. */
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /** Whether a source knows more than when those who are not known were asked for. */
    private volatile boolean hasNews;

    /** When they were, by the clock of {@link System#nanoTime}. */
    private long asked = System.nanoTime();

    /** Whether anything of this run is in force; before, that of the last one is. */
    private boolean hasBegun;

    private volatile PolicyState state = PolicyState.NONE;

    /**
     * @param sources asked in this order who somebody is
     */
    public PolicyControl(PolicyEnforcer enforcer, List<PolicySource> sources) {
        this.enforcer = enforcer;
        this.sources = List.copyOf(sources);
    }

    /**
     * Begins.
     *
     * @param present who has a port already
     * @throws LinuxException if the kernel refuses
     */
    public void begin(Collection<Tenant> present) {
        present.forEach(one -> residents.put(one.port(), Resident.found(one, identity(one))));
        apply();
        sources.forEach(source -> source.begin(this::heard));
        thread.start();
    }

    private Optional<Workload> identity(Tenant tenant) {
        return sources.stream().flatMap(one -> one.identify(tenant).stream()).findFirst();
    }

    /** Somebody has a port, and addresses. Returns when policies are in force there. */
    public void arrived(Tenant arrival) throws InterruptedException {
        Resident present = residents.get(arrival.port());
        // A pod stays one when somebody gives it another address by hand.
        Tenant tenant = present == null ? arrival : arrival.orCalled(present.tenant().who());
        Optional<Workload> known = identity(tenant);
        residents.compute(
                tenant.port(),
                (_, before) -> {
                    if (before == null) {
                        return new Resident(tenant, known, true, List.of());
                    }
                    boolean isOther =
                            before.isAnnounced() && !before.tenant().ident().equals(tenant.ident());
                    return isOther
                            ? before.and(tenant)
                            : new Resident(
                                    tenant.with(before.tenant().addresses()),
                                    known,
                                    true,
                                    before.others());
                });
        awaitDone(changed());
    }

    /** Somebody has these addresses no more, and may keep others. */
    public void lost(String ident, Collection<AddressPrefix> addresses) {
        residents.replaceAll(
                (_, one) -> one.has(ident) ? one.with(one.tenant().without(addresses)) : one);
        changed();
    }

    /**
     * Somebody was found who was not announced: others have plugged them in. They are guarded from
     * now on.
     */
    public void found(Tenant tenant) {
        // Whoever is announced while that is found out knows more.
        if (!residents.containsKey(tenant.port())
                && residents.putIfAbsent(tenant.port(), Resident.found(tenant, identity(tenant)))
                        == null) {
            changed();
            guard(List.of(tenant.port()));
        }
    }

    /** Only these ports are left. */
    public void retain(Collection<Integer> ports) {
        if (residents.keySet().retainAll(ports)) {
            changed();
        }
    }

    /** Somebody has left. */
    public void left(String ident) {
        for (int port : residents.keySet()) {
            residents.computeIfPresent(port, (_, one) -> one.has(ident) ? one.without(ident) : one);
        }
        changed();
    }

    private void heard() {
        hasNews = true;
        changed();
    }

    private synchronized long changed() {
        changes++;
        notifyAll();
        return changes;
    }

    private synchronized void awaitDone(long change) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (done < change && !isClosed && System.nanoTime() < end) {
            wait(Math.max(1, Duration.ofNanos(end - System.nanoTime()).toMillis()));
        }
    }

    private void run() {
        try {
            while (true) {
                long upTo = awaitChange();
                step();
                synchronized (this) {
                    done = upTo;
                    notifyAll();
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whoever is not known yet is asked for again and again. */
    private synchronized long awaitChange() throws InterruptedException {
        while (changes == done) {
            boolean hasTrouble = state.trouble().isPresent() || !state.unknown().isEmpty();
            wait(hasTrouble ? AGAIN.toMillis() : 0);
            if (changes == done && hasTrouble) {
                return done;
            }
        }
        return changes;
    }

    private void step() {
        try {
            // Each question may take a server's time, for which all who arrive would wait.
            if (hasNews || System.nanoTime() - asked >= AGAIN.toNanos()) {
                hasNews = false;
                if (isAsking.compareAndSet(false, true)) {
                    Thread.ofVirtual().name("weaved-policy-unknown").start(this::askForUnknown);
                }
                asked = System.nanoTime();
            }
            apply();
        } catch (RuntimeException failure) {
            LOG.log(Level.ERROR, "policies stay as they were", failure);
            state = state.with("policies stay as they were: " + failure.getMessage());
        }
    }

    private void askForUnknown() {
        boolean isAnybodyKnown = false;
        try {
            for (Resident one : List.copyOf(residents.values())) {
                if (one.known().isEmpty()) {
                    Optional<Workload> known = identity(one.tenant());
                    // That may take seconds, in which they come, go and get addresses.
                    isAnybodyKnown |=
                            known.isPresent()
                                    && residents.replace(
                                            one.tenant().port(), one, one.with(known.get()));
                }
            }
        } finally {
            isAsking.set(false);
        }
        if (isAnybodyKnown) {
            changed();
        }
    }

    /** Compiles everything and has it in force. */
    private void apply() {
        if (!sources.stream().allMatch(PolicySource::isReady)) {
            state = state.with("not all policies are known yet");
            return;
        }
        long began = System.nanoTime();
        PolicySource.Snapshot wished =
                PolicySource.Snapshot.of(sources.stream().map(PolicySource::now).toList());
        Map<String, Map<String, String>> namespaces = new HashMap<>(wished.namespaces());
        namespaces.computeIfAbsent(DEFAULT_NAMESPACE, name -> Map.of(NAMESPACE_LABEL, name));
        Map<String, Workload> byName = new HashMap<>();
        wished.workloads().forEach(one -> byName.put(one.fullName(), one));
        Map<Integer, Workload> here = new LinkedHashMap<>();
        List<Tenant> unknown = new ArrayList<>();
        residents.forEach((port, resident) ->
                whoIs(resident, byName)
                        .ifPresentOrElse(
                                one -> here.put(port, one), () -> unknown.add(resident.tenant())));
        Set<String> local = new HashSet<>(Set.of(DEFAULT_NAMESPACE));
        here.values().forEach(one -> local.add(one.namespace()));
        unknown.forEach(one -> local.add(namespaceOf(one)));
        List<NamespacePolicy> expanded = Quarantine.expand(wished.policies(), local);
        boolean isTooLarge = PeerLimit.isExceeded(expanded, here.values());
        List<NamespacePolicy> all =
                isTooLarge ? expanded.stream().map(PeerLimit::withoutRules).toList() : expanded;
        Policies policies = new Policies(List.of(), all, List.of(), namespaces);
        Map<AddressPrefix, Integer> owners = new HashMap<>();
        here.forEach((port, one) -> one.addresses().forEach(address -> owners.put(address, port)));
        List<Workload> everybody = new ArrayList<>(here.values());
        wished.workloads().stream()
                .filter(one -> one.addresses().stream().noneMatch(owners::containsKey))
                .forEach(everybody::add);
        PolicyTables tables =
                PolicyCompiler.compile(policies, here.values(), everybody, wished.services());
        Map<Integer, Sides> subjects = new HashMap<>();
        here.forEach((port, one) -> subjects.put(port, tables.containers().get(one)));
        unknown.forEach(one -> subjects.put(one.port(), sidesOfUnknown(one, all)));
        String trouble = enforce(tables, subjects, owners);
        if (!hasBegun) {
            guard(residents.keySet());
            hasBegun = true;
        }
        state =
                new PolicyState(
                        policies,
                        here,
                        everybody,
                        PolicyStatus.containers(policies, here.values()),
                        unknown,
                        Optional.ofNullable(isTooLarge ? PeerLimit.EXCEEDED : trouble),
                        System.nanoTime() - began);
    }

    /**
     * As the source knows it now; where it is from a moment ago, with the addresses it has here.
     */
    private static Optional<Workload> whoIs(Resident resident, Map<String, Workload> byName) {
        return Optional.ofNullable(byName.get(resident.tenant().who()))
                .or(resident::known)
                .map(one -> one.at(resident.tenant().addresses()));
    }

    /** Whoever any policy of its namespace could mean is cut off until we know. */
    private static Sides sidesOfUnknown(Tenant tenant, List<NamespacePolicy> policies) {
        String namespace = namespaceOf(tenant);
        return new Sides(
                sideOfUnknown(namespace, Direction.INGRESS, policies),
                sideOfUnknown(namespace, Direction.EGRESS, policies));
    }

    private static String namespaceOf(Tenant tenant) {
        int slash = tenant.who().indexOf('/');
        return slash < 0 ? DEFAULT_NAMESPACE : tenant.who().substring(0, slash);
    }

    private static int sideOfUnknown(
            String namespace, Direction direction, List<NamespacePolicy> policies) {
        return policies.stream()
                        .anyMatch(policy ->
                                policy.namespace().equals(namespace)
                                        && policy.directions().contains(direction))
                ? PolicyTables.CLOSED
                : PolicyTables.OPEN;
    }

    /** Those who were here before have a predecessor's guard, or none. */
    private void guard(Collection<Integer> ports) {
        try (Links links = new Links()) {
            ports.forEach(port -> links.byIndex(port).ifPresent(enforcer::guard));
        }
    }

    /** Returns what is wrong; {@code null} if nothing is. */
    private String enforce(
            PolicyTables tables, Map<Integer, Sides> subjects, Map<AddressPrefix, Integer> owners) {
        try {
            enforcer.enforce(tables, subjects, owners);
            return null;
        } catch (LinuxException refused) {
            enforcer.enforce(tables.closed(), subjects, owners);
            String why =
                    "the kernel does not take these policies, so whoever they isolate is cut off: "
                            + refused.getMessage();
            if (state.trouble().isEmpty()) {
                LOG.log(Level.ERROR, why);
            }
            return why;
        }
    }

    /** What is in force. */
    public PolicyState state() {
        return state;
    }

    /** What is wrong, in one line; empty if nothing is. */
    public Optional<String> trouble() {
        return state.trouble()
                .or(() -> sources.stream().flatMap(one -> one.trouble().stream()).findFirst());
    }

    /** The problems that the sources have found in policies. */
    public List<Finding> findings() {
        return sources.stream().flatMap(source -> source.findings().stream()).toList();
    }

    /** Leaves everything in force. */
    @Override
    public void close() {
        sources.forEach(PolicySource::close);
        thread.interrupt();
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
    }
}
